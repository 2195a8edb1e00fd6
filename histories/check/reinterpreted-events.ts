import type { HistoryEvent } from '../../core/history/event.ts';
import { UsageError } from '../../core/failure.ts';
import { mapEvents } from './accesses.ts';

/** Parses pairs such as `write-set=add` into a map from old to new operation names. */
export function parseRenames(pairs: readonly string[] = []): Readonly<Record<string, string>> {
  return Object.fromEntries(
    pairs.map((pair) => {
      const [, name, known] = /^([^=]+)=([^=]+)$/.exec(pair) ?? [];
      if (name !== undefined && known !== undefined) return [name.trim(), known.trim()];
      throw new UsageError(`expected --rename as write-set=add, got "${pair}"`);
    }),
  );
}

const readOps: ReadonlySet<string> = new Set(['read', 'get']);

/**
 * Renames operations (`--rename`) and, with `--nil-reads unknown`, turns successful reads of null
 * into indeterminate (`info`) ones.
 */
export function reinterpretEvents(
  events: Iterable<HistoryEvent>,
  rename: Readonly<Record<string, string>>,
  nilReads: string | undefined,
): Iterable<HistoryEvent> {
  if (Object.keys(rename).length === 0 && nilReads !== 'unknown') return events;
  return mapEvents(events, (event) => {
    const op = Object.hasOwn(rename, event.op) ? (rename[event.op] ?? event.op) : event.op;
    const isUnknown =
      nilReads === 'unknown' && event.phase === 'ok' && event.value === null && readOps.has(op);
    if (isUnknown)
      return { ...event, op, phase: 'info', error: 'the result of the read is unknown' };
    return op === event.op ? event : { ...event, op };
  });
}
