// The one loop that waits for a healed cluster.
//
// A step of the recovery check only looks, and says what is still missing: a leader, a successful
// write, an entry on a replica. This file decides when to look again and when to give up.
import { recoveryStepMs } from '../../core/cluster/world-traits.ts';
import type { Clock } from '../../core/time/clock.ts';
import type { RunContext, Shortfall } from '../run-context.ts';

/** The time that one step has left. */
export class Deadline {
  /** On the world's clock. */
  endNs: number;
  readonly #clock: Clock;
  readonly #timeoutMs: number;

  constructor(clock: Clock, timeoutMs: number) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
    this.endNs = clock.nowNs() + timeoutMs * 1e6;
  }

  get leftNs(): number {
    return this.endNs - this.#clock.nowNs();
  }

  hasPassed(): boolean {
    return this.leftNs <= 0;
  }

  /** Starts the time again, as when the cluster has made progress. */
  renew(timeoutMs = this.#timeoutMs): void {
    this.endNs = this.#clock.nowNs() + timeoutMs * 1e6;
  }

  /** Adds time for which the cluster is not to blame. */
  postpone(durationNs: number): void {
    this.endNs += durationNs;
  }
}

export interface Attempt {
  /** 1 for the first attempt. */
  readonly count: number;
  readonly deadline: Deadline;
  /** Set during a pause of the long wait, where it only dates the end of an outage. */
  readonly isLook?: boolean;
}

/** Something that a healed cluster must achieve. */
export interface Step<Missing> {
  /** Looks once. Resolves with what is still missing, or with null if the step is over. */
  readonly findMissing: (attempt: Attempt) => Promise<Missing | null>;
  /**
   * Returns what counts toward the time of the recovery, or undefined if this attempt does
   * not show an outage. Default: none does.
   */
  readonly toShortfall?: (missing: Missing) => Shortfall | undefined;
  /** What happens between two attempts: a sleep of so many milliseconds, or this work. Default: nothing. */
  readonly pause?: number | ((attempt: Attempt) => Promise<unknown>);
  /** Default: `recoveryStepMs`. */
  readonly timeoutMs?: number;
  /**
   * If set, the step goes on after its deadline for as long as the run's long wait lasts, and gets
   * this much time after each of its pauses.
   */
  readonly retryMs?: number | undefined;
  /** Whether an attempt can cost so little that the step can also look during those pauses. Default: false. */
  readonly isCheap?: boolean;
  /** Ends the wait after the current attempt. */
  readonly signal?: AbortSignal | undefined;
}

/** The time of a look, in which a few operations show whether an outage goes on. */
const lookMs = 250;

export type WaitContext = Pick<RunContext, 'test' | 'recorder' | 'longWait' | 'recoveryTimer'>;

/** Repeats a step until nothing is missing. Resolves with null, or with what was missing at the end. */
export async function waitForStep<Missing>(
  context: WaitContext,
  step: Step<Missing>,
): Promise<Missing | null> {
  const {
    test: { clock },
    recorder,
    longWait,
    recoveryTimer,
  } = context;
  const { pause, timeoutMs = recoveryStepMs, retryMs, signal } = step;
  const deadline = new Deadline(clock, timeoutMs);
  let missingSinceNs: number | undefined;
  const attempt = async (count: number, isLook = false): Promise<Missing | null> => {
    const startNs = recorder.nowNs();
    const missing = await step.findMissing({
      count,
      deadline: isLook ? new Deadline(clock, lookMs) : deadline,
      isLook,
    });
    if (missing === null || signal?.aborted === true) return missing;
    const shortfall = recoveryTimer && step.toShortfall?.(missing);
    if (shortfall === undefined) missingSinceNs = undefined;
    // An attempt may take long, and shows an outage only at some moment within it.
    else recoveryTimer?.add(shortfall, (missingSinceNs ??= recorder.nowNs()), startNs);
    return missing;
  };
  for (let count = 1; ; count++) {
    const missing = await attempt(count);
    if (missing === null || signal?.aborted === true) return missing;
    if (deadline.hasPassed()) {
      const hasRecovered = async (): Promise<boolean> => (await attempt(count, true)) === null;
      const look = step.isCheap === true ? hasRecovered : undefined;
      if (retryMs === undefined || (await longWait?.extend(look)) !== true) return missing;
      deadline.renew(retryMs);
    }
    if (typeof pause === 'number') await clock.sleep(pause);
    else await pause?.({ count, deadline });
  }
}
