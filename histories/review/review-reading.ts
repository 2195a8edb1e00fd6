// Checks a history under each of its plausible readings, and describes the result.
import { describeNonEmptyStart } from '../../checkers/models/etcd-start.ts';
import { models } from '../../checkers/models/index.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { explain } from '../../reports/explanation/explain.ts';
import type { Explanation } from '../../reports/explanation/explanation.ts';
import { checkHistory } from '../check/check-history.ts';
import { type CheckOutcome, type CheckRequest, unknown } from '../check/check-request.ts';
import { isInputError } from '../check/input-errors.ts';
import type { OpenedHistory } from '../check/opened-history.ts';
import { addAdvice } from '../check/unrecognized.ts';
import type { Ambiguity, Answer, Reading } from '../mapping/ambiguity.ts';
import { listAmbiguities } from './ambiguities.ts';
import {
  type Agreement,
  type Disagreement,
  type Trial,
  combine,
  compareReadings,
} from './compare-readings.ts';
import { listResultFields } from './nested-results.ts';
import { listFlags } from './reading-flags.ts';
import { describeUnwrittenReads } from './unwritten-reads.ts';

export interface ReviewedOutcome extends CheckOutcome {
  readonly explanation?: Explanation;
}

/** A hint cannot change the verdict, so its search gets a fraction of the default limit. */
const maxHintSteps = 2_000_000;

/** Like `checkHistory`, but the verdict is unknown if another plausible reading of the file overturns it. */
export async function checkAndReview(
  history: OpenedHistory,
  request: CheckRequest,
): Promise<ReviewedOutcome> {
  const first = await runTrial(history, request);
  const outcome = first.result;
  if (outcome.verdict.checker === 'input') {
    const { findAdvice } = await import('./advice.ts');
    const isMapped = history.flags.mappingFunction !== undefined;
    return addAdvice(outcome, isMapped ? [] : findAdvice(history, request.signal));
  }
  if (isRejected(outcome)) return await adviseResultFields(history, request, outcome);
  const otherStart = describeOtherStart(outcome);
  if (otherStart !== null) {
    return { ...outcome, verdict: unknown(otherStart, outcome.verdict.checker) };
  }
  const skipped = new Set<string>();
  const comparison = await compareReadings(first, async (reading, purpose) => {
    // Sorting and other checkers need the whole history in memory, which a stream is meant to avoid.
    if (outcome.basis?.isStreamed === true && (reading.sort ?? reading.checker) !== undefined) {
      skipped.add(`${formatFlags(reading)} may change the verdict, but was not tried on a stream`);
      return null;
    }
    const budget = { ...(purpose === 'hint' && { maxSteps: maxHintSteps }), ...request.budget };
    const trial = await tryReading(history, { ...request, budget }, reading);
    // A hint need only remove the violation, even if the rest proves nothing.
    return purpose === 'hint' && trial?.result.basis?.isViolated === false
      ? { ...trial, valid: 'valid' }
      : trial;
  });
  const noted = { ...outcome, notes: [...outcome.notes, ...skipped] };
  if (comparison.kind === 'disagreement') return askQuestion(noted, comparison, request);
  return first.valid === 'invalid' ? explainViolation(noted, comparison, request) : noted;
}

async function runTrial(
  history: OpenedHistory,
  request: CheckRequest,
): Promise<Trial<CheckOutcome>> {
  const result = await checkHistory(history, request);
  return {
    result,
    valid: result.verdict.valid,
    listAmbiguities: () => listAmbiguities(history, request.selection, result),
  };
}

/** Returns null if the file or the model does not allow the reading. */
async function tryReading(
  history: OpenedHistory,
  request: CheckRequest,
  reading: Reading,
): Promise<Trial<CheckOutcome> | null> {
  const { checkers, model, options } = request.selection;
  const selection = {
    checkers: reading.checker === undefined ? checkers : [reading.checker],
    model: reading.model === undefined ? model : models[reading.model],
    options: { ...options, ...reading.options },
  };
  try {
    const trial = await runTrial(history.reread(reading), { ...request, selection });
    return isRejected(trial.result) && reading.model !== undefined ? null : trial;
  } catch (error) {
    if (isInputError(error)) return null;
    throw error;
  }
}

/** A search that gives up has details. A checker or a model that rejects the operations has none. */
function isRejected({ chosen, verdict }: CheckOutcome): boolean {
  return chosen !== null && verdict.valid === 'unknown' && verdict.details === undefined;
}

