// Recorders write a value such as -1 or "VOID" for an absent key, an empty queue or an error.
import { type Layout, isTranslated, nameField } from '../mapping/layout.ts';
import { formatValue as formatText } from '../mapping/mapping.ts';
import { formatValue, valueKey } from '../../checkers/models/value.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import { shellQuote } from '../../core/shell-quote.ts';
import { isRead, listWrites, mapEvents } from '../check/accesses.ts';
import type { Alternative } from './alternative.ts';

/** One for "nothing", and a few for errors. More values that were never written are data. */
const maxPlaceholders = 4;
/** A written value is odd if at most one in this many has its shape. */
const minOddShare = 8;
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
 * For objects that return what was written unchanged, finds results that no write explains and that look
 * unlike the other values, or come from several keys. The alternative ignores these results.
 */
export function* listPlaceholders(
  events: Iterable<HistoryEvent>,
  init: Json,
  layout: Layout,
): Generator<Alternative> {
  const written = collectWrittenValues(events);
  const shapes = Map.groupBy(written.values(), describeShape);
  const unexplained = collectUnexplainedReads(events, init);
  const placeholders = [...unexplained]
    .filter(([value, reads]) => {
      if (isTranslated(layout, value)) return false;
      const alike = shapes.get(describeShape(value)) ?? [];
      // A mapping may also take the error of a write for its input.
      if (written.has(valueKey(value))) return alike.length * minOddShare <= written.size;
      return alike.length === 0 || new Set(reads.map(({ key }) => key)).size > 1;
    })
    .map(([value]) => value);
  if (placeholders.length === 0) return;
  const subject = placeholders.map(formatValue).join(' and ');
  const isPlaceholder = ({ phase, value }: OpEvent): boolean =>
    phase === 'ok' && placeholders.includes(value);
  yield {
    effect: 'doubt',
    advice: `${subject} was read but never written; if that means "nothing" or an error, convert it`,
    choices: listChoices(events, placeholders, layout),
    rewrite: (some) =>
      mapEvents(some, (event) =>
        isPlaceholder(event) ? { ...event, phase: 'info', value: null } : event,
      ),
  };
}

/** Lists the flags for each meaning of the placeholders. */
function listChoices(
  events: Iterable<HistoryEvent>,
  placeholders: readonly Json[],
  layout: Layout,
): NonNullable<Alternative['choices']> {
  const fields = new Set<string>();
  for (const event of events) {
    if (isFaultEvent(event) || !placeholders.includes(event.value)) continue;
    fields.add(`${nameField(layout, isRead(event.op) ? 'output' : 'input')}@${event.op}`);
  }
  const translate = (outcome: string): string => {
    const pairs = placeholders.map((value) => `${formatText(value)}=${outcome}`).join();
    return [...fields].map((field) => `--map-value ${shellQuote(`${field}:${pairs}`)}`).join(' ');
  };
  const isSingle = placeholders.length === 1;
  return [
    {
      condition: isSingle ? 'if it means an error' : 'if each means an error',
      flags: translate('info'),
    },
    isSingle
      ? { condition: 'if it means "nothing"', flags: translate('not-found') }
      : { condition: 'if one means "nothing"', flags: '--write-mapping' },
    { condition: 'otherwise', flags: translate('ok') },
  ];
}

/** Groups by their result the reads that ended before any write of that value to their key began. */
function collectUnexplainedReads(
  events: Iterable<HistoryEvent>,
  init: Json,
): ReadonlyMap<Json, readonly OpEvent[]> {
  const written = new Set<string>();
  const reads = new Map<Json, OpEvent[]>();
  for (const event of events) {
    if (isFaultEvent(event)) continue;
    const { op, phase, key, value } = event;
    if (op === 'append' || reads.size > maxPlaceholders || written.size > maxWrittenValues)
      return new Map();
    if (phase === 'invoke')
      for (const each of listWrites(event)) written.add(JSON.stringify([each.key, each.value]));
    if (phase !== 'ok' || !isRead(op) || typeof value === 'object' || value === init) continue;
    if (written.has(JSON.stringify([key, value]))) continue;
    if (!reads.has(value)) reads.set(value, []);
    reads.get(value)?.push(event);
  }
  return reads;
}

/** Values have the same shape if they differ only in their runs of letters and digits. */
function describeShape(value: Json): string {
  return JSON.stringify(value)
    .replaceAll(/\p{L}+/gu, 'a')
    .replaceAll(/\d+/g, '0');
}
