import type { Link } from '../../core/cluster.ts';
import { type FaultEvent, type HistoryEvent, isFaultEvent } from '../../core/event.ts';
import { type Json, isObject } from '../../core/json.ts';
import type { PlannedFault } from '../../core/run.ts';

/** A fault with the node names of its history. It has no nodes if its kind or targets are unclear. */
interface RecordedFault extends Pick<PlannedFault, 'kind' | 'atMs' | 'durationMs'> {
  readonly nodes: readonly string[];
  readonly cut: readonly Link[];
}

/** Reads the faults of a history. Each lasts until it is healed or the next of its kind begins. */
export function readFaults(events: readonly HistoryEvent[], endNs: number): RecordedFault[] {
  const all = events.filter(isFaultEvent);
  return all.flatMap(({ phase, fault, timeNs, value }, at) => {
    if (phase !== 'begin' || timeNs >= endNs) return [];
    const [active, next] = all.slice(at + 1).filter((each) => each.fault === fault);
    const durationMs = ((next?.timeNs ?? endNs) - timeNs) / 1e6;
    return { atMs: timeNs / 1e6, durationMs, ...readTargets(fault, value, active) };
  });
}

/** dtest records the targets when a fault begins, and Jepsen when it is active. */
function readTargets(kind: string, begun: Json, active: FaultEvent | undefined) {
  if (active?.phase !== 'active') return { kind, nodes: [], cut: [] };
  const own = isObject(begun) ? begun : {};
  const ownLinks = kind === 'partition' && isObject(own.data) ? [own.data.cut].flat() : [];
  const cut = [...ownLinks, ...readGrudge(active.value)].filter(isLink);
  if (cut.length > 0)
    return { kind: 'partition', nodes: cut.flatMap(({ from, to }) => [from, to]), cut };
  // Jepsen maps each node to its result. A key without a number is rather a field, such as `error`.
  const nodes = [own.targets ?? Object.keys(isObject(active.value) ? active.value : {})]
    .flat()
    .map(String);
  const isClear = (kind === 'kill' || kind === 'pause') && nodes.every((node) => /\d/.test(node));
  return { kind, nodes: isClear ? nodes : [], cut };
}

function isLink(value: unknown): value is Link {
  return isObject(value) && typeof value.from === 'string' && typeof value.to === 'string';
}

/** A grudge maps each node to those whose packets it drops. Older versions of Jepsen print it as text. */
function readGrudge(value: Json): unknown[] {
  if (typeof value === 'string' && value.startsWith('Cut off ')) {
    const entries = [...value.matchAll(/[:"]([\w.-]+)"? #?[[{(]([^\]})]*)/g)];
    return entries.flatMap(
      ([, to, all = '']) => all.match(/[\w.-]+/g)?.map((from) => ({ from, to })) ?? [],
    );
  }
  if (!Array.isArray(value) || value[0] !== 'isolated' || !isObject(value[1])) return [];
  return Object.entries(value[1]).flatMap(([to, all]) =>
    [all].flat().map((from) => ({ from, to })),
  );
}

/** Plans a fault on the nodes n1, n2, …, which stand for `names`. */
export function planFault(recorded: RecordedFault, names: readonly string[]): PlannedFault {
  const { kind, atMs, durationMs } = recorded;
  const toId = (name: string): string => `n${names.indexOf(name) + 1}`;
  const nodes = [...new Set(recorded.nodes.map(toId))].sort();
  if (kind !== 'partition') return { kind, variant: 'minority', atMs, durationMs, draw: 0, nodes };
  const cut = recorded.cut.map(({ from, to }) => ({ from: toId(from), to: toId(to) }));
  // The targets are the nodes that no longer hear a majority.
  const targets = nodes.filter(
    (node) => 2 * cut.filter(({ to }) => to === node).length >= names.length,
  );
  const summary = `${cut.length} links cut, which isolates ${targets.join(' ') || 'no node'}`;
  const fault = { kind, variant: 'majority', targets, summary, data: { cut } };
  return { kind, variant: fault.variant, atMs, durationMs, draw: 0, nodes: targets, fault };
}
