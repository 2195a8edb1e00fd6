import type { Model } from '../models/model.ts';
import { type Algorithm, createDecider } from './algorithm.ts';
import { type Decider, type Decision, toDecision } from './decider.ts';
import { createMonitor } from './monitors/index.ts';
import type { Operations } from './operations.ts';
import { pause } from './pause.ts';

/** One partition to decide. */
export interface Job {
  /** The partition's index. */
  readonly at: number;
  readonly operations: Operations;
  /** `monitor` runs only the object's specialized algorithm, if it has one. */
  readonly algorithm: Algorithm | 'monitor';
  readonly maxSteps: number;
  readonly maxMemoryMb: number;
}

/** Runs jobs on this thread or on worker threads, with identical results. */
export interface DeciderPool {
  /**
   * Reports each decision as soon as it is known, in any order. It reports nothing for a job
   * without a monitor, and returns early if the signal aborts.
   */
  decide(
    jobs: readonly Job[],
    report: (job: Job, decision: Decision) => void,
    signal: AbortSignal,
  ): Promise<void>;
  close(): Promise<void>;
}

/** Steps between two yields to the event loop: a few milliseconds of work. */
const stepsPerSlice = 50_000;

/** Number of searches kept in memory for the next round. The others restart. */
const maxInFlight = 16;

/**
 * Creates a pool that runs linearizability checks on this thread and yields regularly to timers and
 * signals. A job that is resubmitted with more steps resumes, but its steps are counted as if it
 * had restarted.
 */
export function createLocalDecider(model: Model): DeciderPool {
  const inFlight = new Map<number, Decider>();
  const settle = (job: Job, decider: Decider, result: 'valid' | 'invalid' | null): Decision => {
    if (result !== null) inFlight.delete(job.at);
    else if (inFlight.size < maxInFlight) inFlight.set(job.at, decider);
    return toDecision(decider, result);
  };
  return {
    async decide(jobs, report, signal) {
      let untilPause = stepsPerSlice;
      for (const job of jobs) {
        const decider = inFlight.get(job.at) ?? createJobDecider(model, job);
        if (decider === null) continue;
        for (;;) {
          const before = decider.steps();
          const result = decider.run(Math.min(job.maxSteps, before + untilPause));
          untilPause -= decider.steps() - before;
          if (result !== null || decider.steps() >= job.maxSteps || decider.isFull?.() === true) {
            report(job, settle(job, decider, result));
            break;
          }
          if (untilPause <= 0) {
            await pause();
            untilPause = stepsPerSlice;
          }
          if (signal.aborted) {
            report(job, toDecision(decider, null));
            return;
          }
        }
      }
    },
    close: () => {
      inFlight.clear();
      return Promise.resolve();
    },
  };
}

/**
 * Creates the resumable linearizability check that a job requests. Returns null if the job asks for
 * a `monitor` (a fast model-specific algorithm) and none applies.
 */
export function createJobDecider(
  model: Model,
  { operations, algorithm, maxMemoryMb }: Job,
): Decider | null {
  return algorithm === 'monitor'
    ? createMonitor(model, operations)
    : createDecider(model, operations, algorithm, maxMemoryMb);
}
