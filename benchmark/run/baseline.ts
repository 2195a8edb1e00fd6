import { basename, dirname } from 'node:path';
import { type SavedBench, haveCommonCell } from '../compare/compare-benches.ts';
import { buildOverlayCharts } from '../compare/comparison-charts.ts';
import type { Gate } from '../compare/gate.ts';
import { minRounds } from '../compare/intervals.ts';
import type { Bench } from '../../core/bench.ts';
import type { Comparison } from '../../reports/comparison/comparison.ts';
import { renderComparisonPage } from '../../reports/comparison/page.ts';
import { writeArtifacts } from '../../results/run-directory.ts';
import { compareSources } from '../compare/command/compare.ts';
import { parseFailOn } from '../compare/command/criteria.ts';
import { openSources } from '../compare/command/sources.ts';
import { UsageError, messageOf } from '../../api/failure.ts';
import type { ResolvedBenchOptions } from './options.ts';

/** A validated baseline, ready to be compared with a finished benchmark. */
export interface Baseline {
  /** Compares the benchmark and writes `compare.html` to its directory. */
  compare(bench: Bench, path: string): Promise<BaselineComparison>;
}

export interface BaselineComparison {
  /** `null` if no comparison was requested or it failed. */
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
  { baseline, failOn, store }: Pick<ResolvedBenchOptions, 'baseline' | 'failOn' | 'store'>,
  planned: PlannedBench,
): Promise<Baseline> {
  const gates = parseFailOn(failOn);
  const before = baseline === undefined ? null : await loadBaseline(store, baseline);
  if (gates.length > 0 && before === null && planned.subjects < 2) {
    throw new UsageError(
      'expected --baseline with --fail-on, or two systems to compare with each other, got one system alone',
    );
  }
  if (gates.length > 0) assertEnoughRounds(planned);
  if (before !== null) assertComparable(before, planned);
  return {
    async compare(bench, path) {
      if (before === null && gates.length === 0) return { comparison: null, notCompared: null };
      const current = { bench, path, label: `${basename(dirname(path))}/${basename(path)}` };
      try {
        return { comparison: await compareNow(before, current, gates), notCompared: null };
      } catch (error) {
        return { comparison: null, notCompared: messageOf(error) };
      }
    },
  };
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
  const names = (all: Bench['cells']): string =>
    all
      .slice(0, 3)
      .map(({ id }) => id)
      .join('; ');
  throw new UsageError(
    `expected a cell that ${label} also measured (${names(bench.cells)}, …), got ${names(cells)}, …; ` +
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

async function compareNow(
  before: SavedBench | null,
  current: SavedBench,
  gates: readonly Gate[],
): Promise<Comparison> {
  const benches = before === null ? ([current] as const) : ([before, current] as const);
  const comparison = compareSources({ kind: 'benches', benches }, { gates, metrics: [] });
  const content = await renderComparisonPage(comparison, buildOverlayCharts(benches));
  await writeArtifacts(current, [{ path: 'compare.html', content }]);
  return comparison;
}
