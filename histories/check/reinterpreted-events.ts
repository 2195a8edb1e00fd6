import { type HistoryEvent, isFaultEvent } from '../../core/event.ts';
import { UsageError } from '../../core/failure.ts';

/** The meaning of a read that returns null: the key had no value, or the result is unknown. */
export type NilReads = 'nothing' | 'unknown';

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
export function* reinterpretEvents(
  events: Iterable<HistoryEvent>,
  rename: Readonly<Record<string, string>>,
  nilReads: NilReads,
): Generator<HistoryEvent> {
  for (const event of events) {
    if (isFaultEvent(event)) yield event;
    else {
      const op = Object.hasOwn(rename, event.op) ? (rename[event.op] ?? event.op) : event.op;
      const isUnknown =
        nilReads === 'unknown' && event.phase === 'ok' && event.value === null && readOps.has(op);
      if (isUnknown)
        yield { ...event, op, phase: 'info', error: 'the result of the read is unknown' };
      else yield op === event.op ? event : { ...event, op };
    }
  }
}
