// `ambush:handover` as a fault: its choice of a role, its data, and its record. walk.ts explains the idea.
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Tally } from '../../core/cluster/real-node.ts';
import type { AmbushStep } from '../../core/faults/ambush.ts';
import type { FaultCluster } from '../../core/faults/fault-cluster.ts';
import { handoverVariant, hasHandoverControl } from '../../core/faults/handover.ts';
import type { Fault, FaultContext, FaultTime } from '../../core/faults/nemesis.ts';
import type { JsonObject } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import { describeSteps } from '../elections/scripts.ts';
import { chooseStyle } from './choices.ts';
import { QuorumWalk } from './walk.ts';

/** What each active fault has done. */
const stepsByFault = new WeakMap<Fault, AmbushStep[]>();

/** Returns null unless the nodes are a quorum that can spare one of them. */
export function chooseHandovers(context: FaultContext): Fault<Readonly<HandoverData>> | null {
  const { rng, nodes, otherNodes = [], maxAfflicted, isQuorum = true } = context;
  const cutSize = Math.min(maxAfflicted, Math.floor((nodes.length - 1) / 2));
  if (!isQuorum || cutSize < 1) return null;
  const among = otherNodes.length === 0 ? '' : ` of ${nodes.join(', ')}`;
  return {
    kind: 'ambush',
    variant: handoverVariant,
    targets: [],
    alone: true,
    summary: `the quorum${among} keeps changing, and the node that stays is hit at each change`,
    data: { nodes, cutSize, seed: rng.int(0, 2 ** 32 - 1) },
  };
}

/** Makes handovers until the fault's time is over, and counts them. */
export async function runHandovers(
  fault: Fault,
  cluster: FaultCluster,
  { run, clock, signal }: FaultTime,
): Promise<Tally> {
  if (run === undefined || !hasHandoverControl(cluster))
    throw new Error('expected a simulated program in `dtest run` for ambush:handover');
  const { nodes, cutSize, seed } = parseData(fault.data, cluster);
  const rng = rngOf(seed);
  const style = chooseStyle(rng, await run.mayRestartMajority());
  const walk = new QuorumWalk({ ...style, cluster, run, clock, signal, nodes, cutSize, rng });
  stepsByFault.set(fault, walk.steps);
  return { handovers: await walk.run() };
}

/** Heals the last cut, and returns what the fault did. */
export function healHandovers(fault: Fault, cluster: FaultCluster): JsonObject {
  if (hasHandoverControl(cluster)) cluster.endHandovers();
  return describeSteps(stepsByFault.get(fault) ?? [], 'it ended before the first handover');
}

interface HandoverData {
  readonly cutSize: number;
  readonly nodes: readonly NodeId[];
  readonly seed: number;
}

/** The data may come from a user's schedule. */
function parseData(data: JsonObject, cluster: FaultCluster): HandoverData {
  const named = Array.isArray(data.nodes) ? data.nodes : [];
  const nodes = cluster.nodes.map(({ id }) => id).filter((id) => named.includes(id));
  const cutSize = Number(data.cutSize);
  if (Number.isInteger(cutSize) && cutSize > 0 && 2 * cutSize < nodes.length)
    return { nodes, cutSize, seed: Number(data.seed ?? 0) };
  throw new Error(
    `expected the \`nodes\` of a quorum and a \`cutSize\` of less than half of them, got ${JSON.stringify(data)}`,
  );
}
