import type { Digest } from './digest.ts';

/** A line of `results.jsonl`: one seed of one combination. */
export interface ResultLine extends Digest {
  /** Index of the combination in `campaign.json`. */
  readonly combination: number;
  readonly seed: number;
  /** Wall-clock duration. Equivalent campaigns differ only in this and in the order of lines. */
  readonly wallMs: number;
}

/** Creates the line of a run, without what only the current process needs. */
export function createResultLine(
  { combination, seed, wallMs }: Pick<ResultLine, 'combination' | 'seed' | 'wallMs'>,
  { firstRun: _, ...digest }: Digest,
): ResultLine {
  return { combination, seed, ...digest, wallMs: Math.round(wallMs) };
}

/** Counts the faults that had an effect in a run. */
export function countEffectiveFaults({ faults }: Digest): number {
  return Object.values(faults).reduce((sum, { effective }) => sum + effective, 0);
}

export function countOperations({ ok, fail, info }: Digest): number {
  return ok + fail + info;
}
