import { exitCodes } from '../../core/exit-codes.ts';
import type { Validity } from '../../core/verdict.ts';
import { plural } from '../format.ts';
import { shorten } from '../markup/visible.ts';
import type { ComparedMetric, Comparison, MetricOutcome } from './comparison.ts';
import { formatEstimate, formatFactor, formatRoundsNeeded } from './format.ts';

/** What a comparison says about one metric of one candidate, over all cells. */
export interface Finding {
  readonly outcome: MetricOutcome;
  /** One sentence without a full stop. */
  readonly sentence: string;
}

type Compared = Pick<Comparison, 'kind' | 'things' | 'rows' | 'marginPercent'>;

/** Summarizes each candidate's primary metrics. Differences come first. */
export function listFindings(comparison: Compared): Finding[] {
  const primary = comparison.rows.filter(({ isPrimary }) => isPrimary);
  const groups = Map.groupBy(primary, ({ thing, figure }) => JSON.stringify([thing, figure]));
  const order: readonly MetricOutcome[] = ['different', 'inconclusive', 'equivalent'];
  return [...groups.values()]
    .map((rows) => summarizeCells(rows, comparison))
    .sort((one, other) => order.indexOf(one.outcome) - order.indexOf(other.outcome));
}

function summarizeCells(rows: readonly ComparedMetric[], comparison: Compared): Finding {
  const { thing = '', figure = '' } = rows[0] ?? {};
  const candidate = shorten(thing, 60);
  const baseline = shorten(comparison.things[0]?.label ?? '', 60);
  const pair = `${figure} of ${candidate} and ${baseline}`;
  // The load generator's limit says nothing about the system.
  const usable = rows.filter(({ isGeneratorLimited }) => isGeneratorLimited !== true);
  if (usable.length === 0) {
    const sentence = `inconclusive: the load generator limited the ${pair}; use more --threads or cores`;
    return { outcome: 'inconclusive', sentence };
  }
  const limited = rows.length - usable.length;
  const note = limited === 0 ? '' : `; ${plural(limited, 'generator-limited cell')} left out`;
  const different = usable.filter(({ outcome }) => outcome === 'different');
  if (different.length > 0) {
    const sentence = describeDifference(different, { candidate, baseline });
    const scope = usable.length === 1 ? '' : ` in ${different.length} of ${usable.length} cells`;
    return { outcome: 'different', sentence: `${sentence}${scope}${note}` };
  }
  const open = usable.filter(({ outcome }) => outcome === 'inconclusive');
  if (open.length === 0) {
    const margin = rows[0]?.change?.kind === 'percent' ? `${comparison.marginPercent} %` : '1';
    return { outcome: 'equivalent', sentence: `equivalent: ${pair}, within ${margin}${note}` };
  }
  const needed = open.map(({ roundsNeeded }) => roundsNeeded);
  const advice = formatRoundsNeeded(needed, comparison.kind);
  return { outcome: 'inconclusive', sentence: `inconclusive: ${pair}; ${advice}${note}` };
}

interface Names {
  readonly candidate: string;
  readonly baseline: string;
}

/** Names the side with the larger values first, so that the factors are above 1. */
function describeDifference(
  rows: readonly ComparedMetric[],
  { candidate, baseline }: Names,
): string {
  const { figure = '' } = rows[0] ?? {};
  const changes = rows.flatMap(({ change }) => change ?? []);
  changes.sort((one, other) => one.estimate - other.estimate);
  if (changes[0]?.kind === 'points') {
    return `${candidate}: ${figure} ${formatRange(changes.map(formatEstimate))} relative to ${baseline}`;
  }
  const ratios = changes.map(({ estimate }) => 1 + estimate / 100);
  const isSmaller = ratios.every((ratio) => ratio < 1);
  const factors = isSmaller ? ratios.map((ratio) => 1 / ratio).reverse() : ratios;
  const [larger, smaller] = isSmaller ? [baseline, candidate] : [candidate, baseline];
  return `${larger}: ${formatRange(factors.map(formatFactor))} times ${smaller}'s ${figure}`;
}

function formatRange(sorted: readonly string[]): string {
  return [...new Set([sorted[0], sorted.at(-1)])].join(' to ');
}

/** A system's place in the ranking. */
export interface Ranked {
  readonly label: string;
  /** The geometric mean of its ratios to the baseline, over the cells. */
  readonly ratio: number;
}

/**
 * Orders the systems by the first primary metric, the best first, over the cells in which the load
 * generator limited none of them. Returns null if there is no such cell.
 */
export function rankSystems({
  things,
  rows,
}: Compared): { readonly metric: string; readonly systems: Ranked[] } | null {
  const first = rows.find(({ isPrimary, change }) => isPrimary && change?.kind === 'percent');
  if (first === undefined) return null;
  const [baseline, ...candidates] = things.map(({ label }) => label);
  const cells = Map.groupBy(
    rows.filter(({ figure }) => figure === first.figure),
    ({ cell }) => cell,
  );
  const comparable = [...cells.values()].filter(
    (cell) =>
      cell.length === candidates.length &&
      cell.every(
        ({ change, isGeneratorLimited }) => change !== null && isGeneratorLimited !== true,
      ),
  );
  if (comparable.length === 0) return null;
  const systems = candidates.map((label, at) => {
    const logs = comparable.map((cell) => Math.log1p((cell[at]?.change?.estimate ?? 0) / 100));
    return { label, ratio: Math.exp(logs.reduce((sum, each) => sum + each, 0) / logs.length) };
  });
  const direction = first.better === 'higher' ? -1 : 1;
  return {
    metric: first.figure,
    systems: [{ label: baseline ?? '', ratio: 1 }, ...systems].sort(
      (one, other) => direction * (one.ratio - other.ratio),
    ),
  };
}

/** Formats the ranking as one line, or returns null if there is none. */
export function formatRanking(comparison: Compared): string | null {
  const ranking = rankSystems(comparison);
  if (ranking === null) return null;
  const places = ranking.systems.map(
    ({ label, ratio }) => `${shorten(label, 60)} ${formatFactor(ratio)}×`,
  );
  return `measured ${ranking.metric}, best first: ${places.join(', ')}`;
}

/**
 * Returns the color of a comparison. Only gates that are conclusively met, improvements and
 * equivalence are `valid`; an inconclusive result never is.
 */
export function chooseTone({ exitCode, gates, rows }: Comparison): Validity {
  if (exitCode !== exitCodes.valid) return exitCode === exitCodes.unknown ? 'unknown' : 'invalid';
  if (gates.length > 0)
    return gates.some(({ isInconclusive }) => isInconclusive) ? 'unknown' : 'valid';
  const primary = rows.filter(
    ({ isPrimary, isGeneratorLimited }) => isPrimary && isGeneratorLimited !== true,
  );
  if (primary.some(({ verdict }) => verdict === 'worse')) return 'invalid';
  const isSettled =
    primary.length > 0 && primary.every(({ outcome }) => outcome !== 'inconclusive');
  return isSettled ? 'valid' : 'unknown';
}

/** Lists the findings that the comparison's one-sentence summary does not already state. */
export function listOtherFindings(comparison: Comparison): string[] {
  return listFindings(comparison)
    .map(({ sentence }) => sentence)
    .filter((sentence) => sentence !== comparison.reason);
}
