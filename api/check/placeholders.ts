// Recorders write a value such as -1 or "VOID" for an absent key, an empty queue or an error.
import { formatValue, valueKey } from '../../checkers/models/value.ts';
import { type HistoryEvent, type Key, isFaultEvent } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import { isRead, listWrites } from './accesses.ts';
import type { Alternative } from './alternative.ts';

/** One for "nothing", and a few for errors. More values that were never written are data. */
const maxPlaceholders = 4;
const maxWrittenValues = 1_000_000;

/** Returns the values that any operation tried to write, by their keys. */
export function collectWrittenValues(
  events: Iterable<HistoryEvent>,
): ReadonlyMap<string | number, Json> {
  const written = new Map<string | number, Json>();
  for (const event of events) {
    if (written.size >= maxWrittenValues) break;
    if (isFaultEvent(event) || event.phase !== 'invoke') continue;
    for (const { value } of listWrites(event)) written.set(valueKey(value), value);
  }
  return written;
}

/**
 * For objects that return what was written unchanged, finds results that were never written and look
 * unlike the written values, or come from several keys. The alternative ignores these results.
 */
export function* listPlaceholders(
  events: Iterable<HistoryEvent>,
  init: Json,
): Generator<Alternative> {
  const written = collectWrittenValues(events);
  const keysByResult = new Map<Json, Set<Key | undefined>>();
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    const { op, phase, key, value } = event;
    if (op === 'append' || keysByResult.size > maxPlaceholders) return;
    if (phase !== 'ok' || !isRead(op) || typeof value === 'object') continue;
    if (value !== init && !written.has(valueKey(value)))
      keysByResult.set(value, (keysByResult.get(value) ?? new Set()).add(key));
  }
  if (keysByResult.size === 0) return;
  const shapes = new Set([...written.values()].map(describeShape));
  const placeholders = [...keysByResult]
    .filter(([value, keys]) => keys.size > 1 || !shapes.has(describeShape(value)))
    .map(([value]) => value);
  if (placeholders.length === 0) return;
  const advice = `${placeholders.map(formatValue).join(' and ')} was read but never written; if that means "nothing" or an error, convert it with --write-mapping`;
  yield {
    effect: 'doubt',
    advice,
    flags: '--write-mapping',
    *rewrite(some) {
      for (const event of some) {
        const isResult = !isFaultEvent(event) && event.phase === 'ok' && isRead(event.op);
        yield isResult && placeholders.includes(event.value)
          ? { ...event, phase: 'info', value: null }
          : event;
      }
    },
  };
}

/** Values have the same shape if they differ only in their runs of letters and digits. */
function describeShape(value: Json): string {
  return JSON.stringify(value)
    .replaceAll(/\p{L}+/gu, 'a')
    .replaceAll(/\d+/g, '0');
}
