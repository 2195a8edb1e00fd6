import type { Validity } from '../../../core/verdict/verdict.ts';
import type { Comparison, GateOutcome } from '../../../core/run/comparison.ts';
import { listComparisonHeadlines } from '../../../reports/comparison/headlines.ts';
import { adviseOnLimit, formatRoundsNeeded, nameGate } from '../../../reports/comparison/format.ts';
import { plural } from '../../../reports/format.ts';
import { type Outcome, exitCodes } from '../../../core/verdict/exit-codes.ts';
import { type Basis, pairCells, compareOverall, compareSides } from './compare-sides.ts';
import { defaultMetrics, isSpeed } from './metrics.ts';
import { type Gate, evaluateGate } from './gate.ts';
import { defaultMarginPercent } from './outcome.ts';
import type { Side } from './sides.ts';
import { falseAlarmRate } from './stages.ts';
import { listCellWarnings, listUnpairedCells, formatCaveats } from './warnings.ts';

/** What the user asks of a comparison. */
export interface ComparisonCriteria {
  readonly gates: readonly Gate[];
  /** Metrics to compare, in addition to those of the gates. If empty, the default metrics are used. */
  readonly metrics: readonly string[];
  readonly marginPercent?: number | undefined;
}

export interface ComparisonRequest extends ComparisonCriteria {
  readonly kind: Comparison['kind'];
  /** The first side is the baseline. */
  readonly sides: readonly [Side, ...Side[]];
  readonly basis: Basis;
  /** The terms in which the measured systems were unequal. Default: none. */
  readonly unequal?: readonly string[];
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
  const { unequal = [] } = request;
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
  const gatesSpeed = gated.some(isSpeed);
  const isLimited = candidates.some(({ cells }) => cells.some((cell) => cell.isGeneratorLimited));
  const substitutes = gatesSpeed && isLimited ? ['serverCpu'] : [];
  const metrics = [...new Set([...wanted, ...gated, ...substitutes])];
  const primary = [gated, request.metrics].find((names) => names.length > 0) ?? [headline];
  const options = { basis, metrics, primary, gatesSpeed, alpha, marginPercent };
  const analyzed = compareSides(sides, options);
  const gaps = candidates.flatMap((side) => listGaps(baseline, side));
  const outcomes = gates.map((gate) => evaluateGate(gate, analyzed, gaps));
  const warnings = [
    ...request.warnings,
    ...formatCaveats(
      baseline,
      baseline.cells.map(({ key }) => key),
    ),
    ...candidates.flatMap((side) => listCellWarnings(baseline, side)),
  ];
  const comparison = {
    schema: 2,
    kind,
    things: sides.map(({ cells: _, lacksRounds: _lacks, isSearch: _isSearch, ...thing }) => thing),
    basis: basis.description,
    confidence: 1 - falseAlarmRate,
    marginPercent,
    rows: analyzed.map(({ row }) => row),
    overall: compareOverall(sides, options),
    gates: outcomes,
    ...(unequal.length > 0 && { unequal }),
    warnings,
  } as const;
  if (gates.length > 0) return { ...comparison, ...decideGates(comparison) };
  const unsound = rejectSide(comparison, 'invalid') ?? rejectSide(comparison, 'unknown');
  if (unsound !== undefined) return { ...comparison, ...unsound };
  const [first] = listComparisonHeadlines(comparison);
  const reason = first?.sentence ?? 'no metric was measured in both';
  return { ...comparison, reason, exitCode: exitCodes.valid };
}

/** Describes the measurements that might have shown a regression, but do not exist. */
function listGaps(baseline: Side, candidate: Side): readonly string[] {
  return [
    ...(candidate.lacksRounds === true ? [`${candidate.label} did not run to its end`] : []),
    ...(baseline.isSearch === true && candidate.isSearch === true
      ? []
      : listUnpairedCells(baseline, candidate)),
  ];
}

/** The speed of a system that may give wrong answers means nothing, so no comparison is better than its sides. */
function rejectSide(
  { things }: Pick<Comparison, 'things'>,
  validity: Exclude<Validity, 'valid'>,
): Outcome | undefined {
  const side = things.findLast(({ valid }) => valid === validity);
  if (side === undefined) return undefined;
  const problem = validity === 'invalid' ? 'is invalid' : 'has no verdict';
  return {
    exitCode: exitCodes[validity],
    reason: `${side.label} ${problem}, so its metrics do not count`,
  };
}

/** Decides a comparison with gates. It passes only if the intervals rule out every regression. */
function decideGates(comparison: Pick<Comparison, 'kind' | 'things' | 'rows' | 'gates'>): Outcome {
  const { rows, gates } = comparison;
  const describe = (some: readonly GateOutcome[], what: string): string =>
    `${plural(some.length, 'gate')} ${what}: ${some.map(nameGate).join(', ')}`;
  const invalid = rejectSide(comparison, 'invalid');
  if (invalid !== undefined) return invalid;
  const missed = gates.filter(({ outcome }) => outcome === 'missed');
  if (missed.length > 0)
    return { exitCode: exitCodes.thresholdMissed, reason: describe(missed, 'missed') };
  const empty = gates.filter(({ outcome }) => outcome === 'nothing to judge');
  if (empty.length > 0)
    return { exitCode: exitCodes.unknown, reason: describe(empty, 'without data') };
  const unknown = rejectSide(comparison, 'unknown');
  if (unknown !== undefined) return unknown;
  const open = gates.filter(({ isInconclusive }) => isInconclusive);
  if (open.length === 0) return { exitCode: exitCodes.valid, reason: describe(gates, 'met') };
  const advice = open.some(({ isGeneratorLimited }) => isGeneratorLimited)
    ? `dtest itself was the bottleneck; ${adviseOnLimit(rows)}`
    : formatRoundsNeeded(open, comparison);
  return { exitCode: exitCodes.unknown, reason: `${describe(open, 'inconclusive')}; ${advice}` };
}
