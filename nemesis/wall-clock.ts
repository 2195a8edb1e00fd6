import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import { chooseAmount } from './intensity.ts';
import { tallyEvidence } from './tally.ts';
import { allNodesHave, formatNodes, requireNode } from './targets.ts';

const stepMs = 100;

/**
 * Skews the wall clock, as an administrator or a time server might, and corrects it on heal.
 * Monotonic clocks are not affected. Nodes stay available, so this fault may target a majority and
 * overlap with any other fault.
 */
export const wallClock: Nemesis = {
  name: 'wall-clock',
  summary:
    'makes the wall clocks of nodes jump forward or back, strobe or drift, and corrects them later',
  variants: ['one', 'minority', 'all', 'back', 'strobe', 'drift'],
  selection: { optInVariants: ['back', 'strobe', 'drift'] },
  requires: {
    mechanisms: ['set-wall-clock'],
    prerequisites:
      'Linux on x86-64 (for containers, also root on the Docker host), or libfaketime installed where the node runs',
    changes: 'wall-clock',
  },
  effects: { violatesAssumption: 'wall clocks jump' },
  unsupportedReason: (cluster) =>
    allNodesHave(cluster, 'setWallClock')
      ? null
      : 'wall clocks can be set only on Linux; run dtest in a Linux container (`dtest doctor` prints the command), or use an image with libfaketime and --world docker',
  preflight: (_cluster, _variant, { tryMechanism }) => tryMechanism('wall-clock'),
  choose(variant, context) {
    const nodes = context.named ?? chooseTargets(variant, context);
    const { does, ...data } = chooseSkew(variant, context);
    const summary = `wall clock of ${formatNodes(nodes, context.leader)} ${does}`;
    return { kind: 'wall-clock', variant, targets: [], summary, data: { nodes, ...data } };
  },
  async inject({ data }, cluster) {
    const clocksSet = await setWallClocks(cluster, data.nodes, Number(data.aheadMs));
    return { aheadMs: data.aheadMs ?? null, ...tallyEvidence(cluster, { clocksSet }) };
  },
  // A jump is reapplied too, because a node that another fault has restarted has a correct clock.
  async sustain({ variant, data }, cluster, { clock, signal }) {
    const startNs = clock.nowNs();
    const isMoving = variant === 'strobe' || variant === 'drift';
    let clocksSet = 0;
    for (let step = 1; ; step++) {
      await clock.sleep(isMoving ? stepMs : 10 * stepMs, signal);
      if (signal.aborted) return { clocksSet };
      const gainedMs = (Number(data.gain ?? 0) * (clock.nowNs() - startNs)) / 1e6;
      const isRight = variant === 'strobe' && step % 2 === 1;
      const aheadMs = isRight ? 0 : Math.round(Number(data.aheadMs) + gainedMs);
      // Other faults may kill and restart nodes concurrently. The next step retries.
      clocksSet += await setWallClocks(cluster, data.nodes, aheadMs).catch(() => 0);
    }
  },
  async heal({ data }, cluster) {
    await setWallClocks(cluster, data.nodes, 0);
    return { aheadMs: 0 };
  },
};

function chooseSkew(
  variant: string,
  context: FaultContext,
): { does: string; aheadMs: number; gain?: number } {
  if (variant === 'drift') {
    const gain = chooseAmount(context, [0.01, 0.1, 1]);
    return { does: `runs ${100 * gain} % fast`, aheadMs: 1, gain };
  }
  const aheadMs = chooseAmount(context, [1000, 3000, 10_000]);
  if (variant === 'back') return { does: `${aheadMs / 1000} s behind`, aheadMs: -aheadMs };
  const more = variant === 'strobe' ? ' and right again, several times a second' : '';
  return { does: `${aheadMs / 1000} s ahead${more}`, aheadMs };
}

function chooseTargets(variant: string, { nodes, rng }: FaultContext): readonly string[] {
  if (variant === 'all') return nodes;
  const count = variant === 'one' ? 1 : Math.max(1, Math.floor((nodes.length - 1) / 2));
  return rng.shuffle(nodes).slice(0, count).sort();
}

async function setWallClocks(
  cluster: FaultCluster,
  nodes: unknown,
  aheadMs: number,
): Promise<number> {
  const targets = (nodes as readonly string[]).map((id) =>
    requireNode(cluster, id, 'setWallClock'),
  );
  let clocks = 0;
  for (const node of targets) clocks += await node.setWallClock(aheadMs);
  return clocks;
}
