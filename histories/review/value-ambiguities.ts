// A value that was read but never written is a violation, unless it is an initial value, a placeholder, or a
// written value in another form.
import { formatValue, valueKey } from '../../checkers/models/value.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { isRead, someEvent } from '../check/accesses.ts';
import { inferFirstValues } from '../check/first-values.ts';
import { type Ambiguity, type Reading, ifSo, translate } from '../mapping/ambiguity.ts';
import { lookUpValue, statusValues, transportError } from '../mapping/conventions.ts';
import { isCustomLayout, isTranslated, isZero, nameField } from '../mapping/layout.ts';
import {
  type CheckedHistory,
  confirmGuess,
  isGuessed,
  singleValueModels,
} from './checked-history.ts';
import { type ValueSurvey, surveyValues } from './unwritten-reads.ts';
import { listValueConversions } from './value-conversions.ts';

/** Lists the other meanings of a history's values, the likeliest first. */
export function* listValueAmbiguities(history: CheckedHistory): Generator<Ambiguity> {
  const survey = surveyValues(history.events);
  const { model, names } = history.chosen;
  yield* listValueConversions(history, survey);
  if (
    singleValueModels.has(model) ||
    ['fifo-queue', 'priority-queue', 'stack'].includes(model ?? '')
  )
    yield* listPlaceholders(history, survey);
  if (singleValueModels.has(model) || (isGuessed(history) && names.includes('rw-register')))
    yield* listInitialValues(history, survey);
  if (singleValueModels.has(model) && isGuessed(history)) yield* listZeroValues(history);
}

/** A value that is read before any write may be the initial value. */
function* listInitialValues(
  history: CheckedHistory,
  { written, hasRepeatedWrites }: ValueSurvey,
): Generator<Ambiguity> {
  const { events, chosen, options, flags } = history;
  if (options.init !== undefined || flags.firstValues !== undefined) return;
  const first = inferFirstValues({ events: () => events });
  const [init, ...others] = first.values;
  const assumed = chosen.model === 'kv-string' ? '' : null;
  if (init === undefined || (init === assumed && others.length === 0)) return;
  const isUniform = others.length === 0 && !first.hasEmptyKey && first.transaction === null;
  // If each value is written once, one that is also read earlier comes from another key or from the future.
  const mayPreexist = (value: Json): boolean =>
    value !== assumed && (hasRepeatedWrites || !written.has(valueKey(value)));
  const isPlausible =
    (isGuessed(history) && first.values.some(mayPreexist)) ||
    (chosen.guessed && isUniform && zeroValues.includes(init));
  // `--init` is also the value of a deleted key.
  const isShared = isUniform && (isZero(init) || !someEvent(events, ({ op }) => op === 'delete'));
  yield {
    question: isShared
      ? `was the initial value ${formatValue(init)}?`
      : 'was the first value that was read from each key its initial value?',
    assumed: { options: { init: assumed } },
    alternatives: ifSo(isShared ? { options: { init } } : { firstValues: 'unknown' }),
    threatens: 'invalid',
    kind: isPlausible ? 'dominant' : 'unlikely',
  };
}

/** What clients in typed languages have in place of null. */
const zeroValues: readonly Json[] = [0, '', false];

/** An absent key may be a zero in some records and null in others. */
function* listZeroValues(history: CheckedHistory): Generator<Ambiguity> {
  const { events, options, chosen } = history;
  const isReturned = (result: Json): boolean =>
    someEvent(events, ({ op, phase, value }) => phase === 'ok' && isRead(op) && value === result);
  const ask = (question: string, reading: Reading): Ambiguity => ({
    question,
    assumed: confirmGuess(history),
    alternatives: ifSo(reading),
    threatens: 'invalid',
    kind: 'independent',
  });
  const absent = [null, ...zeroValues].find(isReturned);
  if (absent === undefined) return;
  const isDefault = absent === (chosen.model === 'kv-string' ? '' : null);
  if (!isDefault && options.init === undefined && someEvent(events, ({ op }) => op === 'delete'))
    yield ask(`is an absent key read as ${formatValue(absent)}?`, { options: { init: absent } });
  for (const expected of absent === null ? zeroValues : [null]) {
    const isAffected = ({ op, value }: OpEvent): boolean =>
      op === 'cas' && Array.isArray(value) && value[0] === expected;
    if (!someEvent(events, isAffected) || isReturned(expected)) continue;
    const convert = (event: OpEvent): OpEvent =>
      isAffected(event)
        ? { ...event, value: (event.value as readonly Json[]).with(0, absent) }
        : event;
    yield ask(
      `does a cas from ${formatValue(expected)} expect an absent key, which is read as ${formatValue(absent)}?`,
      { conversions: [convert] },
    );
  }
}

/** Recorders write a value such as -1, "nil" or "TIMEOUT" for an absent key, an empty queue or an error. */
function* listPlaceholders(
  history: CheckedHistory,
  { written, unwritten }: ValueSurvey,
): Generator<Ambiguity> {
  const { layout, options, chosen } = history;
  if (layout === undefined || !isCustomLayout(layout)) return;
  const odd = unwritten.filter(
    ({ value }) =>
      !written.has(valueKey(value)) && value !== options.init && !isTranslated(layout, value),
  );
  const markers = odd.filter(({ value }) => looksLikeMarker(value) && !isErrorText(value));
  const writesWords = markers.length > 0 && [...written.values()].some(isWord);
  for (const read of odd) {
    const { op, value } = read;
    // The model's initial value covers a zero.
    if (op === 'txn' || (isZero(value) && singleValueModels.has(chosen.model))) continue;
    const mean = (outcome: string): Reading =>
      translate(`${nameField(layout, 'output')}@${op}`, value, outcome);
    const error = { condition: 'if it is an error', reading: mean('info') };
    const nothing = { condition: 'if it means "nothing"', reading: mean('not-found') };
    const common = {
      question: `${op} returned ${formatValue(value)}, which was never written; what does it mean?`,
      assumed: mean('ok'),
      threatens: 'invalid',
    } as const;
    if (isErrorText(value)) {
      yield { ...common, alternatives: [error, nothing], kind: 'dominant' };
    } else if (markers.length <= maxMarkers && markers.includes(read)) {
      // If clients write plain words too, only its recurrence sets such a word apart from data.
      const isLikeData = isWord(value) && writesWords && !read.hasSeveralKeys;
      yield { ...common, alternatives: [nothing], kind: isLikeData ? 'unlikely' : 'independent' };
      yield { ...common, alternatives: [error], kind: 'unlikely' };
    }
  }
}

/** A recorder has few placeholders. More values that were never written are data. */
const maxMarkers = 2;

function isErrorText(value: Json): boolean {
  if (typeof value !== 'string') return false;
  const [firstWord] = /[A-Za-z]+/.exec(value) ?? [];
  const signal = lookUpValue(statusValues, value) ?? lookUpValue(statusValues, firstWord);
  return signal === 'info' || signal === 'fail' || transportError.test(value);
}

/** Generated values are positive numbers or contain digits, whereas placeholders usually do not. */
function looksLikeMarker(value: Json): boolean {
  return typeof value === 'number' ? value <= 0 : !/\d/.test(JSON.stringify(value));
}

function isWord(value: Json): boolean {
  return typeof value === 'string' && /^\p{Ll}+$/u.test(value);
}
