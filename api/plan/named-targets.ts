import type { Nemesis } from '../../core/nemesis.ts';
import { type NodeId, nodeIds } from '../../core/node-id.ts';
import { rngOf } from '../../core/rng.ts';
import type { Topology } from '../../core/roles.ts';

interface Candidate {
  readonly nemesis: Nemesis;
  readonly variant: string;
  readonly topology: Topology;
}

/** Whether a variant can hit exactly these nodes. `choose` is pure, so it can be called speculatively. */
export function targetsExactly(
  named: readonly NodeId[],
  { nemesis, variant, topology }: Candidate,
): boolean {
  const all = nodeIds(topology.nodes);
  if (/leader|follower/.test(variant)) return false;
  const fault = nemesis.choose(variant, {
    nodes: all,
    leader: undefined,
    named,
    afflicted: new Set<NodeId>(),
    maxAfflicted: all.length,
    rng: rngOf(0),
  });
  // Clock faults do not stop a node, so their nodes are in `data` and not in `targets`.
  const clocks = nemesis.name.endsWith('clock')
    ? (fault?.data.nodes ?? fault?.data.target)
    : undefined;
  const targets = new Set<unknown>(
    clocks === undefined ? fault?.targets : ([] as unknown[]).concat(clocks),
  );
  return targets.size === new Set(named).size && named.every((node) => targets.has(node));
}
