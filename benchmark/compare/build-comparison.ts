import { mergeValidity } from '../../core/verdict.ts';
import { plural } from '../../reports/format.ts';
import type {
  Comparison,
  ComparedMetric,
  GateOutcome,
} from '../../reports/comparison/comparison.ts';
import { exitCodes } from '../../core/exit-codes.ts';
import { type Basis, pairCells, compareSides } from './compare-sides.ts';
import { defaultMetrics } from './metrics.ts';
import { type Gate, evaluateGate } from './gate.ts';
import { type IntervalOptions, defaultIntervalOptions } from './intervals.ts';
import type { Side } from './sides.ts';
import { listCellWarnings, formatCaveats } from './warnings.ts';

export interface ComparisonRequest {
  readonly kind: Comparison['kind'];
  /** The first side is the baseline. */
  readonly sides: readonly [Side, ...Side[]];
  readonly basis: Basis;
  readonly gates: readonly Gate[];
  /**
   * Metrics to compare, in addition to those of the gates. If empty, the default metrics are used.
   */
  readonly metrics: readonly string[];
  /** Known differences between the sides. */
  readonly warnings: readonly string[];
  readonly intervals?: IntervalOptions;
}

/** Compares the sides, evaluates the gates and summarizes the result in one sentence. */
export function buildComparison(request: ComparisonRequest): Comparison {
  const { kind, sides, basis, gates, intervals = defaultIntervalOptions } = request;
  const [baseline, ...candidates] = sides;
  if (candidates.every((side) => pairCells(baseline, side).length === 0)) {
    throw new Error(
      `expected at least one combination that ${baseline.label} and another have in common, found none; ` +
        'measure with the same --concurrency, --nodes, --read-ratio, --value-size and --world',
    );
  }
  const wanted = request.metrics.length > 0 ? request.metrics : defaultMetrics;
  const metrics = [...new Set([...wanted, ...gates.map(({ figure }) => figure)])];
  const rows = compareSides(sides, { basis, metrics, intervals });
  const outcomes = gates.map((gate) => evaluateGate(gate, rows));
  const warnings = [
    ...request.warnings,
    ...formatCaveats(
      baseline,
      baseline.cells.map(({ key }) => key),
    ),
    ...candidates.flatMap((side) => listCellWarnings(baseline, side)),
  ];
  return {
    schema: 1,
    kind,
    things: sides.map(({ cells: _, ...thing }) => thing),
    basis: basis.words,
    confidence: intervals.confidence,
    rows,
    gates: outcomes,
    warnings,
    reason: summarize(rows, outcomes),
    exitCode: chooseExitCode(candidates, outcomes),
  };
}

function summarize(rows: readonly ComparedMetric[], gates: readonly GateOutcome[]): string {
  const missed = gates.filter(({ outcome }) => outcome === 'missed');
  const idle = gates.filter(({ outcome }) => outcome === 'nothing to judge');
  const counts = (['worse', 'better'] as const)
    .map((verdict) => ({ verdict, number: rows.filter((row) => row.verdict === verdict).length }))
    .filter(({ number }) => number > 0)
    .map(({ verdict, number }) => `${number} ${verdict}`);
  const shown = counts.length === 0 ? 'no difference shown' : counts.join(', ');
  const compared = `${shown} among ${plural(rows.length, 'metric')}`;
  if (missed.length > 0) return `${plural(missed.length, 'gate')} missed; ${compared}`;
  if (idle.length > 0) return `${plural(idle.length, 'gate')} without data; ${compared}`;
  return compared;
}

/**
 * Without gates the exit code is 0. With gates, an invalid candidate fails however fast it is, and
 * a gate without data must not look like a pass.
 */
function chooseExitCode(candidates: readonly Side[], gates: readonly GateOutcome[]): number {
  if (gates.length === 0) return exitCodes.valid;
  if (mergeValidity(candidates.map(({ valid }) => valid)) === 'invalid') return exitCodes.invalid;
  if (gates.some(({ outcome }) => outcome === 'missed')) return exitCodes.thresholdMissed;
  if (gates.some(({ outcome }) => outcome === 'nothing to judge')) return exitCodes.unknown;
  return exitCodes.valid;
}
