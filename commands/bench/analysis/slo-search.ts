/** Whether each rate that was measured has met the objective. */
export type RateOutcomes = ReadonlyMap<number, boolean>;

export interface RateSearchOptions {
  /** Starting rate in operations per second. */
  readonly firstRate: number;
  /** Lower rates yield too few operations in one round, and are never tried. Default: 1. */
  readonly minRate?: number;
  /**
   * The search stops when the highest passing and lowest failing rates differ by at most this
   * fraction.
   */
  readonly precision: number;
  readonly maxTries: number;
}

/**
 * Chooses the next rate in the search for the highest one that meets an objective, or `null` when the
 * search is finished. It doubles the rate until the objective is missed (or halves it until it is
 * met), then bisects geometrically. Assumes that latency grows with the rate.
 */
export function chooseNextRate(
  outcomes: RateOutcomes,
  { firstRate, minRate = 1, precision, maxTries }: RateSearchOptions,
): number | null {
  if (outcomes.size >= maxTries) return null;
  const met = findBestRate(outcomes);
  const missed = Math.min(...[...outcomes.keys()].filter((rate) => !outcomes.get(rate)));
  if (missed === Infinity) return met === null ? Math.max(minRate, Math.round(firstRate)) : met * 2;
  if (met === null) return missed <= minRate ? null : Math.max(minRate, Math.round(missed / 2));
  if (missed <= met * (1 + precision)) return null;
  const middle = Math.round(Math.sqrt(met * missed));
  return middle <= met || middle >= missed ? null : middle;
}

/** Returns the highest rate that has met the objective, or `null` if none has. */
export function findBestRate(outcomes: RateOutcomes): number | null {
  const met = [...outcomes.keys()].filter((rate) => outcomes.get(rate));
  return met.length === 0 ? null : Math.max(...met);
}
