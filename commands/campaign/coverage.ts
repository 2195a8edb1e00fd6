import { formatCoveragePoint } from '../../core/protocol/coverage-point.ts';
import type { CoverageSummary } from '../../core/run/campaign-summary.ts';
import type { Planner } from './combinations.ts';
import type { Tally } from './tally.ts';

/**
 * Lists the coverage points of each instrumented system with the number of runs that reached them,
 * rarest first.
 */
export function listCoveragePoints(
  planners: readonly Planner[],
  tally: Tally,
): readonly CoverageSummary[] {
  const combinations = planners.map(({ parts: { system } }, index) => ({
    system,
    reached: tally.combination(index),
  }));
  const instrumented = combinations.filter(({ reached }) => reached.surveyed > 0);
  const systems = Map.groupBy(instrumented, ({ system }) => system.name);
  return [...systems].flatMap(([system, own]) => {
    const of = own.reduce((sum, { reached }) => sum + reached.surveyed, 0);
    const titles = new Set(
      own.flatMap((each) =>
        (each.system.simulation?.coveragePoints ?? []).map(formatCoveragePoint),
      ),
    );
    const countRuns = (title: string): number =>
      own.reduce((sum, { reached }) => sum + (reached.coveragePoints.get(title) ?? 0), 0);
    return [...titles]
      .map((landmark) => ({ system, landmark, runs: countRuns(landmark), of }))
      .sort((one, other) => one.runs - other.runs);
  });
}
