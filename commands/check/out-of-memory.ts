import { getHeapStatistics } from 'node:v8';
import { type HistoryEvent, type Key, isFaultEvent } from '../../core/history/event.ts';
import { count } from '../../reports/format.ts';
import {
  type CheckSettings,
  type CheckedFile,
  type CheckCallbacks,
  checkSource,
  openSourceHistory,
  isStreamed,
  resolveCheckerRequest,
} from './check-source.ts';
import { chooseChecker } from '../../histories/check/choose-checker.ts';
import { takeFirst, visitEvents } from '../../histories/check/event-visit.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';
import { ensureOrdered } from '../../histories/check/in-order.ts';
import { describeSource, unknown } from '../../histories/check/check-request.ts';

/** The number of events from which the checker is inferred. */
const sampleEvents = 10_000;

/**
 * Handles a history that did not fit into memory: checks it as a stream if the checker can, and otherwise
 * reports its size. A file that must be sorted can run out of memory here too.
 */
export async function retryWithLessMemory(
  source: PlainSource,
  settings: CheckSettings,
  callbacks: CheckCallbacks,
): Promise<CheckedFile> {
  const selection = await resolveCheckerRequest(source, settings);
  const history = ensureOrdered(await openSourceHistory(source, settings, selection));
  const sample = takeFirst(history.events(), sampleEvents);
  const { checker, names, model, guessed, notes } = chooseChecker(
    selection,
    sample,
    describeSource(history),
  );
  if (checker.stream !== undefined && !isStreamed(source, settings)) {
    const options = { ...settings.options, stream: true };
    return checkSource(source, { ...settings, options }, callbacks);
  }
  const { operations, description } = await measureHistory(history.events(), callbacks.signal);
  return {
    file: source.name,
    format: history.format,
    checkers: names,
    model,
    guessed,
    operations,
    tookMs: 0,
    verdict: unknown(describeOutOfMemory(description)),
    notes,
    stoppedBy: 'memory',
  };
}

/**
 * Formats the message for a check that ran out of memory on `what`, with the heap limit and how to
 * raise it.
 */
export function describeOutOfMemory(what: string): string {
  const megabytes = count(Math.round(getHeapStatistics().heap_size_limit / 1e6));
  return (
    `stopped because the ${megabytes} MB of memory that Node.js may use were not enough for ${what} ` +
    '(NODE_OPTIONS=--max-old-space-size=MB raises the limit)'
  );
}

/** Whether V8 refused to allocate a single large string, array, buffer or map. */
export function isAllocationFailure(error: unknown): boolean {
  const messages = /^Invalid (?:string|array) length|allocation failed|maximum size exceeded/;
  return error instanceof RangeError && messages.test(error.message);
}

interface HistorySize {
  readonly operations: number;
  /** `200,000 operations, 150,000 of them on key 7` */
  readonly description: string;
}

async function measureHistory(
  events: Iterable<HistoryEvent>,
  signal: AbortSignal,
): Promise<HistorySize> {
  const sizes = new Map<Key, number>();
  const { operations, stopped } = await visitEvents(events, { signal }, (event) => {
    if (isFaultEvent(event) || event.phase !== 'invoke' || event.key === undefined) return true;
    sizes.set(event.key, (sizes.get(event.key) ?? 0) + 1);
    return true;
  });
  if (stopped !== null) return { operations, description: 'this history' };
  let largest: { readonly key: Key; readonly size: number } | null = null;
  for (const [key, size] of sizes) if (size > (largest?.size ?? 0)) largest = { key, size };
  const total = `${count(operations)} operations`;
  if (largest === null) return { operations, description: total };
  const share = largest.size === operations ? '' : `, ${count(largest.size)} of them`;
  return { operations, description: `${total}${share} on key ${largest.key}` };
}
