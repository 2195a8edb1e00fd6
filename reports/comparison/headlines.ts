import { exitCodes } from '../../core/verdict/exit-codes.ts';
import type { Validity } from '../../core/verdict/verdict.ts';
import { joinWithAnd, plural } from '../format.ts';
import { shorten } from '../../core/visible-text.ts';
import type { ComparedMetric, Comparison, MetricOutcome } from '../../core/run/comparison.ts';
import {
  adviseOnLimit,
  describeErrors,
  formatEstimate,
  formatFactor,
  formatRoundsNeeded,
  formatTimes,
} from './format.ts';

/** What a comparison says about one metric of one candidate, over all cells. */
export interface Headline {
  readonly outcome: MetricOutcome;
  /** One sentence without a full stop. */
  readonly sentence: string;
}

type Compared = Pick<Comparison, 'kind' | 'things' | 'rows' | 'overall' | 'marginPercent'>;

/**
 * States the result over all cells, and then what it does not cover: other primary metrics, and
 * cells that differ in another way. Of those, differences come first.
 */
export function listComparisonHeadlines(comparison: Compared): Headline[] {
  const primary = comparison.rows.filter(({ isPrimary }) => isPrimary);
  const overall = comparison.kind === 'runs' ? [] : (comparison.overall ?? []);
  const isCovered = ({ thing, figure, outcome, verdict }: ComparedMetric): boolean => {
    const whole = overall.find((each) => each.thing === thing && each.figure === figure);
    return whole !== undefined && (outcome !== 'different' || verdict === whole.verdict);
  };
  const groups = Map.groupBy(primary, ({ thing, figure }) => JSON.stringify([thing, figure]));
  const order: readonly MetricOutcome[] = ['different', 'inconclusive', 'equivalent'];
  const others = [...groups.values()]
    .filter((rows) => !rows.every(isCovered))
    .map((rows) => summarizeCells(rows, comparison))
    .sort((one, other) => order.indexOf(one.outcome) - order.indexOf(other.outcome));
  return overall.length === 0 ? others : [summarizeOverall(overall, comparison), ...others];
}

function summarizeOverall(
  rows: readonly ComparedMetric[],
  { things, kind, marginPercent }: Compared,
): Headline {
  const { figure = '', cellLabel = '', unit } = rows[0] ?? {};
  const baseline = shorten(things[0]?.label ?? '', 60);
  const scope = `${figure} over ${cellLabel}`;
  const name = (row: ComparedMetric): string =>
    `${shorten(row.thing, 60)} (${formatTimes(row.change?.estimate ?? null)}${describeErrors(row)})`;
  if (rows.every(({ outcome }) => outcome === 'inconclusive')) {
    const sentence = `inconclusive: ${joinWithAnd(rows.map(name))} against ${baseline} in ${scope}; ${formatRoundsNeeded(rows, { kind, things })}`;
    return { outcome: 'inconclusive', sentence };
  }
  const isSpeed = unit === '/s' || unit === 'ms';
  const clauses = Object.entries({
    better: `${isSpeed ? 'faster' : 'better'} than ${baseline}`,
    worse: `${isSpeed ? 'slower' : 'worse'} than ${baseline}`,
    equivalent: `within ${marginPercent} % of ${baseline} on average`,
    inconclusive: 'inconclusive',
  }).flatMap(([result, claim]) => {
    const names = rows.filter((row) => row.verdict === result || row.outcome === result).map(name);
    if (names.length === 0) return [];
    return `${joinWithAnd(names)} ${names.length === 1 ? 'is' : 'are'} ${claim}`;
  });
  const outcome = rows.some((row) => row.outcome === 'different') ? 'different' : 'equivalent';
  return { outcome, sentence: `In ${scope}, ${clauses.join('; ')}` };
}

function summarizeCells(rows: readonly ComparedMetric[], comparison: Compared): Headline {
  const { thing = '', figure = '' } = rows[0] ?? {};
  const candidate = shorten(thing, 60);
  const baseline = shorten(comparison.things[0]?.label ?? '', 60);
  const pair = `${figure} of ${candidate} and ${baseline}`;
  // A limit of dtest says nothing about the system.
  const usable = rows.filter(({ isGeneratorLimited }) => isGeneratorLimited !== true);
  if (usable.length === 0) {
    const sentence = `inconclusive: dtest itself limited the ${pair}; ${adviseOnLimit(rows)}`;
    return { outcome: 'inconclusive', sentence };
  }
  const limited = rows.length - usable.length;
  const note = limited === 0 ? '' : `; ${plural(limited, 'limited cell')} left out`;
  const different = usable.filter(({ outcome }) => outcome === 'different');
  if (different.length > 0) {
    const sentence = `${candidate}: ${describeDifference(different, baseline)}`;
    const errors = different.map((row) => describeErrors(row)).find((text) => text !== '') ?? '';
    const scope = usable.length === 1 ? '' : ` in ${different.length} of ${usable.length} cells`;
    return { outcome: 'different', sentence: `${sentence}${scope}${errors}${note}` };
  }
  const open = usable.filter(({ outcome }) => outcome === 'inconclusive');
  if (open.length === 0) {
    const margin = rows[0]?.change?.kind === 'percent' ? `${comparison.marginPercent} %` : '1';
    return { outcome: 'equivalent', sentence: `equivalent: ${pair}, within ${margin}${note}` };
  }
  const advice = formatRoundsNeeded(open, comparison);
  return { outcome: 'inconclusive', sentence: `inconclusive: ${pair}; ${advice}${note}` };
}

function describeDifference(rows: readonly ComparedMetric[], baseline: string): string {
  const { figure = '' } = rows[0] ?? {};
  const changes = rows.flatMap(({ change }) => change ?? []);
  changes.sort((one, other) => one.estimate - other.estimate);
  if (changes[0]?.kind === 'points') {
    return `${figure} ${formatRange(changes.map(formatEstimate))} relative to ${baseline}`;
  }
  const factors = changes.map(({ estimate }) => formatFactor(1 + estimate / 100));
  return `${formatRange(factors)} times ${baseline}'s ${figure}`;
}

function formatRange(sorted: readonly string[]): string {
  return [...new Set([sorted[0], sorted.at(-1)])].join(' to ');
}

/**
 * Returns the color of a comparison. Only gates that are conclusively met, improvements and
 * equivalence are `valid`; an inconclusive result never is.
 */
export function chooseTone({ exitCode, gates, rows, overall = [] }: Comparison): Validity {
  if (exitCode !== exitCodes.valid) return exitCode === exitCodes.unknown ? 'unknown' : 'invalid';
  if (gates.length > 0) return 'valid';
  const primary = rows.filter(
    ({ isPrimary, isGeneratorLimited }) => isPrimary && isGeneratorLimited !== true,
  );
  if ([...overall, ...primary].some(({ verdict }) => verdict === 'worse')) return 'invalid';
  if ([...overall, ...primary].some((row) => describeErrors(row) !== '')) return 'unknown';
  const isSettled =
    primary.length > 0 && primary.every(({ outcome }) => outcome !== 'inconclusive');
  return isSettled ? 'valid' : 'unknown';
}

/** Says in what the systems were not on equal terms, one sentence for each term. */
export function listUnequal({ unequal = [] }: Comparison): string[] {
  return unequal.map((term) => `unequal ${term}`);
}

/** Lists the headlines that the comparison's one-sentence summary does not already state. */
export function listOtherHeadlines(comparison: Comparison): string[] {
  return listComparisonHeadlines(comparison)
    .map(({ sentence }) => sentence)
    .filter((sentence) => sentence !== comparison.reason);
}
