import type { Model } from '../models/model.ts';
import type { Algorithm } from './algorithm.ts';
import { type DeciderPool, type Job, createLocalDecider } from './decider-pool.ts';
import type { Decision } from './decider.ts';
import type { Partition } from './partition.ts';
import { createDeciderThreads } from './workers.ts';

export interface DecideOptions {
  readonly algorithm: Algorithm;
  /** Step budget for all partitions together. */
  readonly maxSteps: number;
  /** Memory limit per partition. */
  readonly maxMemoryMb: number;
  readonly threads: number;
  readonly signal: AbortSignal;
  readonly onProgress?: (share: number) => void;
}

export interface Decisions {
  /** One per partition, in order. Null if the check was aborted before it reached the partition. */
  readonly decisions: readonly (Decision | null)[];
  /** Whether the signal aborted before all partitions were decided. */
  readonly stopped: boolean;
}

/**
 * Steps that each partition gets on this thread before any partition gets more. The first round is
 * short because one violation ends the check. The second suffices for most partitions and is
 * cheaper than sending them to worker threads.
 */
const firstRoundSteps = 2_000;
const secondRoundSteps = 100_000;

function nextRoundSteps(tried: number): number {
  if (tried === 0) return firstRoundSteps;
  return tried < secondRoundSteps ? secondRoundSteps : Infinity;
}

/**
 * Decides whether each independent sub-history (usually one per key) is linearizable, in rounds
 * whose results do not depend on the number of threads. Model-specific algorithms that need no
 * search run first, then a short search on this thread; the rest split the remaining steps equally
 * and restart, on worker threads if available, for as long as each gets at least twice its previous
 * budget, so that restarts cost at most half of all steps.
 */
export async function decidePartitions(
  model: Model,
  parts: readonly Partition[],
  options: DecideOptions,
): Promise<Decisions> {
  const { algorithm, signal, threads, maxMemoryMb } = options;
  const decisions: (Decision | null)[] = parts.map(() => null);
  /**
   * One violation makes the whole history invalid, so long searches of other partitions are
   * skipped.
   */
  const hasViolation = (): boolean => decisions.some((each) => each?.valid === 'invalid');
  /** The partitions that more steps may decide. */
  const open = (): number[] =>
    findUndecided(decisions).filter((at) => decisions[at]?.isFull !== true);
  let stepsLeft = options.maxSteps;
  let done = 0;
  let pool: DeciderPool = createLocalDecider(model);
  try {
    if (algorithm === 'auto') {
      const share = Math.min(Math.floor(stepsLeft / parts.length), firstRoundSteps);
      await pool.decide([...parts.keys()].map(jobFor('monitor', share)), report, signal);
    }
    let tried = 0;
    for (let left = open(); left.length > 0 && !signal.aborted && !hasViolation(); left = open()) {
      const equal = Math.floor(stepsLeft / left.length);
      const share = parts.length === 1 ? equal : Math.min(equal, nextRoundSteps(tried));
      if (share < 2 * tried || share === 0) break;
      const many =
        tried < secondRoundSteps ? null : createThreadsIfUseful(model, left.length, threads);
      if (many !== null) {
        await pool.close();
        pool = many;
      }
      await pool.decide(left.map(jobFor(algorithm, share)), report, signal);
      tried = share;
    }
  } finally {
    await pool.close();
  }
  return { decisions, stopped: signal.aborted && findUndecided(decisions).length > 0 };

  function jobFor(wanted: Job['algorithm'], maxSteps: number): (at: number) => Job {
    return (at) => {
      const { operations } = parts[at] as Partition;
      // A partition without a decision has no monitor, so only versions could replace the search.
      const isLeft = wanted === 'auto' && decisions[at] === null && model.versioning === undefined;
      return { at, operations, algorithm: isLeft ? 'search' : wanted, maxSteps, maxMemoryMb };
    };
  }

  function report({ at }: Job, decision: Decision): void {
    decisions[at] = decision;
    stepsLeft -= decision.steps;
    if (decision.valid !== 'unknown') options.onProgress?.(++done / parts.length);
  }
}

/** Returns the indexes of the partitions without a verdict. */
export function findUndecided(decisions: Decisions['decisions']): number[] {
  return [...decisions.keys()].filter((at) => (decisions[at]?.valid ?? 'unknown') === 'unknown');
}

/**
 * Creates a thread pool, or returns null if there is only one partition or thread, or if workers
 * cannot recreate the model.
 */
function createThreadsIfUseful(model: Model, parts: number, threads: number): DeciderPool | null {
  const useful = Math.min(Math.floor(threads), parts);
  if (useful < 2 || model.origin === undefined) return null;
  return createDeciderThreads(model.origin, useful);
}
