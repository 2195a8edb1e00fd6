interface SeedSearch {
  /** A seed that is likely to work, which keeps the search short. Default: 1. */
  readonly from?: number;
  /** Default: 30. */
  readonly maxSeeds?: number;
}

/**
 * Runs successive seeds, and resolves with the first result that is wanted. The run of a seed changes
 * with the code, so a test that needs a certain failure searches for it.
 */
export async function findSeed<Result>(
  run: (seed: number) => Promise<Result>,
  isWanted: (result: Result) => boolean,
  { from = 1, maxSeeds = 30 }: SeedSearch = {},
): Promise<Result> {
  for (let seed = from; seed < from + maxSeeds; seed++) {
    const result = await run(seed);
    if (isWanted(result)) return result;
  }
  throw new Error(
    `expected one of ${maxSeeds} seeds from ${from} on to satisfy ${String(isWanted)}, but none does`,
  );
}
