import { reasonCounts } from '../../core/history/errors.ts';
import { type OpEvent, isFaultEvent, withoutLateResponse } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import { type Reason, isError, reasonOf } from '../../core/history/reason.ts';
import { getTimedOutMs, isEarlyTimeout } from '../../core/run/latency.ts';
import type {
  LatencyStats,
  OpStats,
  PeriodStats,
  RunStats,
  TimeRange,
} from '../../core/run/run.ts';
import { clipRanges, findOverlap, spanRanges, sumLengthsMs } from '../../core/time/time-ranges.ts';
import { type Latencies, createLatencies } from '../../core/math/latencies.ts';

interface Tally {
  ok: number;
  fail: number;
  info: number;
  readonly reasons: Map<Reason, number>;
  readonly latency: Latencies;
  /** Absent in a closed loop, where it equals the latency. */
  readonly serviceTime: Latencies | undefined;
  readonly timeouts: Timeout[];
  readonly earlyTimeouts: Timeout[];
}

/** The times of an operation that timed out. Without a response, they are the least that it has taken. */
interface Timeout {
  readonly latencyNs: number;
  readonly serviceTimeNs: number;
}

const newTally = (isOpenLoop: boolean): Tally => ({
  ok: 0,
  fail: 0,
  info: 0,
  reasons: new Map(),
  latency: createLatencies(),
  serviceTime: isOpenLoop ? createLatencies() : undefined,
  timeouts: [],
  earlyTimeouts: [],
});

/**
 * Computes counts and latencies of the operations invoked before `untilNs`, the end of the main
 * phase. Latencies count from when each operation was due. In an open loop, their
 * two parts are also reported: the delay behind the schedule, and the service time.
 */
export function computeRunStats(
  history: History,
  untilNs: number,
  unissued = 0,
  timeoutMs = 0,
): RunStats {
  const meter = new Meter(
    [{ fromMs: 0, toMs: untilNs / 1e6 }],
    hasDueTimes(history, untilNs),
    timeoutMs,
  );
  visitMainPhase(history, untilNs, (invoke, complete) => meter.add(invoke, complete));
  return meter.summarize(unissued);
}

/** The last operation before a hold was due at most this much earlier, unless the system was behind. */
const toleranceMs = 200;

/** What a run recorded of its main phase. */
export interface RecordedLoad {
  readonly history: History;
  readonly mainEndNs: number;
  readonly unissued: number;
  readonly holds: readonly TimeRange[];
  /** The clients' timeout. Default: a timeout counts as the time until it was reported. */
  readonly timeoutMs?: number;
  /** When updates became visible, if only that is progress. Default: every response without an error is. */
  readonly progressNs?: readonly number[] | undefined;
}

/**
 * Computes the metrics of consecutive periods. An operation belongs to the period in which it
 * completed, so that the first fault leaves no error in the period before it.
 */
export function measurePeriods(
  load: RecordedLoad,
  periods: readonly (readonly TimeRange[])[],
): PeriodStats[] {
  const { fromMs, toMs } = spanRanges(periods.flat());
  const own = fromMs * 1e6 > load.mainEndNs ? selectResumedLoad(load, toMs) : load;
  const { history, mainEndNs, unissued, holds, progressNs, timeoutMs = 0 } = own;
  const isOpenLoop = hasDueTimes(history, mainEndNs);
  const meters = periods.map((ranges) => new Meter(ranges, isOpenLoop, timeoutMs));
  const parts = meters.flatMap((meter) => meter.ranges.map((range) => ({ ...range, meter })));
  const endMs = mainEndNs / 1e6;
  let servedMs = 0;
  let lastSentMs = 0;
  let lastDueMs = 0;
  // A gap begins only once a request is waiting: a system that is asked nothing owes no response.
  let askedMs = progressNs === undefined ? Infinity : 0;
  const endGap = (atMs: number): void => {
    for (const meter of meters) meter.addGap(Math.max(servedMs, askedMs), atMs);
    servedMs = atMs;
    if (progressNs === undefined) askedMs = Infinity;
  };
  visitMainPhase(history, mainEndNs, (invoke, complete, oldestOpen = invoke) => {
    const atMs = Math.min(endMs, (complete?.timeNs ?? Infinity) / 1e6);
    const isServed = complete !== undefined && !isError(complete);
    const sentMs = invoke.timeNs / 1e6;
    askedMs = Math.min(askedMs, sentMs, oldestOpen.timeNs / 1e6);
    if (isServed && progressNs === undefined) endGap(atMs);
    lastSentMs = Math.max(lastSentMs, sentMs);
    lastDueMs = Math.max(lastDueMs, (invoke.dueNs ?? 0) / 1e6);
    // A later hold distorts a latency, but does not excuse an error.
    if (findOverlap(holds, sentMs, isServed ? atMs : sentMs) !== undefined) return;
    findOverlap(parts, atMs, atMs)?.meter.add(invoke, complete);
  });
  for (const timeNs of progressNs ?? []) endGap(Math.min(endMs, timeNs / 1e6));
  endGap(endMs);
  // Unsent operations are dtest's doing if they all fell due in the hold that ended the run.
  const finalHold = findOverlap(holds, lastSentMs, endMs);
  const isHeld = finalHold !== undefined && finalHold.fromMs <= lastDueMs + toleranceMs;
  const last = isHeld ? undefined : parts.at(-1)?.meter;
  return meters.map((meter) => ({
    ...meter.summarize(meter === last ? unissued : 0),
    ranges: meter.ranges,
    longestGap: meter.longestGap,
  }));
}

