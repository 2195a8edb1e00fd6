import type { FaultNode } from '../core/faults/fault-cluster.ts';
import type { Fault, FaultContext, FaultTime, Nemesis } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { chooseAllowance } from './intensity.ts';
import { rollingRestart } from './rolling.ts';
import { countRunning, tallyEvidence } from './tally.ts';
import {
  type FaultParameters,
  type View,
  chooseNodes,
  formatNodes,
  getNode,
  startNodes,
} from './targets.ts';

type RestartData = Readonly<{ nodes: readonly NodeId[]; afterMs?: number }>;

/**
 * Stops nodes and restarts them immediately. With `all`, in-memory state is lost on every node
 * before any lease or timeout expires. `crash-loop` kills a node soon after it has recovered, and
 * `during-start` while it is starting.
 */
export const restart: Nemesis<RestartData> = {
  name: 'restart',
  summary: 'restarts nodes immediately: all at once, one at a time, or one in a crash loop',
  variants: ['all', 'rolling', 'crash-loop', 'during-start'],
  selection: { isInAll: true, optInVariants: ['rolling', 'crash-loop', 'during-start'] },
  effects: { listClasses: () => ['restart'] },
  requires: {
    mechanisms: ['restart'],
  },
  unsupportedReason: ({ restartObstacle }) => restartObstacle ?? null,
  preflight: (_cluster, _variant, { tryMechanism }) => tryMechanism('kill'),
  choose(variant, context) {
    if (variant !== 'all' && variant !== 'rolling') return chooseLoop(variant, context);
    const nodes = variant === 'all' ? context.nodes : context.rng.shuffle(context.nodes);
    const summary = describe({ variant, targets: [], data: { nodes } }, context);
    return { kind: 'restart', variant, targets: [], alone: true, summary, data: { nodes } };
  },
  describe,
  async inject(fault, cluster) {
    if (fault.variant === 'rolling') return {};
    const nodes = fault.data.nodes.map((id) => getNode(cluster, id));
    const tally = tallyEvidence(cluster, { killedNodes: await countRunning(nodes) });
    await Promise.all(nodes.map((node) => node.kill()));
    return fault.variant === 'all'
      ? { ...(await startNodes(cluster, fault.data.nodes)), ...tally }
      : tally;
  },
  async sustain(fault, cluster, time) {
    const nodes = fault.data.nodes.map((id) => getNode(cluster, id));
    if (fault.variant === 'rolling') return { stoppedNodes: await rollingRestart(nodes, time) };
    const [node] = nodes;
    if (fault.variant === 'all' || node === undefined) return {};
    return { killedNodes: await killRepeatedly(node, fault, time) };
  },
  heal: (fault, cluster) => startNodes(cluster, fault.data.nodes),
};

function chooseLoop(variant: string, context: FaultContext): Fault<RestartData> | null {
  const targets = chooseNodes('one', context);
  if (targets === null) return null;
  const isLoop = variant === 'crash-loop';
  const afterMs = chooseAllowance(context, isLoop ? [50, 200, 1000] : [10, 30, 100]);
  const data = { nodes: targets, afterMs };
  const summary = describe({ variant, targets, data }, context);
  return { kind: 'restart', variant, targets, summary, data };
}

async function killRepeatedly(
  node: FaultNode,
  { variant, data }: Fault<RestartData>,
  time: FaultTime,
): Promise<number> {
  const { clock, signal, waitUntilReady } = time;
  const { afterMs = 0 } = data;
  let kills = 0;
  for (let round = 0; !signal.aborted; round++) {
    // `start` rejects if the node is killed. Healing verifies that the node can still start.
    const starting = node.start().catch(() => undefined);
    if (variant === 'crash-loop') {
      await starting;
      await waitUntilReady(node, signal);
      await clock.sleep(afterMs, signal);
    } else {
      // The startup time is unknown, so each round lets the node get further.
      await clock.sleep(afterMs * 1.5 ** (round % 10), signal);
    }
    kills += await countRunning([node]);
    await node.kill();
    await starting;
  }
  return kills;
}

function describe(
  { variant, data: { nodes, afterMs = 0 } }: FaultParameters<RestartData>,
  { leader }: View,
): string {
  if (variant === 'all') return 'all nodes killed and started again';
  const subject = formatNodes(nodes, leader);
  if (variant === 'rolling') return `${subject} restarted one at a time`;
  return variant === 'crash-loop'
    ? `${subject} killed whenever it has been back for ${afterMs} ms`
    : `${subject} killed again and again while it starts`;
}
