import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import { collectFaultSpans, readFaultField } from '../../core/faults/fault-spans.ts';
import type { Fault } from '../../core/faults/nemesis.ts';
import { type NodeId, nodeIds } from '../../core/cluster/node-id.ts';
import { type Topology, mapNodeReferences } from '../../core/system/roles.ts';
import { listNamedNodes } from '../../runner/faults/fault-nodes.ts';
import { readSpan } from '../../runner/schedule/run-faults.ts';
import type { RecordedFault } from '../../runner/schedule/schedule.ts';
import { type JepsenFault, readJepsenFaults } from './jepsen-faults.ts';

/** The node of the cluster that stands for each name in a history. */
export type NodeMatch = ReadonlyMap<string, NodeId>;

/** The faults of a history file, before the cluster is known. */
export interface HistoryFaults {
  /** The names of the nodes that they affect. */
  readonly names: readonly string[];
  /** A partition names every node. */
  readonly hasPartition: boolean;
  record(match: NodeMatch, topology: Topology): RecordedFault[];
}

/** Reads the faults that begin before `endNs`, whether dtest or Jepsen recorded them. */
export function readHistoryFaults(
  events: readonly HistoryEvent[],
  contacted: readonly string[],
  endNs: number,
): HistoryFaults {
  const all = events.filter(isFaultEvent);
  const isOwn = all.some((event) => readFaultField(event, 'variant') !== undefined);
  if (!isOwn) {
    const faults = readJepsenFaults(all, contacted, endNs);
    return {
      names: faults.flatMap(({ nodes }) => nodes),
      hasPartition: faults.some(({ cut }) => cut.length > 0),
      record: (match, topology) => faults.map((fault) => recordJepsenFault(fault, match, topology)),
    };
  }
  const faults = collectFaultSpans(all)
    .map((span) => readSpan(span, endNs))
    .filter(({ beginNs }) => beginNs < endNs);
  const listNames = ({ fault }: RecordedFault): string[] =>
    'why' in fault ? [] : listNamedNodes(fault);
  return {
    names: faults.flatMap(listNames),
    hasPartition: faults.some(({ kind }) => kind === 'partition'),
    record: (match) =>
      faults.map((each) => {
        const missing = listNames(each).filter((name) => match.get(name) !== name);
        return missing.length === 0 ? each : { ...each, fault: explainMissingNodes(missing) };
      }),
  };
}

/**
 * Nodes keep their names if the cluster has them all. Otherwise they are assigned in their natural
 * order, unless the cluster is too small or its roles make its nodes differ.
 */
export function matchNodes(names: readonly string[], topology: Topology): NodeMatch {
  const references = mapNodeReferences(topology);
  const known = names.flatMap((name) => {
    const [node, ...others] = references.get(name) ?? [];
    return node === undefined || others.length > 0 ? [] : [[name, node] as const];
  });
  const areAlike = (topology.roles?.length ?? 1) === 1;
  if (known.length === names.length || !areAlike || names.length > topology.nodes)
    return new Map(known);
  const ids = nodeIds(topology.nodes);
  const sorted = names.toSorted((a, b) => a.localeCompare(b, 'en', { numeric: true }));
  return new Map(sorted.map((name, at) => [name, ids[at] ?? name]));
}

function recordJepsenFault(
  found: JepsenFault,
  match: NodeMatch,
  topology: Topology,
): RecordedFault {
  const { kind, beginNs, healNs, nodes } = found;
  const span = { kind, beginNs, healNs };
  if (nodes.length === 0)
    return { ...span, fault: { why: 'dtest cannot tell what it did to which nodes' } };
  const missing = nodes.filter((name) => !match.has(name));
  if (missing.length > 0)
    return { ...span, origin: { nodes }, fault: explainMissingNodes(missing) };
  const fault = createFault(found, (name) => match.get(name) ?? name, topology);
  return { ...span, origin: { nodes: fault.targets }, fault };
}

function createFault(
  found: JepsenFault,
  toId: (name: string) => NodeId,
  topology: Topology,
): Fault {
  const { kind } = found;
  const nodes = found.nodes.map(toId).sort();
  if (found.cut.length === 0) {
    const summary = `${nodes.join(', ')} ${kind === 'kill' ? 'killed' : 'paused'}`;
    return {
      kind,
      variant: nodes.length === 1 ? 'one' : 'minority',
      targets: nodes,
      summary,
      data: {},
    };
  }
  const cut = found.cut.map(({ from, to }) => ({ from: toId(from), to: toId(to) }));
  // The targets are the nodes that no longer hear a majority.
  const targets = nodes.filter(
    (node) => 2 * cut.filter(({ to }) => to === node).length >= topology.nodes,
  );
  const summary = `${cut.length} links cut, which isolates ${targets.join(' ') || 'no node'}`;
  return { kind, variant: 'majority', targets, summary, data: { cut } };
}

function explainMissingNodes(names: readonly string[]): { readonly why: string } {
  return { why: `no node of this cluster stands for ${names.join(', ')}` };
}