/**
 * Returns when dtest stopped asking. The main phase ends later if it must wait for the last requests to
 * time out, and no figure may count that wait.
 */
export function findEndOfRequests(history: History, mainEndNs: number, plannedMs: number): number {
  const hasRunToEnd = mainEndNs >= plannedMs * 1e6;
  let endNs = hasRunToEnd ? plannedMs * 1e6 : 0;
  visitMainPhase(history, mainEndNs, (invoke, complete) => {
    const isCounted = !hasRunToEnd && complete !== undefined && !isError(complete);
    endNs = Math.max(endNs, (isCounted ? complete : invoke).timeNs);
  });
  return endNs > 0 ? Math.min(endNs, mainEndNs) : mainEndNs;
}

/** Visits each operation with the outcome that its client saw, in order of completion. */
function visitMainPhase(
  history: History,
  untilNs: number,
  visit: (invoke: OpEvent, complete?: OpEvent, oldestOpen?: OpEvent) => void,
): void {
  const open = new Map<number, OpEvent>();
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') {
      // In virtual time, the first reads of the recovery check begin at the very end of the main phase.
      if (event.timeNs <= untilNs && event.stage === undefined) open.set(event.process, event);
      continue;
    }
    const invoke = open.get(event.process);
    open.delete(event.process);
    if (invoke !== undefined) visit(invoke, withoutLateResponse(event), open.values().next().value);
  }
  for (const invoke of open.values()) visit(invoke);
}

/** Returns the workload of the recovery check as if it were a main phase. */
function selectResumedLoad(
  { history, timeoutMs = 0 }: RecordedLoad,
  untilMs: number,
): RecordedLoad {
  function* events(): Generator<OpEvent> {
    for (const event of history.events()) {
      if (isFaultEvent(event)) continue;
      if (event.phase !== 'invoke') {
        yield event;
      } else if (event.stage === 'resume' || event.stage === 'restart') {
        const { stage: _, ...invoke } = event;
        yield invoke;
      }
    }
  }
  // Open requests count as ending with their phase. The restart of all nodes interrupts these, so they must fall outside.
  const mainEndNs = (untilMs + 1) * 1e6;
  return { history: { events }, mainEndNs, unissued: 0, holds: [], timeoutMs };
}

/** Accumulates the metrics of one period. */
class Meter {
  readonly ranges: readonly TimeRange[];
  longestGap: PeriodStats['longestGap'] = { fromMs: 0, toMs: 0, durationMs: 0 };
  readonly #all: Tally;
  readonly #byOp = new Map<string, Tally>();
  readonly #delay: Latencies | undefined;
  readonly #timeoutMs: number;

  constructor(ranges: readonly TimeRange[], isOpenLoop: boolean, timeoutMs: number) {
    this.ranges = ranges;
    this.#timeoutMs = timeoutMs;
    this.#all = newTally(isOpenLoop);
    this.#delay = isOpenLoop ? createLatencies() : undefined;
  }

