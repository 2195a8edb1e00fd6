import { UsageError } from '../../core/failure.ts';
import { type SeedRange, countSeeds } from './seeds.ts';

/** Identifies a run within a campaign. */
export interface RunId {
  readonly combination: number;
  readonly seed: number;
}

/** Numbers the runs of a campaign, ordered by seed and then by combination. */
export interface RunOrder {
  readonly count: number;
  /** Returns the position of a run. Throws if it is not part of the campaign. */
  readonly positionOf: (run: RunId) => number;
}

/** Creates the numbering of a campaign's runs: by seed, then by combination. */
export function createRunOrder(seeds: readonly SeedRange[], combinations: number): RunOrder {
  let before = 0;
  const ranges = seeds.map((range) => {
    const start = before;
    before += countSeeds([range]);
    return { ...range, start };
  });
  return {
    count: before * combinations,
    positionOf({ combination, seed }) {
      const range = ranges.find(({ first, last }) => first <= seed && seed <= last);
      if (range !== undefined && combination < combinations)
        return (range.start + seed - range.first) * combinations + combination;
      throw new UsageError(
        `found a result for seed ${seed} and combination ${combination}, which is not part of the campaign; was its directory modified?`,
      );
    },
  };
}
