// Finds the last act of a fault that a failure needs.
//
// Removing an early fault changes everything after it, so delta debugging learns little from one seed.
// Removing only the later acts does not: the run is the same up to there, and its final checks can still
// find whatever damage has been done. Fewer acts do not always fail less, so there may be several acts
// with which a run fails and without which it does not. Each is a true result, and the search finds one.

/** The numbers of acts between which the search has yet to decide. */
export interface Bounds {
  /** The run does not fail with this many. Absent until such a run is known. */
  readonly passing?: number | undefined;
  /** The run fails with this many. */
  readonly failing: number;
}

/**
 * Returns with how many acts to run next, or undefined if the search is over. `likely` is the number of
 * acts before the violation. Later ones can only have made it visible, so they are tried last.
 */
export function chooseLimit({ passing, failing }: Bounds, likely: number): number | undefined {
  if (failing === (passing ?? -1) + 1) return undefined;
  if (passing === undefined) return 0;
  const end = passing < likely && likely < failing ? likely + 1 : failing;
  return Math.floor((passing + end) / 2);
}
