import type { Link } from '../../core/cluster/cluster.ts';
import type { FaultEvent } from '../../core/history/event.ts';
import { type Json, isObject } from '../../core/json.ts';
import { unnamedFault } from '../../histories/events/jepsen-nemesis.ts';

/** A fault with the node names of its history. It has no nodes if its kind or targets are unclear. */
export interface JepsenFault {
  readonly kind: string;
  readonly beginNs: number;
  readonly healNs: number;
  readonly nodes: readonly string[];
  readonly cut: readonly Link[];
}

/** An operation of the nemesis, with its result if it completed. */
interface Action {
  /** The name of the fault that it begins or heals. */
  readonly name: string;
  readonly heals: boolean;
  readonly timeNs: number;
  readonly result: Json;
}

/** What Jepsen's nemeses report for each node. It tells the kind if the operation is only called `start`. */
const processResults = { kill: 'killed', pause: 'paused' };

/**
 * Reads the faults that begin before `endNs`. They add up, as in Jepsen: a node stays down and a link
 * stays cut until it is healed, whatever begins meanwhile.
 */
export function readJepsenFaults(
  events: readonly FaultEvent[],
  contacted: readonly string[],
  endNs: number,
): JepsenFault[] {
  const actions = listActions(events);
  const known = new Set([
    ...contacted,
    ...actions.flatMap(({ result }) => listEnds(readGrudge(result))),
    ...actions.flatMap(({ heals, result }) => (heals ? listKeys(result) : [])),
  ]);
  return actions.flatMap((action, at): JepsenFault | JepsenFault[] => {
    const { name, heals, timeNs: beginNs, result } = action;
    if (heals || beginNs >= endNs) return [];
    const span = { beginNs, healNs: findHealNs(actions, at) ?? endNs };
    const cut = readGrudge(result);
    if (cut.length > 0) return { kind: 'partition', ...span, nodes: listEnds(cut), cut };
    const kind = readProcessKind(action, known);
    if (kind === undefined) {
      // What heals an unknown fault is unknown too, and most likely the next operation.
      const healNs = findHealNs(actions, at) ?? actions[at + 1]?.timeNs ?? endNs;
      return { kind: name, beginNs, healNs, nodes: [], cut };
    }
    const byEnd = Map.groupBy(listKeys(result), (node) => {
      const healNs = findHealNs(actions, at, node) ?? endNs;
      // A new process is not paused.
      return Math.min(healNs, findRestartNs(actions, node, beginNs) ?? Infinity);
    });
    return [...byEnd].map(([healNs, nodes]) => ({ kind, beginNs, healNs, nodes, cut }));
  });
}

/** Returns when the fault of the action with this index is healed, on a node or on any. */
function findHealNs(actions: readonly Action[], at: number, node?: string): number | undefined {
  return actions.find(
    (each, index) =>
      index > at &&
      each.heals &&
      each.name === actions[at]?.name &&
      (node === undefined || appliesTo(each, node)),
  )?.timeNs;
}

/** Returns when a node that was killed next starts again. */
function findRestartNs(
  actions: readonly Action[],
  node: string,
  afterNs: number,
): number | undefined {
  let isDown = false;
  for (const action of actions) {
    if (action.name !== 'kill' || !appliesTo(action, node)) continue;
    if (action.heals && isDown && action.timeNs > afterNs) return action.timeNs;
    isDown = !action.heals;
  }
  return undefined;
}

function listActions(events: readonly FaultEvent[]): Action[] {
  // In a test that has `kill` and no `stop`, a `start` before the first kill finds all nodes running.
  const isStartIdle =
    events.some(({ fault }) => fault === 'kill') &&
    !events.some(({ fault, phase }) => fault === unnamedFault && phase === 'heal');
  return events.flatMap(({ phase, fault: name, timeNs }, at) => {
    if (phase !== 'begin' && phase !== 'heal') return [];
    const next = events[at + 1];
    const isComplete = next?.fault === name && (next.phase === 'active' || next.phase === 'end');
    const result = isComplete ? next.value : null;
    if (name === unnamedFault && isStartIdle && isObject(result)) return [];
    return { name, heals: phase === 'heal', timeNs, result };
  });
}

/** Returns `kill` or `pause` if the result maps nodes to the outcome of that, and not fields such as `error`. */
function readProcessKind({ name, result }: Action, known: ReadonlySet<string>): string | undefined {
  if (!isObject(result)) return undefined;
  const outcomes = Object.values(result).map((outcome) => [outcome].flat()[0]);
  const allReport = (word: string): boolean => outcomes.every((outcome) => outcome === word);
  const areNodes = listKeys(result).every((key) => known.has(key) || /\d/.test(key));
  return Object.entries(processResults).find(([kind, word]) =>
    name === kind ? areNodes || allReport(word) : name === unnamedFault && allReport(word),
  )?.[0];
}

function appliesTo({ result }: Action, node: string): boolean {
  return !isObject(result) || node in result;
}

function listKeys(result: Json): string[] {
  return isObject(result) ? Object.keys(result) : [];
}

function listEnds(links: readonly Link[]): string[] {
  return [...new Set(links.flatMap(({ from, to }) => [from, to]))];
}

/** A grudge maps each node to those whose packets it drops. Older versions of Jepsen print it as text. */
function readGrudge(value: Json): Link[] {
  if (typeof value === 'string' && value.startsWith('Cut off ')) {
    const entries = [...value.matchAll(/[:"]([\w.-]+)"? #?[[{(]([^\]})]*)/g)];
    return entries.flatMap(
      ([, to = '', all = '']) => all.match(/[\w.-]+/g)?.map((from) => ({ from, to })) ?? [],
    );
  }
  if (!Array.isArray(value) || value[0] !== 'isolated' || !isObject(value[1])) return [];
  return Object.entries(value[1]).flatMap(([to, all]) =>
    [all].flat().flatMap((from) => (typeof from === 'string' ? { from, to } : [])),
  );
}
