import type { ComparedMetric, GateOutcome } from '../../../core/run/comparison.ts';
import { formatChange } from '../../../reports/comparison/format.ts';
import type { AnalyzedMetric } from './compare-sides.ts';
import { formatMetricNames, findMetric } from './metrics.ts';
import {
  type Tolerance,
  countRoundsNeeded,
  getGateTolerance,
  isWithin,
  measureSlack,
} from './outcome.ts';
import { type Interval, minRounds } from './intervals.ts';
import { maxStagedRounds } from './stages.ts';

/** A regression limit such as `p99>+10%`. A larger regression misses the gate. */
export interface Gate {
  readonly text: string;
  readonly figure: string;
  /** Signed limit: a percentage, or in the metric's unit if it is compared by difference. */
  readonly limit: number;
}

const form = /^\s*([\w.-]+?)\s*([<>])\s*([+-]?\d+(?:\.\d+)?)\s*(%?)\s*$/u;

/** Parses `throughput<-5%,p99>+10%`. Throws on invalid syntax. */
export function parseGates(text: string): readonly Gate[] {
  const parts = text.split(',').map((each) => each.trim());
  if (parts.some((each) => each === '')) {
    throw new Error(`${expected} between commas, got "${text}"`);
  }
  return parts.map(parseGate);
}

const expected = 'expected gates like "throughput<-5%" or "p99>+10%"';

function parseGate(text: string): Gate {
  const match = form.exec(text);
  if (match === null) throw new Error(`${expected}, got "${text}"`);
  const [, figure = '', operator, number = '', percent] = match;
  const spec = findMetric(figure);
  if (spec === undefined) {
    throw new Error(`${expected}, with one of the metrics ${formatMetricNames()}; got "${figure}"`);
  }
  const limit = Number(number);
  const worse = spec.better === 'higher' ? '<' : '>';
  const example = spec.better === 'higher' ? `${figure}<-5` : `${figure}>+10`;
  const unit = spec.effect === 'ratio' ? '%' : '';
  if (operator !== worse) {
    throw new Error(
      `expected "${example}${unit}" or the like, because ${spec.better} is better and a gate names what fails; got "${text}"`,
    );
  }
  if (Math.sign(limit) === (worse === '<' ? 1 : -1)) {
    throw new Error(
      `expected the limit to be a regression, as in "${example}${unit}", got "${text}"`,
    );
  }
  if (spec.effect === 'ratio' && percent === '') {
    throw new Error(
      `expected the limit in percent of the baseline, as in "${example}%", got "${text}"`,
    );
  }
  if (spec.effect === 'difference' && spec.unit !== '%' && percent === '%') {
    throw new Error(
      `expected the limit as a plain difference, as in "${example}", because ${figure} may be 0; got "${text}"`,
    );
  }
  assertReachable({ text, figure, limit });
  return { text, figure, limit };
}

/**
 * Rejects a limit that can never be exceeded: throughput and the error rate change by at most 100
 * %.
 */
function assertReachable({ text, figure, limit }: Gate): void {
  const isBounded = figure === 'throughput' || figure === 'errors';
  if (!isBounded || Math.abs(limit) < 100) return;
  throw new Error(
    `expected a limit of less than 100 % for ${figure}, because it cannot change by more, got "${text}"`,
  );
}

/**
 * Evaluates a gate. It is missed only if the change exceeds the limit and is statistically
 * significant. Otherwise it is inconclusive, unless every interval rules out such a change. A cell
 * that the load generator limited rules out nothing, because the limit may hide a regression.
 * `gaps` describes the measurements that the comparison lacks, without which no gate is met.
 */
export function evaluateGate(
  { text, figure, limit }: Gate,
  metrics: readonly AnalyzedMetric[],
  gaps: readonly string[] = [],
): GateOutcome {
  const spec = findMetric(figure);
  const matching = metrics.filter(({ row }) => row.figure === figure);
  const measured = matching.flatMap(({ row, interval }) =>
    interval === null ? [] : { row, interval },
  );
  const lackData = (reasons: readonly string[]): GateOutcome => ({
    text,
    outcome: 'nothing to judge',
    isInconclusive: true,
    reasons,
  });
  if (spec === undefined || measured.length === 0) {
    const why =
      matching.length === 0
        ? `no round measured ${figure}`
        : `fewer than three rounds of each measured ${figure}`;
    return lackData([why, ...gaps]);
  }
  const tolerance = getGateTolerance(spec, limit);
  const beyond = measured.filter(({ interval }) => measureSlack(interval, tolerance) < 0);
  const missed = beyond.filter(({ row }) => row.verdict === 'worse');
  if (missed.length > 0) {
    const reasons = missed.map(({ row }) => formatChange(row));
    const nearness = missed.every(({ interval }) => isNearLimit(interval, tolerance)) && {
      isNearLimit: true as const,
    };
    return { text, outcome: 'missed', isInconclusive: false, ...nearness, reasons };
  }
  const unmeasured = [...gaps, ...matching.flatMap(({ row }) => explainUnmeasured(row))];
  if (unmeasured.length > 0) return lackData(unmeasured);
  const outcome = beyond.length > 0 ? 'not shown' : 'met';
  const open = matching.filter(
    ({ row, interval }) =>
      row.isGeneratorLimited === true || interval === null || !isWithin(interval, tolerance),
  );
  if (open.length === 0) return { text, outcome, isInconclusive: false, reasons: [] };
  const needed = open.map(({ row, interval }) => {
    if (interval === null || row.isGeneratorLimited === true) return null;
    const slack = measureSlack(interval, tolerance);
    return countRoundsNeeded(interval, slack < 0 ? Math.abs(interval.estimate) : slack);
  });
  return {
    text,
    outcome,
    isInconclusive: true,
    roundsNeeded: needed.includes(null) ? null : Math.max(...needed.map((each) => each ?? 0)),
    ...(open.some(({ row }) => row.isGeneratorLimited) && { isGeneratorLimited: true }),
    ...(open.some(
      ({ row, interval }) =>
        interval !== null && !row.isGeneratorLimited && isNearLimit(interval, tolerance),
    ) && { isNearLimit: true }),
    reasons: open.map(({ row }) => formatChange(row)),
  };
}

function explainUnmeasured(row: ComparedMetric): string[] {
  const { rounds, figure, thing, cellLabel } = row;
  if (row.isCandidateLowerBound) return [`${formatChange(row)}; raise --timeout to measure it`];
  if (Math.min(rounds.baseline, rounds.candidate) >= minRounds) return [];
  return [`fewer than three rounds of each measured ${figure} of ${thing}, ${cellLabel}`];
}

/** More rounds do not narrow the allowance for separate sessions, and must gain at least this factor. */
const minNarrowing = 0.8;

/** Returns whether an interval contains the limit, and would become narrower with more rounds. */
function isNearLimit({ low, high, predictHalfWidth }: Interval, tolerance: Tolerance): boolean {
  const bound = Number.isFinite(tolerance.low) ? tolerance.low : tolerance.high;
  const halfWidth = (high - low) / 2;
  if (!(low < bound && bound < high && Number.isFinite(halfWidth))) return false;
  return predictHalfWidth(maxStagedRounds) < minNarrowing * halfWidth;
}
