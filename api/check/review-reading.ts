// Checks a history, and then what its reader left open: unrecognized input and signals that disagree.
import type { Rival } from '../../checkers/formats/mapping/findings.ts';
import type { Validity } from '../../core/verdict.ts';
import { checkHistory } from './check-history.ts';
import type { CheckOutcome, CheckRequest } from './check-request.ts';
import { isInputError } from './input-errors.ts';
import type { OpenedHistory } from './opened-history.ts';
import { addAdvice } from './unrecognized.ts';

/** Like `checkHistory`, but the verdict is unknown if another reading of the file overturns it. */
export async function checkAndReview(
  history: OpenedHistory,
  request: CheckRequest,
): Promise<CheckOutcome> {
  const rivals: Rival[] = [];
  const outcome = await checkHistory(collectRivals(history, rivals), request);
  const { checker } = outcome.verdict;
  const valid = findValidity(outcome);
  const threats = rivals.filter(({ threatens }) => threatens === valid);
  const [first] = threats;
  if (checker !== 'input' && first === undefined) return outcome;
  const { findAdvice, formatRemedy, mergeRemedies } = await import('./advice.ts');
  if (first === undefined) {
    return addAdvice(
      outcome,
      history.hasMappingFunction ? [] : findAdvice(history, request.signal),
    );
  }
  const remedy = threats.map((rival) => rival.remedy).reduce(mergeRemedies);
  const flags = formatRemedy(remedy).join(' ');
  // Sorting needs the whole history in memory, which a stream is meant to avoid.
  if (request.stream && remedy.sort !== undefined)
    return { ...outcome, notes: [...outcome.notes, `${first.problem}; ${flags} was not tried`] };
  const other = await checkHistory(history.reread(remedy), request).catch((error: unknown) => {
    if (isInputError(error)) return undefined;
    throw error;
  });
  if (other === undefined) return outcome;
  if (findValidity(other) === valid) {
    // A violation that does not depend on the doubt is the better evidence.
    const note = `${first.problem}; the verdict is the same with ${flags}`;
    const { verdict } = valid === 'invalid' ? other : outcome;
    return { ...outcome, verdict, notes: [...outcome.notes, note] };
  }
  const own = remedy.sort === undefined ? 'as it was read' : 'with --sort no';
  const summary = `${first.problem}; the history is ${valid} ${own}, but ${other.verdict.valid} with ${flags}`;
  const advice = remedy.sort === undefined ? ['--write-mapping'] : [];
  const choices = [
    { condition: 'if all times come from one clock', flags },
    { condition: 'otherwise', flags: '--sort no' },
  ];
  const details = { unrecognized: [], advice, ...(remedy.sort === 'time' && { choices }) };
  return { ...outcome, verdict: { checker: 'input', valid: 'unknown', summary, details } };
}

/** A violation that an alternative would explain is still one, for the comparison of two readings. */
function findValidity({ verdict }: CheckOutcome): Validity {
  return verdict.details?.choices === undefined ? verdict.valid : 'invalid';
}

function collectRivals(history: OpenedHistory, rivals: Rival[]): OpenedHistory {
  return {
    ...history,
    events: (listeners) => history.events({ ...listeners, onRival: (each) => rivals.push(each) }),
    arranged() {
      rivals.length = 0;
      return collectRivals(history.arranged(), rivals);
    },
  };
}
