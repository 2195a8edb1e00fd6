import type { HistoryEvent } from '../../core/history/event.ts';
import { Batches } from '../batches.ts';
import { type EventReader, createEventReader } from './event-records.ts';
import type { ReadOptions } from './read-options.ts';
import { type LooseItem, isNemesisLine } from './loose-event.ts';
import { arrange } from './order/arrange.ts';
import { sortByTime } from './order/by-time.ts';
import type { OrderWatch } from './order/order-watch.ts';
import { TimeConflicts } from './order/time-conflicts.ts';
import { pairEvents } from './paired-events.ts';
import { FilePass } from './file-pass.ts';
import { RecordMapper } from './record-mapper.ts';
import { type HistoryRecord, sampleRecords, lazily } from '../record.ts';
import { readWholeOperations } from './whole-operations.ts';

/**
 * Converts records to a history: infers the layout from the first records, decodes each record, orders
 * the events, and pairs completions with invocations. Guesses and problems are reported at the end.
 */
export function convertRecords(
  records: Iterable<HistoryRecord>,
  options: ReadOptions,
): Iterable<HistoryEvent> {
  return lazily(() => {
    const { mappingFunction } = options;
    const mapper = mappingFunction && new RecordMapper(mappingFunction, options);
    const raw = Batches.from(records);
    const written = mapper === undefined ? raw : raw.mapBatches((batch) => mapper.mapBatch(batch));
    const beginning = written.peek(sampleRecords);
    const pass = new FilePass(beginning, options, mapper?.createLayout());
    const all = pass.respell(written);
    const finish = (): void => {
      mapper?.finish();
      pass.finish();
    };
    const pairOrdered = (items: Iterable<LooseItem>, note: string | null = null) => {
      const end = (): readonly string[] => (note === null ? [] : [note]);
      const source = { items, read: (item: LooseItem) => item, end, finish, isWatched: false };
      return new Batches(pairEvents(source, options));
    };
    if (pass.layout.shape === 'operations')
      return new Batches(readOperations(all, pass, finish, options));
    const readEvent = createEventReader(pass);
    const { order = 'file', watch } = options;
    if (order === 'time') return pairOrdered(sortByTime(readAll(all, readEvent)));
    if (order === 'arranged') {
      const { by, items, note } = arrange(readAll(all, readEvent));
      const conflicts = new TimeConflicts(by === 'index' ? 'indexes' : 'lines');
      for (const item of items) if (!isNemesisLine(item)) conflicts.take(item);
      for (const each of conflicts.ambiguities) options.onAmbiguity?.(each);
      return pairOrdered(items, note);
    }
    const conflicts = new TimeConflicts('lines');
    const read = watch === undefined ? readEvent : watchOrder(watch, conflicts, readEvent);
    const end = (): readonly string[] => {
      watch?.end();
      for (const each of conflicts.ambiguities) options.onAmbiguity?.(each);
      const doubt = watch?.doubt() ?? null;
      if (doubt === null) return [];
      options.onDoubt?.(doubt);
      return ['events are taken in the order of the file'];
    };
    const source = { items: all, read, end, finish, isWatched: watch !== undefined };
    return new Batches(pairEvents(source, options));
  });
}

function* readOperations(
  records: Batches<HistoryRecord>,
  pass: FilePass,
  finish: () => void,
  { onNote }: ReadOptions,
): Generator<readonly HistoryEvent[]> {
  try {
    yield* readWholeOperations(records, pass);
  } finally {
    finish();
    const guesses = pass.decoder.names.guesses();
    if (guesses !== null) onNote?.(guesses);
  }
}

function watchOrder(watch: OrderWatch, conflicts: TimeConflicts, read: EventReader): EventReader {
  return (record) => {
    const item = read(record);
    if (item === null || isNemesisLine(item)) return item;
    watch.take(item);
    conflicts.take(item);
    return item;
  };
}

function readAll(records: Iterable<HistoryRecord>, read: EventReader): readonly LooseItem[] {
  return Array.from(records, read).filter((item) => item !== null);
}
