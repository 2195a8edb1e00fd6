import { models } from '../checkers/models/index.ts';
import type { Checker } from '../core/checker.ts';
import type { HistoryEvent } from '../core/event.ts';
import { historyOf } from '../core/history.ts';
import type { Recorder } from './recorder.ts';
import type { Test } from './test.ts';

// These checks run between operations, so a hard history must not delay the load for long. The
// final check has a separate budget.
const maxStreamSteps = 2_000_000;
/** A longer search yields to the event loop, which virtual time does not allow. */
export const maxStepsPerCheck = 40_000;
const minIntervalMs = 500;
/** The share of the run's time that periodic checks should take. */
const checkingShare = 0.03;

/**
 * Returns a function that checks events as they are recorded, and returns true once the history can
 * no longer become valid. It never does if the checker has no stream.
 */
export function startLiveCheck(checker: Checker): (event: HistoryEvent) => boolean {
  const stream = checker.stream?.({ maxSteps: maxStreamSteps });
  let isViolated = false;
  return (event) => (isViolated ||= stream !== undefined && stream.next(event) !== null);
}

/**
 * Checks the history so far at intervals until `signal` aborts, if the plan may stop early. Resolves
 * with true at a violation that nothing later can excuse. Open operations count as indeterminate.
 */
export async function watchForViolation(
  { plan, workload, clock }: Test,
  recorder: Recorder,
  signal: AbortSignal,
): Promise<boolean> {
  if (plan.stopsEarly !== true && plan.failFast !== true) return false;
  const checker = workload.checker(plan);
  if (!checker.isIrrevocable || (plan.failFast === true && checker.stream)) return false;
  // A user's model may lack a rule for indeterminate operations. A stream waits for their results.
  const model = workload.checkerSpec?.model;
  const needsStream = model !== undefined && !(model in models);
  for (let intervalMs = 0; ;) {
    await clock.sleep(Math.max(minIntervalMs, intervalMs), signal);
    if (signal.aborted) return false;
    const startMs = recorder.nowNs() / 1e6;
    const events = recorder.since(0);
    const context = { maxSteps: maxStepsPerCheck, isPrefix: true };
    const verdict = await checker.check(historyOf(events), context);
    const isViolated = verdict.valid === 'invalid' && checker.isIrrevocable(verdict);
    if (isViolated && (!needsStream || events.some(startLiveCheck(checker)))) return true;
    // The cost is zero in virtual time, and inflated on a busy machine.
    const costMs = recorder.nowNs() / 1e6 - startMs;
    intervalMs = Math.min(Math.max(startMs / 10, costMs / checkingShare), startMs);
  }
}
