import { formatValue, valueKey } from '../../checkers/models/value.ts';
import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { isEmpty, listReads, listWrites } from '../check/accesses.ts';
import type { CheckOutcome } from '../check/check-request.ts';
import { isCustomLayout } from '../mapping/layout.ts';
import { singleValueModels } from './checked-history.ts';

interface UnwrittenRead {
  readonly op: string;
  readonly value: Json;
  readonly key: unknown;
  readonly hasSeveralKeys: boolean;
}

/** How the results of a history relate to its inputs, regardless of keys. */
export interface ValueSurvey {
  /** The values that any operation tried to write, by `valueKey`. */
  readonly written: ReadonlyMap<string | number, Json>;
  readonly hasRepeatedWrites: boolean;
  /** The first distinct results that no earlier operation tried to write. */
  readonly unwritten: readonly UnwrittenRead[];
  /** Whether any result was an earlier input. */
  readonly isReadBack: boolean;
}

/** Longer strings are rarely converted or placeholders, and slow to compare. */
const maxStringLength = 200;
const maxWrittenValues = 1_000_000;
const maxUnwritten = 20;

export function surveyValues(events: Iterable<HistoryEvent>): ValueSurvey {
  const written = new Map<string | number, Json>();
  const unwritten = new Map<string | number, UnwrittenRead>();
  let writes = 0;
  let hasAppends = false;
  let isReadBack = false;
  for (const event of events) {
    if (written.size >= maxWrittenValues) break;
    if (isFaultEvent(event)) continue;
    const { op, phase } = event;
    hasAppends ||= op === 'append';
    if (phase === 'invoke' && op !== 'delete') {
      for (const { value } of listWrites(event)) {
        written.set(valueKey(value), value);
        writes++;
      }
    }
    if (phase !== 'ok' || unwritten.size >= maxUnwritten) continue;
    for (const { value } of listReads(event)) {
      if (isEmpty(value) || (typeof value === 'string' && value.length > maxStringLength)) continue;
      if (written.has(valueKey(value)) || (hasAppends && endsWithInput(value, written)))
        isReadBack = true;
      else {
        const { key, hasSeveralKeys = false } = unwritten.get(valueKey(value)) ?? {
          key: event.key,
        };
        unwritten.set(valueKey(value), {
          op,
          value,
          key,
          hasSeveralKeys: hasSeveralKeys || key !== event.key,
        });
      }
    }
  }
  return {
    written,
    hasRepeatedWrites: writes > written.size,
    unwritten: [...unwritten.values()],
    isReadBack,
  };
}

function endsWithInput(value: Json, written: ValueSurvey['written']): boolean {
  if (typeof value !== 'string') return false;
  for (let start = value.length - 1; start > 0; start--) {
    if (written.has(valueKey(value.slice(start)))) return true;
  }
  return false;
}

/** Names the mistakes of a recorder that would look like this violation, and that no reading can undo. */
export function describeUnwrittenReads({ basis, chosen }: CheckOutcome): readonly string[] {
  if (basis === undefined || !isCustomLayout(basis.layout)) return [];
  if (!singleValueModels.has(chosen?.model ?? null)) return [];
  const { written, unwritten, isReadBack } = surveyValues(basis.events());
  const early = unwritten.find(({ value }) => written.has(valueKey(value)));
  if (early !== undefined && chosen?.names.includes('linearizable') === true) {
    return [
      `${formatValue(early.value)} was read before its write began; if the clients have different clocks, use --checker sequential`,
    ];
  }
  if (isReadBack || early !== undefined) return [];
  return [
    'no read returned a written value; --explain-input shows which fields were taken for inputs and results',
  ];
}
