import type { ComparisonCriteria } from '../build-comparison.ts';
import { formatMetricNames, findMetric, metricSpecs } from '../metrics.ts';
import { type Gate, parseGates } from '../gate.ts';
import { UsageError, messageOf } from '../../../../core/failure.ts';

/** The options that `bench` and `compare` share. */
export interface CriteriaOptions {
  readonly failOn?: readonly string[] | undefined;
  readonly margin?: number | undefined;
}

/** Validates the gates and the margin of a comparison of the default metrics. */
export function parseCriteria({ failOn, margin }: CriteriaOptions): ComparisonCriteria {
  return { gates: parseFailOn(failOn), metrics: [], marginPercent: margin };
}

/** Parses the values of `--fail-on`, such as `throughput<-5%,p99>+10%`. */
function parseFailOn(texts: readonly string[] | undefined): readonly Gate[] {
  try {
    return (texts ?? []).flatMap(parseGates);
  } catch (error) {
    throw new UsageError(`--fail-on: ${messageOf(error)}`, { cause: error });
  }
}

/**
 * Validates the values of `--metrics` and expands `all`. An empty array selects the default
 * metrics.
 */
export function parseMetrics(names: readonly string[] = []): readonly string[] {
  if (names.length === 1 && names[0] === 'all') return Object.keys(metricSpecs);
  const wrong = names.find((name) => findMetric(name) === undefined);
  if (wrong === undefined) return names;
  throw new UsageError(
    `expected --metrics to be all, or some of ${formatMetricNames()}; got "${wrong}"`,
  );
}
