import { BadInput } from '../../bad-input.ts';
import { type LooseEvent, type LooseItem, isNemesisLine } from '../loose-event.ts';
import { sortByTime } from './by-time.ts';
import { OutOfOrder, createOrderWatch } from './order-watch.ts';

/**
 * The sorted events, the sort key, and a note for the user. `file` means that the order is
 * unchanged.
 */
export interface ArrangeResult {
  readonly by: 'file' | 'index' | 'time';
  readonly items: readonly LooseItem[];
  readonly note: string | null;
}

/**
 * A jump back in time by more than this fraction of the elapsed time marks the boundary between
 * concatenated logs.
 */
const minBoundaryFraction = 0.5;

/**
 * Sorts the events of a whole file: by index if each has a unique one, otherwise by time if the
 * file concatenates the logs of several clients. Throws `BadInput` if concatenated logs reuse
 * process numbers or indexes.
 */
export function arrange(items: readonly LooseItem[]): ArrangeResult {
  const events = items.filter((item) => !isNemesisLine(item));
  if (haveUniqueIndexes(events)) {
    const numbered = items.toSorted((one, other) => (one.index ?? 0) - (other.index ?? 0));
    return {
      by: 'index',
      items: numbered,
      note: 'the events were sorted by index',
    };
  }
  if (events.some(({ timeNs }) => timeNs === undefined)) assertSingleHistory(events);
  assertUniqueProcesses(events);
  if (!areLogsConcatenated(events)) return { by: 'file', items, note: describeTimeJumps(events) };
  const note =
    'the events were sorted by time, because the file concatenates the logs of several clients';
  return { by: 'time', items: sortByTime(items), note };
}

function haveUniqueIndexes(events: readonly LooseEvent[]): boolean {
  const numbers = new Set<number>();
  for (const { index } of events) {
    if (index === undefined || numbers.has(index)) return false;
    numbers.add(index);
  }
  return true;
}

/** Rejects two concatenated histories without times, which show as indexes that restart. */
function assertSingleHistory(events: readonly LooseEvent[]): void {
  const first = events[0]?.index;
  // A completion may have the index of its invocation.
  const restart = events.findIndex(
    ({ index, phase }, at) => at > 0 && index === first && phase === 'invoke',
  );
  if (first === undefined || restart < 0) return;
  const isRising = (part: readonly LooseEvent[]): boolean =>
    part.every(({ index }, at) => at === 0 || (index ?? -1) > (part[at - 1]?.index ?? -1));
  const second = events[restart];
  if (second === undefined || !isRising(events.slice(0, restart)) || restart < 2) return;
  throw new BadInput(
    second.where,
    `one history, but the indexes restart here at ${first}; put each history in a separate file`,
    `index ${first}`,
  );
}

/**
 * Rejects a process whose time jumps far back, which happens when two logs use the same process
 * number.
 */
function assertUniqueProcesses(events: readonly LooseEvent[]): void {
  const last = new Map<number, number>();
  let [firstNs, latestNs] = [Infinity, -Infinity];
  for (const event of events) {
    const { process, timeNs } = event;
    if (timeNs === undefined) continue;
    const backNs = (last.get(process) ?? -Infinity) - timeNs;
    if (backNs > 0 && latestNs - timeNs > minBoundaryFraction * (latestNs - firstNs)) {
      throw new BadInput(
        event.where,
        `process ${process} to continue after its previous event, not ${seconds(backNs)} before it: if this file ` +
          'concatenates several logs, give each client a unique process; otherwise add --sort no',
        'an earlier time',
      );
    }
    last.set(process, timeNs);
    firstNs = Math.min(firstNs, timeNs);
    latestNs = Math.max(latestNs, timeNs);
  }
}

/**
 * Whether the times contradict the order of the file, although each client's own events are in
 * order.
 */
function areLogsConcatenated(events: readonly LooseEvent[]): boolean {
  const watch = createOrderWatch();
  try {
    for (const event of events) watch.take({ ...event, index: undefined });
  } catch (error) {
    if (error instanceof OutOfOrder) return false;
    throw error;
  }
  try {
    watch.end();
    return false;
  } catch (error) {
    if (error instanceof OutOfOrder) return true;
    throw error;
  }
}

/**
 * Smaller jumps back in time are normal, because a client may write an event some time after it
 * happened.
 */
const minReportedJumpNs = 1e7;

function describeTimeJumps(events: readonly LooseEvent[]): string | null {
  let [latestNs, maxJumpNs] = [-Infinity, 0];
  for (const { timeNs } of events) {
    if (timeNs === undefined) continue;
    maxJumpNs = Math.max(maxJumpNs, latestNs - timeNs);
    latestNs = Math.max(latestNs, timeNs);
  }
  if (maxJumpNs < minReportedJumpNs) return null;
  return `times go back by up to ${seconds(maxJumpNs)}; the events keep the order of the file (--sort time changes that)`;
}

const seconds = (ns: number): string => `${(ns / 1e9).toPrecision(2)} s`;
