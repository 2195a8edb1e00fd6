import type { ComparedMetric, GateOutcome } from '../../../core/run/comparison.ts';
import { formatChange } from '../../../reports/comparison/format.ts';
import type { AnalyzedMetric } from './compare-sides.ts';
import { type MetricSpec, formatMetricNames, findMetric, isSpeed } from './metrics.ts';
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

/** What a gate demands of one cell. */
interface Check {
  readonly row: ComparedMetric;
  readonly interval: Interval;
  readonly tolerance: Tolerance;
  /** Whether a limit of dtest may hide a regression, so that the interval rules out nothing. */
  readonly isBlind: boolean;
}

/**
 * Evaluates a gate. It is missed only if the change exceeds the limit and is statistically
 * significant. Otherwise it is inconclusive, unless every interval rules out such a change.
 * `gaps` describes the measurements that the comparison lacks, without which no gate is met.
 */
export function evaluateGate(
  gate: Gate,
  metrics: readonly AnalyzedMetric[],
  gaps: readonly string[] = [],
): GateOutcome {
  const { text, figure } = gate;
  const spec = findMetric(figure);
  const matching = metrics.filter(({ row }) => row.figure === figure);
  const checks = matching.flatMap((metric) =>
    spec ? chooseCheck(gate, spec, metric, metrics) : [],
  );
  const usesServerCpu = checks.some(({ row }) => row.figure !== figure);
  const name = { text, ...(usesServerCpu && { usesServerCpu }) };
  const lackData = (reasons: readonly string[]): GateOutcome => ({
    ...name,
    outcome: 'nothing to judge',
    isInconclusive: true,
    reasons,
  });
  if (checks.length === 0) {
    const why =
      matching.length === 0
        ? `no round measured ${figure}`
        : `fewer than three rounds of each measured ${figure}`;
    return lackData([why, ...gaps]);
  }
  const missed = checks.filter(isMissed);
  if (missed.length > 0) {
    const reasons = missed.map(({ row }) => formatChange(row));
    const nearness = missed.every(isNearLimit) && { isNearLimit: true as const };
    return { ...name, outcome: 'missed', isInconclusive: false, ...nearness, reasons };
  }
  const unmeasured = [...gaps, ...matching.flatMap(({ row }) => explainUnmeasured(row))];
  if (unmeasured.length > 0) return lackData(unmeasured);
  const outcome = checks.some(isBeyond) ? 'not shown' : 'met';
  const open = checks.filter(
    ({ isBlind, interval, tolerance }) => isBlind || !isWithin(interval, tolerance),
  );
  const lacking = matching.filter(({ interval }) => interval === null);
  const reasons = [...open, ...lacking].map(({ row }) => formatChange(row));
  if (reasons.length === 0) return { ...name, outcome, isInconclusive: false, reasons };
  const needed = open.map(({ isBlind, interval, tolerance }) => {
    if (isBlind) return null;
    const slack = measureSlack(interval, tolerance);
    return countRoundsNeeded(interval, slack < 0 ? Math.abs(interval.estimate) : slack);
  });
  const isHopeless = lacking.length > 0 || needed.includes(null);
  return {
    ...name,
    outcome,
    isInconclusive: true,
    roundsNeeded: isHopeless ? null : Math.max(...needed.map((each) => each ?? 0)),
    ...(open.some(({ isBlind }) => isBlind) && { isGeneratorLimited: true }),
    ...(open.some((check) => !check.isBlind && isNearLimit(check)) && { isNearLimit: true }),
    reasons,
  };
}

/**
 * Chooses what a gate judges in one cell. If the candidate kept up with a saturated load generator,
 * the speed of the cell is that of the generator. The server's CPU time per operation then stands
 * in for it, because that decides how fast a saturated server is: 25 % more CPU time is 20 % less
 * throughput. A speed that is clearly worse nevertheless still misses the gate.
 */
function chooseCheck(
  { figure, limit }: Gate,
  spec: MetricSpec,
  { row, interval, hasKeptUp }: AnalyzedMetric,
  metrics: readonly AnalyzedMetric[],
): Check | [] {
  if (interval === null) return [];
  const tolerance = getGateTolerance(spec, limit);
  const own = { row, interval, tolerance, isBlind: row.isGeneratorLimited === true };
  if (!hasKeptUp || isMissed(own)) return own;
  if (!isSpeed(figure)) return { ...own, isBlind: false };
  const cpu = metrics.find(
    ({ row: { figure: other, thing, cell } }) =>
      other === 'serverCpu' && thing === row.thing && cell === row.cell,
  );
  if (cpu?.interval == null) return own;
  const high = spec.better === 'higher' ? -tolerance.low : tolerance.high;
  return {
    row: cpu.row,
    interval: cpu.interval,
    tolerance: { low: -Infinity, high },
    isBlind: false,
  };
}

function isBeyond({ interval, tolerance }: Check): boolean {
  return measureSlack(interval, tolerance) < 0;
}

function isMissed(check: Check): boolean {
  return isBeyond(check) && check.row.verdict === 'worse';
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
function isNearLimit({ interval: { low, high, predictHalfWidth }, tolerance }: Check): boolean {
  const bound = Number.isFinite(tolerance.low) ? tolerance.low : tolerance.high;
  const halfWidth = (high - low) / 2;
  if (!(low < bound && bound < high && Number.isFinite(halfWidth))) return false;
  return predictHalfWidth(maxStagedRounds) < minNarrowing * halfWidth;
}
