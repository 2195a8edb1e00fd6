import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import { Batches } from '../batches.ts';
import { type CompletionOptions, interpretCompletions } from './completions.ts';
import { type EventTransform, type Keyed, findKeyedConflict, createKeySplitter } from './keyed.ts';
import { lazily } from '../record.ts';
import { createTransactionRenamer } from './transactions.ts';

export interface NormalizeOptions extends CompletionOptions {
  readonly keyed: Keyed;
}

/** The meaning of the values is inferred from this many events. */
const sampleSize = 10_000;

/**
 * Normalizes the events of a third-party history for the checkers: extracts keys, recognizes
 * transactions, and interprets completions.
 */
export function normalizeEvents(
  events: Iterable<HistoryEvent>,
  options: NormalizeOptions,
): Iterable<HistoryEvent> {
  return lazily(() => {
    const all = Batches.from(events);
    const beginning = all.peek(sampleSize);
    const { keyed, onNote } = options;
    const split = createKeySplitter(beginning, keyed);
    if (keyed === 'auto' && split !== null) {
      onNote?.('guessed --keyed yes: values are [key value] pairs');
    } else if (keyed === 'auto' && options.hasCustomModel !== true) {
      const conflict = findKeyedConflict(beginning);
      if (conflict !== null) options.onUnrecognized?.(conflict);
    }
    const change = split ?? createTransactionRenamer(beginning);
    if (change === null) return new Batches(interpretCompletions(all, beginning, options));
    if (split === null)
      onNote?.(
        'all operations are treated as transactions, because their values are micro-operations',
      );
    // A splitter is stateful, so each pass over the events needs its own.
    const sampleChange = split === null ? change : (createKeySplitter(beginning, keyed) ?? change);
    const changed = all.mapBatches((batch) => transformEvents(batch, change));
    const sample = transformEvents(beginning, sampleChange);
    return new Batches(interpretCompletions(changed, sample, options));
  });
}

function transformEvents(
  events: readonly HistoryEvent[],
  change: EventTransform,
): readonly HistoryEvent[] {
  return events.map((event) => (isFaultEvent(event) ? event : change(event)));
}
