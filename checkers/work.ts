import type { CheckContext } from '../core/verdict/checker.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { pause } from './linearizability/pause.ts';

/** The cost of a computation between two `yield`s. */
export interface WorkCost {
  /** Units of work. A million take about ten milliseconds. */
  readonly steps: number;
  /** The approximate additional memory retained. */
  readonly bytes?: number;
}

/** A computation that can be canceled at each `yield`. */
export type Work<Result> = Generator<WorkCost, Result, undefined>;

/** Runs the computation to completion synchronously. */
export function runToCompletion<Result>(work: Work<Result>): Result {
  for (let next = work.next(); ; next = work.next()) {
    if (next.done === true) return next.value;
  }
}

/** Steps between two checks of the time limit and the signal. */
const stepsPerSlice = 500_000;

/**
 * Runs a check within its context's time and memory limits. If a limit is reached, the verdict is
 * `unknown` and names it. Without limits, the check runs synchronously.
 */
export function runWithinLimits(
  checker: string,
  context: CheckContext,
  work: Work<Verdict>,
): Promise<Verdict> | Verdict {
  const { signal, timeoutMs, maxMemoryMb } = context;
  const isLimited = (signal ?? timeoutMs ?? maxMemoryMb) !== undefined;
  return isLimited ? runInSlices(checker, context, work) : runToCompletion(work);
}

async function runInSlices(
  checker: string,
  context: CheckContext,
  work: Work<Verdict>,
): Promise<Verdict> {
  const { maxMemoryMb = Infinity } = context;
  const signal = createCheckSignal(context);
  const unknown = (summary: string): Verdict => ({ checker, valid: 'unknown', summary });
  let steps = 0;
  let bytesHeld = 0;
  for (let next = work.next(); ; next = work.next()) {
    if (next.done === true) return next.value;
    steps += next.value.steps;
    bytesHeld += next.value.bytes ?? 0;
    if (bytesHeld > maxMemoryMb * 1e6)
      return unknown(`${maxMemoryMb} MB of memory were not enough`);
    if (steps < stepsPerSlice) continue;
    steps = 0;
    await pause();
    if (signal.aborted) return unknown(describeAbort(context));
  }
}

/** Creates a signal that aborts when the caller cancels the check or the time limit expires. */
export function createCheckSignal({ signal, timeoutMs }: CheckContext): AbortSignal {
  if (signal !== undefined && timeoutMs === undefined) return signal;
  const signals = signal === undefined ? [] : [signal];
  if (timeoutMs !== undefined) signals.push(AbortSignal.timeout(timeoutMs));
  return AbortSignal.any(signals);
}

/** Describes why a check was aborted by the signal of `createCheckSignal`. */
export function describeAbort({ signal, timeoutMs }: CheckContext): string {
  const isTimeLimit = timeoutMs !== undefined && signal !== undefined && isTimeout(signal);
  if (signal?.aborted === true && !isTimeLimit) return 'the check was canceled';
  return `the time limit of ${timeoutMs ?? 0} ms ran out, so a longer check may reach a verdict`;
}

/** Whether `signal` aborted because a time limit ran out. */
export function isTimeout({ reason }: AbortSignal): boolean {
  return reason instanceof DOMException && reason.name === 'TimeoutError';
}
