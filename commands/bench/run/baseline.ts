import { type SavedBench, haveCommonCell } from '../compare/compare-benches.ts';
import { buildOverlayCharts } from '../compare/comparison-charts.ts';
import { listSubjects } from '../compare/bench-side.ts';
import { minRounds } from '../compare/intervals.ts';
import type { Bench } from '../../../core/run/bench.ts';
import {
  describeSharedParameters,
  describeSubjectCell,
} from '../../../reports/benchmark/cell-labels.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { renderComparisonPage } from '../../../reports/comparison/page.ts';
import { writeArtifacts } from '../../../results/run-directory.ts';
import { compareSources } from '../compare/command/compare.ts';
import { type CriteriaOptions, parseCriteria } from '../compare/command/criteria.ts';
import { openSources, labelOf } from '../compare/command/sources.ts';
import { UsageError, messageOf } from '../../../core/failure.ts';
import type { ResolvedBenchOptions } from './options.ts';
import { hasBadRounds } from './staging.ts';

/** A validated baseline, ready to be compared with a finished benchmark. */
export interface Baseline {
  /** Compares the rounds so far. Returns null if there is nothing to compare. */
  preview(bench: Bench): Comparison | null;
  /** Compares the finished benchmark, and writes `compare.html` if there is a baseline or a gate. */
  compare(bench: Bench, path: string): Promise<BaselineComparison>;
}

export interface BaselineComparison {
  /** `null` if there is nothing to compare, or the comparison failed. */
  readonly comparison: Comparison | null;
  /** The reason why a requested comparison failed. */
  readonly notCompared: string | null;
}

/** The benchmark that is about to run. */
export interface PlannedBench {
  readonly subjects: number;
  readonly rounds: number;
  /** Empty if a rate search determines the cells. */
  readonly cells: Bench['cells'];
}

/**
 * Loads the baseline and parses the gates before measuring, so that a typo fails early. Without
 * `--baseline`, the benchmark's systems are compared with the first one.
 */
export async function openBaseline(
  options: Pick<ResolvedBenchOptions, 'baseline' | 'store'> & CriteriaOptions,
  planned: PlannedBench,
): Promise<Baseline> {
  const { baseline, store } = options;
  const criteria = parseCriteria(options);
  const { gates } = criteria;
  const before = baseline === undefined ? null : await loadBaseline(store, baseline);
  if (gates.length > 0 && before === null && planned.subjects < 2) {
    throw new UsageError(
      'expected --baseline with --fail-on, or two systems to compare with each other, got one system alone',
    );
  }
  if (gates.length > 0) assertEnoughRounds(planned);
  if (before !== null) assertComparable(before, planned);
  const isRequested = before !== null || gates.length > 0;
  const listBenches = (bench: Bench, path: string): readonly [SavedBench, ...SavedBench[]] => {
    const current = { bench, path, label: labelOf(path) };
    return before === null ? [current] : [before, current];
  };
  const compareRounds = (bench: Bench, path: string): Comparison | null =>
    isRequested || hasComparableSubjects(bench)
      ? compareSources({ kind: 'benches', benches: listBenches(bench, path) }, criteria)
      : null;
  return {
    preview: (bench) => compareRounds(bench, ''),
    async compare(bench, path) {
      try {
        const comparison = compareRounds(bench, path);
        if (comparison !== null && isRequested) {
          const charts = buildOverlayCharts(listBenches(bench, path));
          const content = await renderComparisonPage(comparison, charts);
          await writeArtifacts({ path }, [{ path: 'compare.html', content }]);
        }
        return { comparison, notCompared: null };
      } catch (error) {
        return { comparison: null, notCompared: messageOf(error) };
      }
    },
  };
}

/** Returns whether the systems can be ranked. A ranking would distract from failed or invalid rounds. */
export function hasComparableSubjects(bench: Bench): boolean {
  const { rounds, objectives } = bench;
  if (hasBadRounds(bench)) return false;
  return rounds.length > 0 && objectives.length === 0 && listSubjects(bench).length > 1;
}

/** Rejects gates early if there are too few rounds for a confidence interval. */
function assertEnoughRounds({ rounds, cells }: PlannedBench): void {
  if (cells.length === 0 || rounds >= minRounds) return;
  throw new UsageError(
    `expected --rounds ${minRounds} or more with --fail-on, because fewer give no confidence interval, got ${rounds}; 8 rounds detect much smaller changes than 3`,
  );
}

/**
 * Rejects a baseline that shares no cell with the plan. The cells of a rate search are not known in
 * advance, so the comparison reports those later.
 */
function assertComparable({ bench, label }: SavedBench, { cells }: PlannedBench): void {
  if (bench.rounds.length === 0) {
    throw new UsageError(
      `expected --baseline to name a benchmark with rounds, got ${label}, of which none was measured`,
    );
  }
  if (cells.length === 0) return;
  if (haveCommonCell(bench, { ...bench, cells })) return;
  const names = (all: Bench['cells']): string => {
    const first = all.slice(0, 3).map((cell) => describeSubjectCell(cell, all));
    return `${first.join('; ')}, …; all with ${describeSharedParameters(all)}`;
  };
  throw new UsageError(
    `expected a cell that ${label} also measured (${names(bench.cells)}), got ${names(cells)}; ` +
      'use the same --concurrency, --nodes, --read-ratio, --value-size, --keys and --world',
  );
}

async function loadBaseline(store: string, name: string): Promise<SavedBench> {
  const sources = await openSources(store, [name]);
  if (sources.kind === 'benches') return sources.benches[0];
  throw new UsageError(
    `expected --baseline to name a benchmark, got the run ${name}; dtest compare compares runs`,
  );
}
