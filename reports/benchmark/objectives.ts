import type { Bench, ObjectiveFound } from '../../core/run/bench.ts';
import type { Headline } from '../comparison/headlines.ts';
import { count, plural } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { describeSearch, formatParametersId } from './cell-labels.ts';
import { findLimit } from './cells.ts';

/**
 * States the result of a rate search. It is inconclusive if dtest itself limited the lowest
 * rate that missed the objective, because the system may sustain more.
 */
export function describeObjective(
  bench: Bench,
  objective: ObjectiveFound,
): Pick<Headline, 'sentence'> & { readonly outcome?: 'inconclusive' } {
  const { subject, objective: text, rate, tried } = objective;
  const conditions = describeSearch(bench, objective);
  const where = conditions === '' ? subject : `${subject} (${conditions})`;
  const [missed] = tried
    .filter((each) => !each.met && each.rate > (rate ?? 0))
    .sort((one, other) => one.rate - other.rate);
  if (missed !== undefined && isLimited(bench, objective, missed.rate)) {
    const met = rate === null ? '' : `, after it was met at ${count(rate)}/s`;
    const sentence = `inconclusive: dtest itself limited ${where} in the search for ${text}${met}`;
    return { sentence, outcome: 'inconclusive' };
  }
  const found = rate === null ? 'at none of the rates' : `up to ${count(rate)} operations/s`;
  const rates = plural(new Set(tried.map((each) => each.rate)).size, 'rate');
  const why =
    missed?.why === undefined ? '' : `; at ${count(missed.rate)}/s ${oneLine(missed.why, 200)}`;
  const advice =
    rate === null && missed !== undefined && missed.rate > 1
      ? `; rates below ${count(missed.rate)}/s need a longer --time`
      : '';
  return { sentence: `${where} meets ${text} ${found} (${rates} tried${why}${advice})` };
}

/** Returns whether dtest itself limited every round of the search at this rate. */
function isLimited(
  { cells, rounds }: Bench,
  { subject, conditions }: ObjectiveFound,
  rate: number,
): boolean {
  const cell = cells.find(
    (each) =>
      each.subject === subject &&
      formatParametersId(each) === conditions &&
      each.load.kind === 'open' &&
      each.load.rate === rate,
  );
  const own = rounds.filter((round) => round.cell === cell?.id);
  return own.length > 0 && own.every((round) => findLimit([round]) !== null);
}
