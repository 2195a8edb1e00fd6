// Checks a history, and then what its reader left open: unrecognized input and signals that disagree.
import { type Remedy, type Rival, translate } from '../mapping/findings.ts';
import type { Validity, Verdict } from '../../core/verdict.ts';
import { checkHistory } from '../check/check-history.ts';
import type { CheckOutcome, CheckRequest } from '../check/check-request.ts';
import { checkerOptions } from '../check/checker-options.ts';
import { isInputError } from '../check/input-errors.ts';
import type { OpenedHistory } from '../check/opened-history.ts';
import { confirmsViolation, maxAlternativeSteps } from './try-alternatives.ts';
import { addAdvice } from '../check/unrecognized.ts';

/** Each one costs a check of the whole history. */
const maxSeparateQuestions = 3;
const maxSpeculations = 32;

const rivalEvidenceNote =
  'the evidence below shows the history as read with those flags, so it may differ from the file';

/** Like `checkHistory`, but the verdict is unknown if another reading of the file overturns it. */
export async function checkAndReview(
  history: OpenedHistory,
  request: CheckRequest,
): Promise<CheckOutcome> {
  const rivals: Rival[] = [];
  const first = await checkHistory(collectRivals(history, rivals), request);
  const { true: speculations = [], false: supported = [] } = Object.groupBy(
    rivals,
    ({ isSpeculative = false }) => `${isSpeculative}`,
  );
  let outcome = await reviewReading(history, request, { outcome: first, rivals: supported });
  if (outcome.verdict.checker !== 'input' && findValidity(outcome) === 'invalid') {
    const verdict = await trySpeculations(history, request, speculations);
    if (verdict !== undefined) outcome = { ...first, verdict };
  }
  if (outcome.verdict.valid === 'invalid') return outcome;
  // A later doubt withdraws the verdict that this note is about.
  return { ...outcome, notes: outcome.notes.filter((note) => !confirmsViolation(note)) };
}

async function reviewReading(
  history: OpenedHistory,
  request: CheckRequest,
  { outcome, rivals }: { readonly outcome: CheckOutcome; readonly rivals: readonly Rival[] },
): Promise<CheckOutcome> {
  const doubt =
    (await doubtKeys(history, request, outcome)) ??
    (await doubtRefusals(history, request, outcome));
  if (doubt !== undefined) return { ...outcome, verdict: doubt };
  const { checker } = outcome.verdict;
  const valid = findValidity(outcome);
  const threats = rivals.filter(
    ({ threatens }) => threatens === valid || (threatens === 'either' && valid !== 'unknown'),
  );
  if (checker !== 'input' && threats.length === 0) return outcome;
  const { findAdvice, formatRemedy, mergeRemedies } = await import('./advice.ts');
  if (threats.length === 0) {
    return addAdvice(
      outcome,
      history.mappingFunction === undefined ? findAdvice(history, request.signal) : [],
    );
  }
  const format = (remedies: readonly Remedy[]): string =>
    formatRemedy(remedies.reduce(mergeRemedies, {})).join(' ');
  // Sorting needs the whole history in memory, which a stream is meant to avoid.
  const { tried = [], skipped = [] } = Object.groupBy(threats, ({ remedy }) =>
    request.stream && remedy.sort !== undefined ? 'skipped' : 'tried',
  );
  const notes = [
    ...outcome.notes,
    ...skipped.map(({ problem, remedy }) => `${problem}; ${format([remedy])} was not tried`),
  ];
  let result: CheckOutcome = { ...outcome, notes };
  for (const group of groupRivals(tried)) {
    const { problem } = group[0] as Rival;
    const remedy = group.map((rival) => rival.remedy).reduce(mergeRemedies);
    const flags = format([remedy]);
    const other = await checkWithRemedy(history, request, remedy);
    if (other === undefined) continue;
    if (findValidity(other) === valid) {
      // The open question may be about yet another initial value.
      if (remedy.init !== undefined && outcome.verdict.valid === 'unknown') continue;
      // A violation that does not depend on the doubt is the better evidence.
      const { verdict, explanation } = valid === 'invalid' ? other : outcome;
      const note = `${problem}; the verdict is the same with ${flags}`;
      result = {
        ...outcome,
        verdict,
        ...(explanation && { explanation }),
        notes: [...notes, note, ...(valid === 'invalid' ? [rivalEvidenceNote] : [])],
      };
      continue;
    }
    const open = group.flatMap(({ choice }) => choice ?? []);
    const confirmation = format(open.map(({ otherwise }) => otherwise));
    const isChoice = open.length === group.length;
    const own = isChoice ? `with ${confirmation}` : 'as it was read';
    const summary = `${problem}; the history is ${valid} ${own}, but ${other.verdict.valid} with ${flags}`;
    const choices = [
      { condition: [...new Set(open.map(({ condition }) => condition))].join(', and '), flags },
      { condition: 'otherwise', flags: confirmation },
    ];
    const next = isChoice ? { advice: [], choices } : { advice: ['--write-mapping'] };
    const details = { unrecognized: [], ...next };
    return { ...outcome, verdict: { checker: 'input', valid: 'unknown', summary, details } };
  }
  return result;
}

