import type { FaultCluster } from '../core/faults/fault-cluster.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { FaultContext, Nemesis } from '../core/faults/nemesis.ts';
import { chooseAmount } from './intensity.ts';
import { tallyEvidence } from './tally.ts';
import {
  type FaultParameters,
  type View,
  allNodesHave,
  formatNodes,
  requireNode,
} from './targets.ts';

const stepMs = 100;

type SkewData = Readonly<{ nodes: readonly NodeId[]; aheadMs: number; gain?: number }>;

/**
 * Skews the wall clock, as an administrator or a time server might, and corrects it on heal.
 * Monotonic clocks are not affected. Nodes stay available, so this fault may target a majority and
 * overlap with any other fault.
 */
export const wallClock: Nemesis<SkewData> = {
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
    const data = { nodes, ...chooseSkew(variant, context) };
    const summary = describe({ variant, targets: [], data }, context);
    return { kind: 'wall-clock', variant, targets: [], summary, data };
  },
  describe,
  async inject({ data }, cluster) {
    const clocksSet = await setWallClocks(cluster, data.nodes, data.aheadMs);
    return { aheadMs: data.aheadMs, ...tallyEvidence(cluster, { clocksSet }) };
  },
  // A jump is reapplied too, because a node that another fault has restarted has a correct clock.
  async sustain({ variant, data }, cluster, { clock, signal }) {
    const startNs = clock.nowNs();
    const isMoving = variant === 'strobe' || variant === 'drift';
    let clocksSet = 0;
    for (let step = 1; ; step++) {
      await clock.sleep(isMoving ? stepMs : 10 * stepMs, signal);
      if (signal.aborted) return { clocksSet };
      const gainedMs = ((data.gain ?? 0) * (clock.nowNs() - startNs)) / 1e6;
      const isRight = variant === 'strobe' && step % 2 === 1;
      const aheadMs = isRight ? 0 : Math.round(data.aheadMs + gainedMs);
      // Other faults may kill and restart nodes concurrently. The next step retries.
      clocksSet += await setWallClocks(cluster, data.nodes, aheadMs).catch(() => 0);
    }
  },
  async heal({ data }, cluster) {
    await setWallClocks(cluster, data.nodes, 0);
    return { aheadMs: 0 };
  },
};

function chooseSkew(variant: string, context: FaultContext): Omit<SkewData, 'nodes'> {
  if (variant === 'drift') return { aheadMs: 1, gain: chooseAmount(context, [0.01, 0.1, 1]) };
  const aheadMs = chooseAmount(context, [1000, 3000, 10_000]);
  return { aheadMs: variant === 'back' ? -aheadMs : aheadMs };
}

function chooseTargets(variant: string, { nodes, rng }: FaultContext): readonly string[] {
  if (variant === 'all') return nodes;
  const count = variant === 'one' ? 1 : Math.max(1, Math.floor((nodes.length - 1) / 2));
  return rng.shuffle(nodes).slice(0, count).sort();
}

async function setWallClocks(
  cluster: FaultCluster,
  nodes: readonly NodeId[],
  aheadMs: number,
): Promise<number> {
  const targets = nodes.map((id) => requireNode(cluster, id, 'setWallClock'));
  let clocks = 0;
  for (const node of targets) clocks += await node.setWallClock(aheadMs);
  return clocks;
}

function describe(
  { variant, data: { nodes, aheadMs, gain } }: FaultParameters<SkewData>,
  { leader }: View,
): string {
  const subject = `wall clock of ${formatNodes(nodes, leader)}`;
  if (gain !== undefined) return `${subject} runs ${100 * gain} % fast`;
  if (aheadMs < 0) return `${subject} ${-aheadMs / 1000} s behind`;
  const more = variant === 'strobe' ? ' and right again, several times a second' : '';
  return `${subject} ${aheadMs / 1000} s ahead${more}`;
}
