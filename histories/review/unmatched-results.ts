// If no result is a value that any operation wrote, a wrong guess is likelier than a violation.
import { formatValue, sameValue, valueKey } from '../../checkers/models/value.ts';
import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { type Access, isEmpty, listReads, listWrites } from '../check/accesses.ts';
import { type Ambiguity, type Reading, ifSo } from '../mapping/ambiguity.ts';
import { type CheckedHistory, confirmGuess, singleValueModels } from './checked-history.ts';

/** The other models and checkers whose results are written values, or lists of them. */
const elementReaders: ReadonlySet<string> = new Set([
  'fifo-queue',
  'priority-queue',
  'stack',
  'rw-register',
]);
const listReaders: ReadonlySet<string> = new Set([
  'append-list',
  'whole-set',
  'set-full',
  'list-append',
]);

/** Doubts the guessed model or fields. The alternative trusts no result that depends on a written value. */
export function* doubtUnmatchedResults(history: CheckedHistory): Generator<Ambiguity> {
  const assumed = stateGuess(history);
  const example = assumed === null ? null : findUnmatched(history);
  if (assumed === null || example === null) return;
  const distrust = (event: OpEvent): OpEvent =>
    event.phase === 'ok' && (event.op === 'cas' || listResults(event, history).length > 0)
      ? { ...event, phase: 'info' }
      : event;
  yield {
    question: `no read returned a written value: ${formatValue(example.written)} was written and ${formatValue(example.read)} was read; do inputs and results have different forms?`,
    assumed,
    alternatives: ifSo({ conversions: [distrust] }),
    threatens: 'invalid',
    kind: 'independent',
  };
}

/** Returns the reading that states what was guessed about the values; null if nothing was. */
function stateGuess(history: CheckedHistory): Reading | null {
  const fields = (['input', 'output'] as const).flatMap((role) => {
    const own = history.layout?.fields[role] ?? [];
    const isGuessed = own.some(({ source, path }) => source === 'guessed' && path !== role);
    return isGuessed ? [[role, own.map(({ path }) => path)] as const] : [];
  });
  if (!history.chosen.guessed && fields.length === 0) return null;
  return {
    ...(history.chosen.guessed && confirmGuess(history)),
    fields: Object.fromEntries(fields),
  };
}

/**
 * Returns a written value and a result, if no result was ever written. A single wrong number or
 * string is no pattern, and neither is what a key held before its first write.
 */
function findUnmatched(history: CheckedHistory): Record<'written' | 'read', Json> | null {
  const { events, chosen } = history;
  const name = chosen.model ?? chosen.names.join();
  const isSingleValue = singleValueModels.has(name);
  if (!isSingleValue && !elementReaders.has(name) && !listReaders.has(name)) return null;
  const writtenKeys = new Set<Access['key']>();
  const writes = new Map<string | number, Json>();
  const results = new Map<string | number, Json>();
  const processes = new Set<number>();
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    processes.add(event.process);
    // These derive new values from the written ones.
    if (isSingleValue && (event.op === 'append' || event.op === 'increment')) return null;
    for (const { key, value } of event.phase === 'invoke' ? listWrites(event) : []) {
      if (results.has(valueKey(value))) return null;
      if (value !== null) writes.set(valueKey(value), value);
      writtenKeys.add(key);
    }
    for (const { key, value } of listResults(event, history)) {
      const isList = listReaders.has(name) && Array.isArray(value);
      for (const element of isList ? (value as readonly Json[]) : [value]) {
        if (writes.has(valueKey(element))) return null;
        if (writtenKeys.has(key)) results.set(valueKey(element), element);
      }
    }
  }
  const [written] = writes.values();
  const [read] = results.values();
  if (written === undefined || read === undefined) return null;
  // The file of one client reads what others wrote, for which there is other advice.
  const mayBePart = processes.size === 1 && typeof written === typeof read;
  const isPattern =
    (results.size > 1 && !mayBePart) || typeof written === 'object' || typeof read === 'object';
  return isPattern ? { written, read } : null;
}

/** Lists the results that must come from a write. */
function listResults(event: OpEvent, { options }: CheckedHistory): readonly Access[] {
  if (event.phase !== 'ok') return [];
  return listReads(event).filter(
    ({ value }) => !isEmpty(value) && !sameValue(value, options.init ?? null),
  );
}