/** Returns an unknown verdict if one of these readings makes an invalid history valid. */
async function trySpeculations(
  history: OpenedHistory,
  request: CheckRequest,
  rivals: readonly Rival[],
): Promise<Verdict | undefined> {
  const silent = { ...request, omitsEvidence: true, onVerdict: undefined };
  const distinct = Map.groupBy(rivals, ({ remedy }) => JSON.stringify(remedy));
  for (const group of [...distinct.values()].slice(0, maxSpeculations)) {
    const { problem, remedy, choice } = group[0] as Rival;
    if (choice === undefined) continue;
    if ((await checkWithRemedy(history, silent, remedy))?.verdict.valid !== 'valid') continue;
    const { formatRemedy } = await import('./advice.ts');
    const flags = formatRemedy(remedy).join(' ');
    const confirmation = formatRemedy(choice.otherwise).join(' ');
    const summary = `${problem}; the history is invalid with ${confirmation}, but valid with ${flags}`;
    const choices = [
      { condition: choice.condition, flags },
      { condition: 'otherwise', flags: confirmation },
    ];
    const details = { unrecognized: [], advice: [], choices };
    return { checker: 'input', valid: 'unknown', summary, details };
  }
  return undefined;
}

/** Returns undefined if the file or the model does not allow the remedy. */
async function checkWithRemedy(
  history: OpenedHistory,
  request: CheckRequest,
  remedy: Remedy,
): Promise<CheckOutcome | undefined> {
  const { init } = remedy;
  const options = { ...request.selection.options, ...(init !== undefined && { init }) };
  const selection = { ...request.selection, options };
  try {
    return await checkHistory(history.reread(remedy), { ...request, selection });
  } catch (error) {
    if (isInputError(error)) return undefined;
    throw error;
  }
}

/** Returns an unknown verdict if the violation disappears when a mapping's key gets another field. */
async function doubtKeys(
  history: OpenedHistory,
  request: CheckRequest,
  { verdict, chosen }: CheckOutcome,
): Promise<Verdict | undefined> {
  const { mappingFunction } = history;
  if (verdict.valid !== 'invalid' || chosen?.guessed !== true || chosen.model === null) return;
  if (mappingFunction === undefined || request.stream) return;
  const { findOmittedKey } = await import('./omitted-key.ts');
  const found = findOmittedKey(history, mappingFunction);
  if (found === undefined) return;
  if ((await checkHistory(found.history, request)).verdict.valid !== 'valid') return;
  const summary = `the history is invalid as it was mapped, but valid if ${found.code} is the key or a part of it`;
  const choices = [{ condition: 'if so', flags: '--write-mapping' }];
  const details = { unrecognized: [], advice: [], choices };
  return { checker: 'input', valid: 'unknown', summary, details };
}

/**
 * Returns an unknown verdict if a history is valid only because its refused cas operations were dropped.
 * If the mapping gives other operations the outcome `fail` too, that is an error rather than a refusal.
 */
async function doubtRefusals(
  history: OpenedHistory,
  request: CheckRequest,
  { verdict, chosen, counts }: CheckOutcome,
): Promise<Verdict | undefined> {
  const { selection, budget } = request;
  if (verdict.valid !== 'valid' || (counts?.cas?.fail ?? 0) === 0) return;
  if (history.mappingFunction === undefined || request.stream) return;
  const checkers = checkerOptions['failed-cas']?.checkers ?? [];
  if ('failedCas' in selection.options || !checkers.some((name) => chosen?.names.includes(name)))
    return;
  const strict = await checkHistory(history.reread(translate('outcome', 'assumed-fail', 'info')), {
    ...request,
    selection: { ...selection, options: { ...selection.options, failedCas: 'assert' } },
    budget: { maxSteps: maxAlternativeSteps, ...budget },
    onVerdict: undefined,
  });
  const { cas, ...others } = strict.counts ?? {};
  if (strict.verdict.valid !== 'invalid' || Object.values(others).some(({ fail }) => fail > 0))
    return;
  const summary =
    'a cas failed although its key had the expected value; the history is valid with --failed-cas drop, but invalid with --failed-cas assert';
  // An assumed failure may be an error, which says nothing about the value.
  const rest = cas?.fail === counts?.cas?.fail ? '' : ' --map-value outcome:assumed-fail=info';
  const choices = [
    {
      condition: "if 'fail' means that the comparison failed",
      flags: `--failed-cas assert${rest}`,
    },
    { condition: 'otherwise', flags: '--failed-cas drop' },
  ];
  const details = { unrecognized: [], advice: [], choices };
  return { checker: 'input', valid: 'unknown', summary, details };
}

/** Each question is tried alone, so that the user is asked only what matters, and then all together. */
function groupRivals(rivals: readonly Rival[]): readonly (readonly Rival[])[] {
  const groups = [...Map.groupBy(rivals, ({ choice }) => choice?.condition).values()];
  if (groups.length <= 1) return groups;
  return groups.length > maxSeparateQuestions ? [rivals] : [...groups, rivals];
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