/** Names the fields of the results with which a rejected history could be checked. */
async function adviseResultFields(
  history: OpenedHistory,
  request: CheckRequest,
  outcome: CheckOutcome,
): Promise<CheckOutcome> {
  const { verdict } = outcome;
  if (request.signal.aborted || history.flags.mappingFunction !== undefined) return outcome;
  const budget = { maxSteps: maxHintSteps, ...request.budget };
  const flags: string[] = [];
  for (const reading of listResultFields(history)) {
    const trial = await tryReading(history, { ...request, budget }, reading);
    if (trial !== null && trial.valid !== 'unknown') flags.push(formatFlags(reading));
  }
  if (flags.length === 0) return outcome;
  const summary = `${verdict.summary}; if one field of a response is the result, use ${flags.join(' or ')}`;
  return { ...outcome, verdict: { ...verdict, summary } };
}

/** Says why a violation is no evidence, if the system did not start in the model's only initial state. */
function describeOtherStart({ chosen, verdict, basis }: CheckOutcome): string | null {
  if (chosen?.model !== 'etcd' || verdict.valid !== 'invalid' || basis === undefined) return null;
  return describeNonEmptyStart(basis.events());
}

function askQuestion(
  outcome: CheckOutcome,
  { choice, trial }: Disagreement<CheckOutcome>,
  { onVerdict }: CheckRequest,
): CheckOutcome {
  const { question, alternatives, assumed } = choice.ambiguity;
  const cases = [
    { condition: choice.condition, verdict: trial?.result.verdict },
    { condition: 'as it was read', verdict: outcome.verdict },
  ];
  const consequences = cases.map(({ condition, verdict }) => {
    if (verdict === undefined) return `${condition}, the history has not been checked`;
    onVerdict?.(verdict);
    return `${condition}, the history is ${verdict.valid}${verdict.valid === 'valid' ? '' : `: ${verdict.summary}`}`;
  });
  const choices = [...alternatives, { condition: 'otherwise', reading: assumed }].map(
    publishAnswer,
  );
  const summary = `${question} The verdict depends on it: use ${choices.map(({ flags }) => flags).join(' or ')}`;
  const details = { unrecognized: [], advice: [], choices };
  return {
    ...outcome,
    verdict: { checker: 'input', valid: 'unknown', summary, details },
    notes: [...outcome.notes, ...consequences],
  };
}

/** Finds the evidence of a violation that every reading has, unless the request omits it. */
function explainViolation(
  outcome: CheckOutcome,
  { result, dominant, checked, hint }: Agreement<CheckOutcome>,
  { omitsEvidence = false, onVerdict }: CheckRequest,
): ReviewedOutcome {
  const { checker, valid } = result.verdict;
  if (omitsEvidence && checker === 'linearizable' && hint === undefined) {
    const summary = 'not linearizable; check this file alone to see why';
    return { ...outcome, verdict: { checker, valid, summary } };
  }
  onVerdict?.(result.verdict);
  const notes = [...outcome.notes, ...describeUnwrittenReads(result)];
  let verdict: Verdict = result.verdict;
  if (dominant[0] !== undefined) {
    notes.push(
      `${dominant[0].ambiguity.question} The history is invalid either way; the evidence shows it as read with ${formatFlags(combine(dominant))}`,
    );
  }
  const other = checked.find(({ reading }) => reading.model !== undefined)?.reading;
  if (other?.model !== undefined) {
    notes.push(
      `the history is invalid as ${other.model} too, but the evidence applies only to the guessed model`,
    );
    const sibling = { model: other.model, flags: formatFlags(other) };
    verdict = { ...verdict, details: { ...verdict.details, sibling } };
  }
  if (hint !== undefined) {
    notes.push(describeHint(hint.ambiguity));
    const choices = hint.ambiguity.alternatives.map(publishAnswer);
    verdict = { ...verdict, details: { ...verdict.details, choices } };
  }
  const { basis } = result;
  const hasEvents = basis !== undefined && !basis.isStreamed && !omitsEvidence;
  const explanation = hasEvents ? explain({ history: basis, results: { verdict } }) : null;
  return { ...outcome, verdict, notes, ...(explanation && { explanation }) };
}

function describeHint({ question, alternatives: [{ reading }] }: Ambiguity): string {
  return `${question} The violation disappears with ${formatFlags(reading)}`;
}

function publishAnswer({ condition, reading }: Answer): Record<'condition' | 'flags', string> {
  return { condition, flags: formatFlags(reading) };
}

function formatFlags(reading: Reading): string {
  return listFlags(reading).join(' ');
}
