import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { Fault } from '../../core/faults/nemesis.ts';
import { type NodeId, isNodeId } from '../../core/cluster/node-id.ts';

export type NodeMap = (node: NodeId) => NodeId;

/** Lists the nodes among a fault's targets and parameters. */
export function listNamedNodes({ targets, data }: Pick<Fault, 'targets' | 'data'>): NodeId[] {
  const nodes = new Set(targets);
  mapNodes(data, (node) => {
    nodes.add(node);
    return node;
  });
  return [...nodes];
}

/** Returns the same fault on other nodes, with a summary of what it does now. */
export function moveFault(
  fault: Fault,
  nemesis: CompleteNemesis,
  move: NodeMap,
  { nodes, leaders }: Readonly<Record<'nodes' | 'leaders', readonly NodeId[]>>,
): Fault {
  const data = mapNodes(fault.data, move) as JsonObject;
  const moved = { ...fault, targets: fault.targets.map(move), data };
  const leader = leaders.find((node) => moved.targets.includes(node)) ?? leaders[0];
  const described = nemesis.describe?.(moved, { nodes, leader });
  if (described !== undefined) return { ...moved, summary: described };
  if (listNamedNodes(fault).every((node) => move(node) === node)) return moved;
  const named = moved.targets.length > 0 ? moved.targets : listNamedNodes(moved);
  return { ...moved, summary: `${fault.kind}:${fault.variant} of ${named.join(', ')}` };
}

function mapNodes(value: Json, move: NodeMap): Json {
  if (typeof value === 'string') return isNodeId(value) ? move(value) : value;
  if (Array.isArray(value)) return value.map((each: Json) => mapNodes(each, move));
  if (!isObject(value)) return value;
  const entries = Object.entries(value);
  return Object.fromEntries(entries.map(([name, each]) => [name, each && mapNodes(each, move)]));
}
