import { compareBenches } from '../compare-benches.ts';
import { compareRuns } from '../compare-runs.ts';
import { buildOverlayCharts, shortenLabels } from '../comparison-charts.ts';
import type { ComparisonCriteria } from '../build-comparison.ts';
import type { BenchCharts } from '../../../../reports/benchmark/charts.ts';
import type { Comparison } from '../../../../core/run/comparison.ts';
import { runCharts } from '../../../../reports/comparison/run-charts.ts';
import { UsageError, messageOf } from '../../../../core/failure.ts';
import { validateOptions } from '../../../../plan/options/accept.ts';
import type { Given } from '../../../../core/options/option.ts';
import type { ProgressOptions } from '../../../../plan/options/progress-options.ts';
import { parseCriteria, parseMetrics } from './criteria.ts';
import { compareOptions } from './options.ts';
import { type Sources, openSources } from './sources.ts';

/** Options of `compare`: the results to compare, and the flags of `dtest compare` as properties. */
export interface CompareOptions
  extends Given<typeof compareOptions>, Pick<ProgressOptions, 'signal'> {
  /**
   * Runs or benchmarks, each given as a directory, a name (its newest result) or `latest`. The
   * first is the baseline. Join repeated runs with commas. If a single benchmark is given, its
   * systems are compared.
   */
  readonly sources: string | readonly string[];
}

/** A comparison, with the loaded results that are needed to render its charts. */
export interface CompareResult extends Comparison {
  readonly sources: Sources;
}

/** Compares saved runs or benchmarks with the first of them. Rejects if they cannot be compared. */
export async function compare(call: CompareOptions): Promise<CompareResult> {
  const { sources: named, signal, ...given } = call;
  const options = validateOptions(compareOptions, given);
  const criteria = {
    ...parseCriteria(options),
    metrics: parseMetrics(options.metrics),
  };
  signal?.throwIfAborted();
  const sources = await openSources(options.store, [named].flat());
  signal?.throwIfAborted();
  return { ...compareSources(sources, criteria), sources };
}

/** Compares loaded results. Any failure is reported as a usage error. */
export function compareSources(sources: Sources, criteria: ComparisonCriteria): Comparison {
  try {
    return sources.kind === 'benches'
      ? compareBenches(sources.benches, criteria)
      : compareRuns(sources.groups, criteria);
  } catch (error) {
    throw new UsageError(messageOf(error), { cause: error });
  }
}

/** Builds charts that overlay the compared results. For repeated runs, the first is plotted. */
export function buildComparisonCharts(sources: Sources): BenchCharts {
  if (sources.kind === 'benches') return buildOverlayCharts(sources.benches);
  const names = shortenLabels(sources.groups.map(({ label }) => label));
  return runCharts(sources.groups.map(({ runs: [run] }, at) => ({ label: names[at] ?? '', run })));
}
