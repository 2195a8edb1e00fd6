import type { NodeId } from '../../core/cluster/node-id.ts';
import { type Topology, listRoles } from '../../core/system/roles.ts';
import type { Plan } from '../../core/run/run.ts';

/** Returns the leader with which a plan's clients move. By default it is that of the first fault. */
export function findClientLeader({ clientLeader, faults: [first] }: Plan): NodeId | undefined {
  return clientLeader ?? (first?.isScheduled === true ? undefined : first?.leader);
}

/**
 * Maps each node to the one that has its place now, by rotating the former leader's role until it
 * stands for the current one. Nothing moves unless that role has exactly one leader.
 */
export function followLeader(
  former: NodeId | undefined,
  leaders: readonly NodeId[],
  topology: Topology,
): (node: NodeId) => NodeId {
  if (former === undefined) return (node) => node;
  const ring = listRoles(topology).find(({ nodes }) => nodes.includes(former))?.nodes ?? [];
  const [current = former, ...rivals] = leaders.filter((node) => ring.includes(node));
  const shift = rivals.length > 0 ? 0 : ring.indexOf(current) - ring.indexOf(former);
  const rotated = [...ring.slice(shift), ...ring.slice(0, shift)];
  return (node) => rotated[ring.indexOf(node)] ?? node;
}
