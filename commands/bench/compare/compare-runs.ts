import type { PlannedFault, Run, RunStats } from '../../../core/run/run.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import type { Basis } from './compare-sides.ts';
import { type ComparisonCriteria, buildComparison } from './build-comparison.ts';
import { isRatio } from './metrics.ts';
import { minRounds } from './intervals.ts';
import { type ComparedPeriod, choosePeriods, runMetrics, runsToSide } from './run-side.ts';
import type { Cell, Side } from './sides.ts';
import { minSessions, estimateRatioSpread, estimateDifferenceSpread } from './spread.ts';
import { listFactDifferences, listPlanDifferences } from './warnings.ts';

/** A run, or several repetitions of it. */
export interface RunGroup {
  readonly label: string;
  readonly runs: readonly [Run, ...Run[]];
  /** Statistics of other runs of the same plan, used to estimate run-to-run variation. */
  readonly siblings: readonly RunStats[];
}

/**
 * Lower bound on run-to-run variation, and the value assumed without sibling runs, which was observed
 * on shared machines (see README.md).
 */
const minRunSpread = 0.05;
const defaultRunSpread = 0.25;

function blockBasis(
  paired: boolean,
  { runs: [baseline], siblings }: RunGroup,
  periods: readonly ComparedPeriod[],
): Basis {
  const beside = paired
    ? 'the same block of the other run, because both had the same faults at the same times'
    : 'the blocks of the other run';
  const seen = siblings.length + 1 >= minSessions ? [baseline.results.stats, ...siblings] : [];
  const betweenSessions = (figure: string, cell?: Cell): number => {
    const period = periods.find(({ name }) => name === cell?.key) ?? periods[0];
    const measure = (stats: RunStats): number =>
      runMetrics(period?.select(stats) ?? stats)[figure] ?? 0;
    const values = seen.map(measure);
    if (isRatio(figure))
      return Math.max(minRunSpread, estimateRatioSpread(values) ?? defaultRunSpread);
    const own = measure(baseline.results.stats);
    return Math.max(minRunSpread * own, estimateDifferenceSpread(values) ?? defaultRunSpread * own);
  };
  const percent = `${Math.round(100 * betweenSessions('throughput'))} %`;
  const allowance =
    seen.length > 0
      ? `the intervals allow for the differences between ${seen.length} runs of the baseline's plan (throughput: a standard deviation of ${percent} between two of them).`
      : `the intervals allow for a standard deviation of ${percent}.`;
  return {
    paired,
    hasBlocks: true,
    betweenSessions,
    description:
      `One run each. Both are split into time blocks, which are compared with ${beside}. ` +
      `One run cannot show how much runs differ, so this is less certain; ${allowance} ` +
      'To detect smaller changes, use several runs of each (joined by commas) or dtest bench.',
  };
}

const repetitionBasis: Basis = {
  paired: false,
  betweenSessions: (figure) => (isRatio(figure) ? 0.02 : 0),
  description:
    'Several runs of each. Each change is a ratio of geometric means, with a t interval that allows for a standard deviation of 2 % between sessions.',
};

/** Compares groups of runs with the first group. */
export function compareRuns(
  groups: readonly [RunGroup, ...RunGroup[]],
  criteria: ComparisonCriteria,
): Comparison {
  const [first, ...others] = groups;
  if (others.length === 0) {
    throw new Error('expected at least two runs to compare, got one; name the baseline first');
  }
  const single = groups.every(({ runs }) => runs.length === 1);
  if (!single) assertEnoughRuns(groups);
  const periods = choosePeriods(groups.flatMap(({ runs }) => runs));
  const side = ({ label, runs }: RunGroup): Side => runsToSide(runs, label, periods);
  const paired = others.every(({ runs: [run] }) => haveSameFaults(first.runs[0], run));
  return buildComparison({
    ...criteria,
    kind: 'runs',
    basis: single ? blockBasis(paired, first, periods) : repetitionBasis,
    sides: [side(first), ...others.map(side)],
    warnings: [
      ...repetitionWarnings(groups),
      ...others.flatMap((other) => differences(first, other)),
    ],
  });
}

function assertEnoughRuns(groups: readonly RunGroup[]): void {
  const few = groups.find(({ runs }) => runs.length < minRounds);
  if (few === undefined) return;
  throw new Error(
    `expected one run of each, or at least ${minRounds} of each joined by commas, got ${few.runs.length} of ${few.label}`,
  );
}

/**
 * With identical fault schedules, a fault affects the same block in both runs, so blocks can be
 * paired.
 */
function haveSameFaults(one: Run, other: Run): boolean {
  const lengths = [one, other].map(({ results }) => Math.round(results.stats.durationMs));
  const times = ({ atMs, durationMs, kind, variant }: PlannedFault): unknown => [
    atMs,
    durationMs,
    kind,
    variant,
  ];
  const schedules = [one, other].map(({ plan }) => JSON.stringify(plan.faults.map(times)));
  return one.plan.faults.length > 0 && lengths[0] === lengths[1] && schedules[0] === schedules[1];
}

/** Warns if runs given as repetitions have different plans. */
function repetitionWarnings(groups: readonly RunGroup[]): readonly string[] {
  return groups.flatMap(({ label, runs: [first, ...others] }) => {
    const differing = new Set(others.flatMap(({ plan }) => listPlanDifferences(first.plan, plan)));
    if (differing.size === 0) return [];
    return [`the runs of ${label} differ from each other in ${[...differing].join(', ')}`];
  });
}

function differences(one: RunGroup, other: RunGroup): readonly string[] {
  const before = one.runs[0];
  const after = other.runs[0];
  const differing = [
    ...listPlanDifferences(before.plan, after.plan),
    ...listFactDifferences(before.facts, after.facts),
  ];
  if (differing.length === 0) return [];
  return [`${other.label} differs from the baseline in ${differing.join(', ')}`];
}
