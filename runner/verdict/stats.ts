import { reasonCounts } from '../../core/errors.ts';
import { type OpEvent, isFaultEvent, withoutLateResponse } from '../../core/event.ts';
import type { History } from '../../core/history.ts';
import { type Reason, reasonOf } from '../../core/reason.ts';
import type { OpStats, RunStats } from '../../core/run.ts';
import { type Latencies, createLatencies } from '../../core/latencies.ts';

interface Tally {
  ok: number;
  fail: number;
  info: number;
  readonly reasons: Map<Reason, number>;
  readonly latency: Latencies;
  /** Absent in a closed loop, where it equals the latency. */
  readonly serviceTime: Latencies | undefined;
}

const newTally = (isOpenLoop: boolean): Tally => ({
  ok: 0,
  fail: 0,
  info: 0,
  reasons: new Map(),
  latency: createLatencies(),
  serviceTime: isOpenLoop ? createLatencies() : undefined,
});

/**
 * Computes counts and latencies of the operations invoked before `untilNs`, the end of the main
 * phase. Latencies are those of successful operations, from when each was due. In an open loop, their
 * two parts are also reported: the delay behind the schedule, and the service time.
 */
export function computeRunStats(history: History, untilNs: number, unissued = 0): RunStats {
  const isOpenLoop = hasDueTimes(history, untilNs);
  const all = newTally(isOpenLoop);
  const delay = isOpenLoop ? createLatencies() : undefined;
  const byOp = new Map<string, Tally>();
  const open = new Map<number, OpEvent>();
  for (const event of history.events()) {
    if (isFaultEvent(event)) continue;
    if (event.phase === 'invoke') {
      if (event.timeNs > untilNs || event.stage === 'baseline') continue;
      open.set(event.process, event);
      delay?.record(event.timeNs - (event.dueNs ?? event.timeNs));
      continue;
    }
    const invoke = open.get(event.process);
    if (invoke === undefined) continue;
    open.delete(event.process);
    const own = byOp.get(event.op) ?? newTally(isOpenLoop);
    byOp.set(event.op, own);
    for (const tally of [all, own]) count(tally, invoke, withoutLateResponse(event));
  }
  // An operation that never completed is indeterminate, like one that timed out.
  for (const { op } of open.values()) {
    all.info++;
    const own = byOp.get(op) ?? newTally(isOpenLoop);
    own.info++;
    byOp.set(op, own);
  }
  return {
    durationMs: untilNs / 1e6,
    counts: { ok: all.ok, fail: all.fail, info: all.info },
    reasons: reasonCounts(all.reasons),
    unissued,
    byOp: Object.fromEntries([...byOp].sort(byName).map(([op, tally]) => [op, statsOf(tally)])),
    throughput: untilNs > 0 ? all.ok / (untilNs / 1e9) : 0,
    ...timesOf(all),
    ...(delay && { scheduleDelayMs: delay.stats() }),
  };
}

function hasDueTimes(history: History, untilNs: number): boolean {
  for (const event of history.events()) {
    if (event.timeNs > untilNs) break;
    if (!isFaultEvent(event) && event.dueNs !== undefined) return true;
  }
  return false;
}

function count(tally: Tally, invoke: OpEvent, complete: OpEvent): void {
  if (complete.phase === 'invoke') return;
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

function timesOf({ latency, serviceTime }: Tally): Pick<OpStats, 'latencyMs' | 'serviceTimeMs'> {
  return { latencyMs: latency.stats(), ...(serviceTime && { serviceTimeMs: serviceTime.stats() }) };
}

function byName(a: readonly [string, unknown], b: readonly [string, unknown]): number {
  return a[0] < b[0] ? -1 : 1;
}
