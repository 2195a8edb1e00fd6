import type { BenchWindow } from '../../../core/run/bench.ts';

/** Windows per batch (MSER-5). */
const batch = 5;
/** Bounds of the warm-up, as fractions of a round. */
export const minWarmUpFraction = 0.2;
export const maxWarmUpFraction = 0.5;

export const warmUpRule =
  `the first ${minWarmUpFraction * 100} % of each round are left out, and more where MSER-5 finds that throughput ` +
  `had not settled by then, up to ${maxWarmUpFraction * 100} %`;

/** Returns the round length that leaves `measuredMs` after the minimum warm-up. */
export function computeRoundMs(measuredMs: number): number {
  return Math.ceil(measuredMs / (1 - minWarmUpFraction));
}

/**
 * Returns the length of the warm-up. MSER-5 (White, Cobb and Spratt, "A comparison of five
 * steady-state truncation heuristics for simulation", 2000) batches throughput by five windows and
 * truncates where the standard error of the remaining mean is smallest. Only windows before
 * `untilMs` (the fault injection, or the end of the round) are used.
 */
export function detectWarmUpMs(
  windows: readonly BenchWindow[],
  { windowMs, untilMs }: { readonly windowMs: number; readonly untilMs: number },
): number {
  const steady = windows.filter(({ atMs }) => atMs + windowMs <= untilMs);
  const roundMs = windows.length * windowMs;
  const minMs = Math.ceil((roundMs * minWarmUpFraction) / windowMs) * windowMs;
  const maxMs = Math.floor((untilMs * maxWarmUpFraction) / windowMs) * windowMs;
  const cut = findTruncationPoint(batchMeans(steady.map(({ ok }) => ok)));
  return Math.min(Math.max(minMs, cut * batch * windowMs), Math.max(minMs, maxMs));
}

function batchMeans(values: readonly number[]): number[] {
  const batches = Math.floor(values.length / batch);
  return Array.from(
    { length: batches },
    (_, at) =>
      values.slice(at * batch, (at + 1) * batch).reduce((sum, each) => sum + each, 0) / batch,
  );
}

/**
 * Returns how many initial values to discard. The statistic is the sum of squared deviations of the
 * remaining values, divided by the square of their count. Cuts past the middle are ignored because
 * too few values remain.
 */
export function findTruncationPoint(values: readonly number[]): number {
  let best = { cut: 0, error: Infinity };
  for (let cut = 0; cut <= values.length / 2; cut++) {
    const left = values.slice(cut);
    if (left.length === 0) break;
    const mean = left.reduce((sum, each) => sum + each, 0) / left.length;
    const squares = left.reduce((sum, each) => sum + (each - mean) ** 2, 0);
    const error = squares / left.length ** 2;
    if (error < best.error) best = { cut, error };
  }
  return best.cut;
}
