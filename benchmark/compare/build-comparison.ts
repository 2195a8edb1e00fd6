import { mergeValidity } from '../../core/verdict/verdict.ts';
import type { Comparison, GateOutcome } from '../../reports/comparison/comparison.ts';
import { listComparisonHeadlines } from '../../reports/comparison/headlines.ts';
import { adviseOnLimit, formatRoundsNeeded } from '../../reports/comparison/format.ts';
import { plural } from '../../reports/format.ts';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { type Basis, pairCells, compareOverall, compareSides } from './compare-sides.ts';
import { defaultMetrics } from './metrics.ts';
import { type Gate, evaluateGate } from './gate.ts';
import { defaultMarginPercent } from './outcome.ts';
import type { Side } from './sides.ts';
import { falseAlarmRate } from './stages.ts';
import { listCellWarnings, formatCaveats } from './warnings.ts';

/** What the user asks of a comparison. */
export interface ComparisonCriteria {
  readonly gates: readonly Gate[];
  /** Metrics to compare, in addition to those of the gates. If empty, the default metrics are used. */
  readonly metrics: readonly string[];
  readonly marginPercent?: number | undefined;
  /** Whether an inconclusive gate changes the exit code. */
  readonly failInconclusive?: boolean | undefined;
}

export interface ComparisonRequest extends ComparisonCriteria {
  readonly kind: Comparison['kind'];
  /** The first side is the baseline. */
  readonly sides: readonly [Side, ...Side[]];
  readonly basis: Basis;
  /** Known differences between the sides. */
  readonly warnings: readonly string[];
  /** The metric of the headline if the user names none. Default: throughput. */
  readonly headline?: string;
  /** The share of the false alarm rate that this comparison may use. Default: all of it. */
  readonly alpha?: number;
}

/** Compares the sides, evaluates the gates and summarizes the result in one sentence. */
export function buildComparison(request: ComparisonRequest): Comparison {
  const { kind, sides, basis, gates, headline = 'throughput', alpha = falseAlarmRate } = request;
  const marginPercent = request.marginPercent ?? defaultMarginPercent;
  const [baseline, ...candidates] = sides;
  if (candidates.every((side) => pairCells(baseline, side).length === 0)) {
    throw new Error(
      `expected at least one combination that ${baseline.label} and another have in common, found none; ` +
        'measure with the same --concurrency, --nodes, --read-ratio, --value-size and --world',
    );
  }
  const wanted = request.metrics.length > 0 ? request.metrics : defaultMetrics;
  const gated = gates.map(({ figure }) => figure);
  const metrics = [...new Set([...wanted, ...gated])];
  const primary = [gated, request.metrics].find((names) => names.length > 0) ?? [headline];
  const options = { basis, metrics, primary, alpha, marginPercent };
  const analyzed = compareSides(sides, options);
  const outcomes = gates.map((gate) => evaluateGate(gate, analyzed));
  const warnings = [
    ...request.warnings,
    ...candidates.flatMap(({ label, lacksRounds }) =>
      lacksRounds === true && gates.length > 0
        ? `${label} did not finish all its rounds, so it cannot pass a gate`
        : [],
    ),
    ...formatCaveats(
      baseline,
      baseline.cells.map(({ key }) => key),
    ),
    ...candidates.flatMap((side) => listCellWarnings(baseline, side)),
  ];
  const comparison = {
    schema: 1,
    kind,
    things: sides.map(({ cells: _, lacksRounds: _lacks, ...thing }) => thing),
    basis: basis.description,
    confidence: 1 - falseAlarmRate,
    marginPercent,
    rows: analyzed.map(({ row }) => row),
    overall: compareOverall(sides, options),
    gates: outcomes,
    warnings,
  } as const;
  const [first] = listComparisonHeadlines(comparison);
  return {
    ...comparison,
    reason:
      summarizeGates(outcomes, comparison) ?? first?.sentence ?? 'no metric was measured in both',
    exitCode: chooseExitCode(candidates, outcomes, request),
  };
}

function summarizeGates(
  gates: readonly GateOutcome[],
  { kind, rows }: Pick<Comparison, 'kind' | 'rows'>,
): string | null {
  if (gates.length === 0) return null;
  const describe = (some: readonly GateOutcome[], what: string): string =>
    `${plural(some.length, 'gate')} ${what}: ${some.map(({ text }) => text).join(', ')}`;
  const missed = gates.filter(({ outcome }) => outcome === 'missed');
  if (missed.length > 0) return describe(missed, 'missed');
  const empty = gates.filter(({ outcome }) => outcome === 'nothing to judge');
  if (empty.length > 0) return describe(empty, 'without data');
  const open = gates.filter(({ isInconclusive }) => isInconclusive);
  if (open.length === 0) return describe(gates, 'met');
  if (open.some(({ isGeneratorLimited }) => isGeneratorLimited)) {
    return `${describe(open, 'inconclusive')}; dtest itself was the bottleneck; ${adviseOnLimit(rows)}`;
  }
  const needed = open.map(({ roundsNeeded }) => roundsNeeded);
  return `${describe(open, 'inconclusive')}; ${formatRoundsNeeded(needed, kind)}`;
}

/**
 * Without gates the exit code is 0. With gates, an invalid candidate fails however fast it is, and
 * a gate without data must not look like a pass.
 */
function chooseExitCode(
  candidates: readonly Side[],
  gates: readonly GateOutcome[],
  { failInconclusive = false }: ComparisonCriteria,
): number {
  if (gates.length === 0) return exitCodes.valid;
  if (mergeValidity(candidates.map(({ valid }) => valid)) === 'invalid') return exitCodes.invalid;
  if (gates.some(({ outcome }) => outcome === 'missed')) return exitCodes.thresholdMissed;
  const lacksEvidence = ({ valid, lacksRounds = false }: Side): boolean =>
    lacksRounds || (failInconclusive && valid === 'unknown');
  if (candidates.some(lacksEvidence)) return exitCodes.unknown;
  const isUndecided = ({ outcome, isInconclusive }: GateOutcome): boolean =>
    outcome === 'nothing to judge' || (failInconclusive && isInconclusive);
  return gates.some(isUndecided) ? exitCodes.unknown : exitCodes.valid;
}
