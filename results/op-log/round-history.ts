import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { FaultEvent, HistoryEvent } from '../../core/history/event.ts';
import { eventsAt } from './events.ts';
import { allRows } from './rows.ts';
import { type JournalHeader, journalFileName } from './codes.ts';
import { decodeJournals, parseJournalHeader } from './decoder.ts';

export const faultsFile = 'faults.json';

/** Returns whether a directory contains the binary operation logs of a benchmark round. */
export function isRoundDirectory(directory: string): boolean {
  return existsSync(join(directory, journalFileName(0)));
}

/**
 * Yields a benchmark round as a history in time order, including faults. Values are the numbers of
 * the writes. Throws if a thread's journal is missing or malformed.
 */
export function* roundHistory(directory: string): Iterable<HistoryEvent> {
  const first = readFileSync(join(directory, journalFileName(0)));
  const { threads }: JournalHeader = parseJournalHeader(first);
  const others = Array.from({ length: threads - 1 }, (_, at) =>
    readFileSync(join(directory, journalFileName(at + 1))),
  );
  const columns = decodeJournals([first, ...others]);
  const faults = readFaults(directory);
  let index = 0;
  for (const event of eventsAt(columns, allRows(columns))) {
    for (let fault = faults[0]; fault !== undefined && fault.timeNs <= event.timeNs;) {
      yield { ...fault, index: index++ };
      faults.shift();
      fault = faults[0];
    }
    yield { ...event, index: index++ };
  }
  for (const fault of faults) yield { ...fault, index: index++ };
}

function readFaults(directory: string): FaultEvent[] {
  const path = join(directory, faultsFile);
  return existsSync(path) ? (JSON.parse(readFileSync(path, 'utf8')) as FaultEvent[]) : [];
}
