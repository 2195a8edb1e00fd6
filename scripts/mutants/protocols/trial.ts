import { Worker } from 'node:worker_threads';
import { threadUrl } from '../../../core/entry-point.ts';
import { messageOf } from '../../../core/message-of.ts';
import type { Mutant } from './draw.ts';

/** The default campaigns of some systems, on a mutant or on the unchanged code. */
export interface Trial {
  readonly systems: readonly string[];
  readonly mutant: Mutant | null;
  readonly firstSeed: number;
  readonly seeds: number;
}

/** What the thread reports before each run, and once at the end. */
export interface TrialProgress {
  /** The next run, or the one that failed. */
  readonly run: string;
  /** The number of seeds that were begun. */
  readonly seeds: number;
  readonly runs: number;
  readonly unknown: number;
  /** A hash of the outcomes and event counts of all runs. */
  readonly fingerprint: string;
  readonly outcome?: 'invalid' | 'crashed' | 'survived';
  readonly reason?: string;
}

export interface TrialResult extends Omit<TrialProgress, 'outcome'> {
  /** `crashed`: an exception or out of memory. `hung`: one run exceeded its CPU limit. */
  readonly outcome: NonNullable<TrialProgress['outcome']> | 'hung';
  readonly cpuSeconds: number;
}

const heapMb = 1024;
const pollMs = 200;

/**
 * Runs a trial in a new thread until the first failure. The limit of each run is in CPU time, so a
 * busy machine does not change the result.
 */
export async function runTrial(trial: Trial, maxRunSeconds: number): Promise<TrialResult> {
  const worker = new Worker(threadUrl('scripts/mutants/protocols/thread.ts'), {
    workerData: trial,
    resourceLimits: { maxOldGenerationSizeMb: heapMb },
  });
  const { promise, resolve } = Promise.withResolvers<TrialResult>();
  let progress: TrialProgress = { run: 'loading', seeds: 0, runs: 0, unknown: 0, fingerprint: '' };
  let cpuSeconds = 0;
  let runStartSeconds = 0;
  worker.on('message', (message: TrialProgress) => {
    progress = message;
    runStartSeconds = cpuSeconds;
    const { outcome } = message;
    if (outcome !== undefined) resolve({ ...message, outcome, cpuSeconds });
  });
  worker.on('error', (error) => {
    resolve({ ...progress, outcome: 'crashed', reason: messageOf(error), cpuSeconds });
  });
  const checkCpu = ({ user, system }: NodeJS.CpuUsage): void => {
    cpuSeconds = (user + system) / 1e6;
    // The limit also applies before the first run, because planning initializes a node.
    if (cpuSeconds - runStartSeconds <= maxRunSeconds) return;
    const reason = `the run did not end within ${maxRunSeconds} s of CPU time`;
    resolve({ ...progress, outcome: 'hung', reason, cpuSeconds });
  };
  // The request is rejected if the thread has not started yet or has just ended.
  const timer = setInterval(() => void worker.cpuUsage().then(checkCpu, () => undefined), pollMs);
  try {
    return await promise;
  } finally {
    clearInterval(timer);
    await worker.terminate();
  }
}
