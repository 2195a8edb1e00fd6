import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import { type Fault, isRelativeToLeader } from '../core/faults/nemesis.ts';
import { type NodeId, nodeIds } from '../core/cluster/node-id.ts';
import { rngOf } from '../core/math/rng.ts';
import type { Topology } from '../core/system/roles.ts';
import { listNamedNodes } from '../runner/faults/fault-nodes.ts';

interface Candidate {
  readonly nemesis: CompleteNemesis;
  readonly variant: string;
  readonly topology: Topology;
  /** The seed of the fault. Default: 0. */
  readonly draw?: number;
}

/** Returns the fault that a variant gives on these nodes. `choose` is pure, so it can be called speculatively. */
export function chooseOnNodes(
  named: readonly NodeId[],
  { nemesis, variant, topology, draw = 0 }: Candidate,
): Fault | null {
  return nemesis.choose(variant, {
    nodes: nodeIds(topology.nodes),
    leader: undefined,
    named,
    afflicted: new Set<NodeId>(),
    maxAfflicted: topology.nodes,
    rng: rngOf(draw, variant),
  });
}

/** Whether a variant can hit exactly these nodes. */
export function targetsExactly(named: readonly NodeId[], candidate: Candidate): boolean {
  const { nemesis, variant } = candidate;
  const fault = isRelativeToLeader(variant) ? null : chooseOnNodes(named, candidate);
  if (fault === null) return false;
  // Clock faults do not stop a node, so their nodes are in `data` and not in `targets`.
  const changesClock = nemesis.requires.changes?.endsWith('clock') === true;
  const targets = new Set(changesClock ? listNamedNodes(fault) : fault.targets);
  return targets.size === new Set(named).size && named.every((node) => targets.has(node));
}
