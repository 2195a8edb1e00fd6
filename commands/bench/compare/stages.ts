/** The probability of a false alarm in a whole comparison. */
export const falseAlarmRate = 0.05;

/**
 * The points at which a benchmark without a fixed number of rounds may stop. Each is a chance for a
 * false alarm, so they divide `falseAlarmRate` between them (Jennison and Turnbull 1989).
 */
export const stages = [
  { rounds: 5, alpha: 0.03 },
  { rounds: 10, alpha: 0.01 },
  { rounds: 20, alpha: 0.01 },
] as const;

export const maxStagedRounds = stages[2].rounds;

/** Returns the significance level for a benchmark that ran in stages and has this many rounds. */
export function findStageAlpha(rounds: number): number {
  return (stages.find((stage) => rounds <= stage.rounds) ?? stages[2]).alpha;
}