  add(invoke: OpEvent, complete: OpEvent | undefined): void {
    const { op } = complete ?? invoke;
    const own = this.#byOp.get(op) ?? newTally(this.#delay !== undefined);
    this.#byOp.set(op, own);
    this.#delay?.record(invoke.timeNs - (invoke.dueNs ?? invoke.timeNs));
    for (const tally of [this.#all, own]) count(tally, invoke, complete);
    if (complete === undefined || complete.phase === 'ok' || complete.reason !== 'timeout') return;
    const waitedMs = (complete.timeNs - invoke.timeNs) / 1e6;
    const kind = isEarlyTimeout(waitedMs, this.#timeoutMs) ? 'earlyTimeouts' : 'timeouts';
    const serviceTimeNs = Math.round(1e6 * getTimedOutMs(waitedMs, this.#timeoutMs));
    const latencyNs = serviceTimeNs + invoke.timeNs - (invoke.dueNs ?? invoke.timeNs);
    for (const tally of [this.#all, own]) tally[kind].push({ latencyNs, serviceTimeNs });
  }

  addGap(fromMs: number, toMs: number): void {
    const { ranges, longestGap } = this;
    if (toMs - fromMs <= longestGap.durationMs || !findOverlap(ranges, fromMs, toMs)) return;
    const own = clipRanges(ranges, { fromMs, toMs });
    const durationMs = sumLengthsMs(own);
    if (durationMs > longestGap.durationMs) this.longestGap = { ...spanRanges(own), durationMs };
  }

  summarize(unissued: number): RunStats {
    const { ok, fail, info, reasons } = this.#all;
    const durationMs = sumLengthsMs(this.ranges);
    const byOp = [...this.#byOp].sort(byName);
    return {
      durationMs,
      counts: { ok, fail, info },
      reasons: reasonCounts(reasons),
      unissued,
      byOp: Object.fromEntries(byOp.map(([op, tally]) => [op, statsOf(tally)])),
      throughput: durationMs > 0 ? ok / (durationMs / 1000) : 0,
      ...timesOf(this.#all),
      ...(this.#delay && { scheduleDelayMs: this.#delay.stats() }),
    };
  }
}

function hasDueTimes(history: History, untilNs: number): boolean {
  for (const event of history.events()) {
    if (event.timeNs > untilNs) break;
    if (!isFaultEvent(event) && event.dueNs !== undefined) return true;
  }
  return false;
}

function count(tally: Tally, invoke: OpEvent, complete: OpEvent | undefined): void {
  // An operation that never completed is indeterminate, like one that timed out.
  if (complete === undefined || complete.phase === 'invoke') {
    tally.info++;
    return;
  }
  tally[complete.phase]++;
  if (complete.phase === 'ok') {
    tally.latency.record(complete.timeNs - (invoke.dueNs ?? invoke.timeNs));
    tally.serviceTime?.record(complete.timeNs - invoke.timeNs);
    return;
  }
  const reason = reasonOf(complete);
  if (reason !== undefined) tally.reasons.set(reason, (tally.reasons.get(reason) ?? 0) + 1);
}

function statsOf(tally: Tally): OpStats {
  const { ok, fail, info, reasons } = tally;
  return { ok, fail, info, reasons: reasonCounts(reasons), ...timesOf(tally) };
}

type Times = Pick<OpStats, 'latencyMs' | 'serviceTimeMs' | 'withTimeouts'>;

/** Adds the timeouts to the tally's histograms, so it must be called only once. */
function timesOf({ latency, serviceTime, timeouts, earlyTimeouts }: Tally): Times {
  const times = {
    latencyMs: latency.stats(),
    ...(serviceTime && { serviceTimeMs: serviceTime.stats() }),
  };
  if (timeouts.length + earlyTimeouts.length === 0) return times;
  const include = (histogram: Latencies, field: keyof Timeout): LatencyStats => {
    let shortestNs = Infinity;
    for (const timeout of timeouts) {
      histogram.record(timeout[field]);
      shortestNs = Math.min(shortestNs, timeout[field]);
    }
    const withoutEarly = histogram.stats();
    for (const timeout of earlyTimeouts) histogram.record(timeout[field]);
    const stats = takeLarger(withoutEarly, histogram.stats());
    if (timeouts.length === 0) return stats;
    // The histogram has whole microseconds, and a largest value.
    return { ...stats, lowerBoundFrom: Math.min(stats.max, Math.floor(shortestNs / 1000) / 1000) };
  };
  const withTimeouts = {
    latencyMs: include(latency, 'latencyNs'),
    ...(serviceTime && { serviceTimeMs: include(serviceTime, 'serviceTimeNs') }),
  };
  return { ...times, withTimeouts };
}

function takeLarger(one: LatencyStats, other: LatencyStats): LatencyStats {
  return {
    p50: Math.max(one.p50, other.p50),
    p90: Math.max(one.p90, other.p90),
    p99: Math.max(one.p99, other.p99),
    p999: Math.max(one.p999, other.p999),
    max: Math.max(one.max, other.max),
    mean: Math.max(one.mean, other.mean),
  };
}

function byName(a: readonly [string, unknown], b: readonly [string, unknown]): number {
  return a[0] < b[0] ? -1 : 1;
}
