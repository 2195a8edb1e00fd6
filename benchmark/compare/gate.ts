import type { ComparedMetric, GateOutcome } from '../../reports/comparison/comparison.ts';
import { formatChange } from '../../reports/comparison/format.ts';
import { formatMetricNames, findMetric } from './metrics.ts';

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
 * significant. A change that exceeds the limit but is not significant is reported as `not shown`.
 */
export function evaluateGate(
  { text, figure, limit }: Gate,
  rows: readonly ComparedMetric[],
): GateOutcome {
  const matching = rows.filter((row) => row.figure === figure);
  const conclusive = matching.filter(({ verdict }) => verdict !== 'untold');
  if (conclusive.length === 0) {
    const why =
      matching.length === 0
        ? `no round measured ${figure}`
        : `fewer than three rounds of each measured ${figure}`;
    return { text, outcome: 'nothing to judge', reasons: [why] };
  }
  const beyond = conclusive.filter(({ change }) =>
    isBeyond(change?.estimate ?? 0, limit, matching),
  );
  const missed = beyond.filter(({ verdict }) => verdict === 'worse');
  if (missed.length > 0) return { text, outcome: 'missed', reasons: missed.map(formatChange) };
  if (beyond.length > 0) return { text, outcome: 'not shown', reasons: beyond.map(formatChange) };
  return { text, outcome: 'met', reasons: [] };
}

function isBeyond(estimate: number, limit: number, [row]: readonly ComparedMetric[]): boolean {
  return row?.better === 'higher' ? estimate < limit : estimate > limit;
}
