import { type Json, type JsonObject, isObject } from '../../core/json.ts';
import type { Fault } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';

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

/** Returns the same fault on other nodes. Its summary labels those that lead now. */
export function moveFault(fault: Fault, move: NodeMap, leaders: readonly NodeId[]): Fault {
  const targets = fault.targets.map(move);
  const summary = fault.summary.replaceAll(/\b(n\d+)( \(leader\))?/gu, (_, old: NodeId, label) => {
    const node = move(old);
    const isLabeled = leaders.includes(node) && (label !== undefined || targets.includes(node));
    return isLabeled ? `${node} (leader)` : node;
  });
  return { ...fault, targets, summary, data: mapNodes(fault.data, move) as JsonObject };
}

function mapNodes(value: Json, move: NodeMap): Json {
  if (typeof value === 'string') return /^n\d+$/u.test(value) ? move(value) : value;
  if (Array.isArray(value)) return value.map((each: Json) => mapNodes(each, move));
  if (!isObject(value)) return value;
  const entries = Object.entries(value);
  return Object.fromEntries(entries.map(([name, each]) => [name, each && mapNodes(each, move)]));
}
