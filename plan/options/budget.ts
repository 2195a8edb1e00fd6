import { parseDuration } from './durations.ts';
import { UsageError } from '../../core/failure.ts';

/**
 * The limit of a search that repeats a failure. A number of runs gives a reproducible result; a time
 * limit does not.
 */
export interface Budget {
  /** Whether this share of it has no room for another run. Default: all of it. */
  isSpent(share?: number): boolean;
  /** Whether one more run would stay within this share of it. */
  hasRoom(share: number): boolean;
  /** Counts a run. */
  spend(): void;
  readonly runs: () => number;
}

/**
 * Parses `--budget`: `1000` is a number of runs and `60s` a time limit. Aborting the signal
 * exhausts the budget.
 */
export function createBudget(text = '1000', signal?: AbortSignal): Budget {
  let runs = 0;
  const limit = parseLimit(text);
  const startMs = performance.now();
  // A run on a real cluster is a large part of a time limit, so the next one must fit too.
  const projectMs = (): number => (performance.now() - startMs) * (runs === 0 ? 1 : 1 + 1 / runs);
  const measureUse = (): number =>
    'runs' in limit ? runs / limit.runs : projectMs() / limit.timeMs;
  const isSpent = (share = 1): boolean => signal?.aborted === true || measureUse() >= share;
  return {
    isSpent,
    hasRoom: (share) => !isSpent(share) && (!('runs' in limit) || runs + 1 <= share * limit.runs),
    spend() {
      runs++;
    },
    runs: () => runs,
  };
}

function parseLimit(text: string): { readonly runs: number } | { readonly timeMs: number } {
  if (/^[1-9]\d{0,8}$/.test(text.trim())) return { runs: Number(text) };
  try {
    return { timeMs: parseDuration(text, '--budget') };
  } catch {
    throw new UsageError(
      `expected --budget to be a number of runs such as 1000, or a time such as 60s, got "${text}"`,
    );
  }
}
