// A violation is only as certain as the assumptions behind it. This file lists the other ways to
// understand a history; `try-alternatives.ts` checks them.
import type { Layout } from '../mapping/layout.ts';
import { minRecordedOperations } from '../record.ts';
import type { CheckerOptions } from '../../checkers/index.ts';
import type { HistoryEvent, OpEvent } from '../../core/event.ts';
import type { Json } from '../../core/json.ts';
import { valueKey } from '../../checkers/models/value.ts';
import { shellQuote } from '../../core/shell-quote.ts';
import { isRead, mapEvents, someEvent } from '../check/accesses.ts';
import type { Alternative } from './alternative.ts';
import type { ChosenChecker } from '../check/choose-checker.ts';
import { inferFirstValues, insertInitialWrites } from '../check/first-values.ts';
import { collectWrittenValues, listPlaceholders } from './placeholders.ts';
import { reinterpretEvents } from '../check/reinterpreted-events.ts';
import { listValueConversions } from './value-conversions.ts';

/** A history that is invalid, and how it was checked. */
export interface InvalidHistory {
  readonly events: Iterable<HistoryEvent>;
  readonly operations: number;
  readonly format: string;
  /** Undefined for the layouts of dtest and Jepsen, in which objects start empty and null means "nothing". */
  readonly customLayout: Layout | undefined;
  readonly chosen: ChosenChecker;
  /** The checker options that the user gave. */
  readonly options: CheckerOptions;
}

/** Whether a layout is neither dtest's nor Jepsen's. */
export function isCustomLayout({ dialect }: Layout): boolean {
  return dialect === 'custom' || dialect === 'function';
}

/** Whether neither a standard format nor the user says what the history means. */
export function isGuessed({ chosen, customLayout }: InvalidHistory): boolean {
  return chosen.guessed && customLayout !== undefined;
}

/** Lists the alternatives that the history suggests, the most likely first. Each is found on demand. */
export function* listAlternatives(history: InvalidHistory): Generator<Alternative> {
  const { chosen, events, format, options, customLayout } = history;
  yield* listValueConversions(events, isGuessed(history));
  if (singleValueModels.has(chosen.model) && isGuessed(history)) {
    yield* listOmittedZeros(events);
    yield* listExpectedZeros(events);
  }
  if (singleValueModels.has(chosen.model) && options.init === undefined) {
    yield* listInitialValues(history);
    if (isGuessed(history)) yield* listAbsentValues(history);
  }
  if (isGuessed(history) && chosen.names.includes('rw-register')) yield* listInitialValues(history);
  if (chosen.guessed) yield* listSiblings(history);
  if (isGuessed(history)) yield* listIncrementResults(events);
  if (customLayout !== undefined && verbatimModels.has(chosen.model)) {
    const init = options.init ?? (chosen.model === 'kv-string' ? '' : null);
    yield* listPlaceholders(events, init, customLayout);
  }
  const isRegister = chosen.model === 'register' || chosen.model === 'cas-register';
  if (isRegister && format.startsWith('jepsen') && hasLateNilRead(events, options.init)) {
    yield {
      effect: 'note',
      advice:
        'stricter than Jepsen: a read of nil means that the register was empty, whereas Knossos ignores such reads; --nil-reads unknown does the same',
      rewrite: (some) => reinterpretEvents(some, {}, 'unknown'),
    };
  }
}

/** Models whose objects hold one value. */
export const singleValueModels: ReadonlySet<string | null> = new Set([
  'register',
  'cas-register',
  'kv',
  'kv-string',
  'multi-register',
]);

/** Models whose results are values that were written, unless the history has appends. */
const verbatimModels: ReadonlySet<string | null> = new Set([
  ...singleValueModels,
  'fifo-queue',
  'stack',
]);

/** What clients in typed languages return for an absent key. */
const zeroValues: readonly Json[] = [0, '', false];

/** A value that is read before any write may be the initial value. */
function* listInitialValues(history: InvalidHistory): Generator<Alternative> {
  const { events, chosen } = history;
  const first = inferFirstValues({ events: () => events });
  const [value, ...others] = first.values;
  const isAssumed = chosen.model === 'kv-string' && value === '' && others.length === 0;
  if (value === undefined || isAssumed) return;
  const rewrite: Alternative['rewrite'] = (some) => insertInitialWrites(some, first);
  // In a handwritten history, a value that is written later is a read from the future.
  const written = collectWrittenValues(events);
  const isUnrecorded =
    isGuessed(history) &&
    (history.operations >= minRecordedOperations ||
      first.values.some((each) => !written.has(valueKey(each))));
  if (others.length > 0 || first.hasEmptyKey || first.transaction !== null) {
    const condition = 'the first value read from each key was its initial value';
    const effect = isUnrecorded ? 'doubt' : 'hint';
    yield { effect, ...advise(condition, '--first-values unknown'), rewrite, addsWrites: true };
    return;
  }
  const text = JSON.stringify(value);
  yield {
    effect: isUnrecorded || (chosen.guessed && zeroValues.includes(value)) ? 'doubt' : 'hint',
    ...advise(`the initial value was ${text}`, `--init ${shellQuote(text)}`),
    options: { init: value },
  };
}

/** Many encoders omit a zero, so a cas without an expected value may have expected the zero that reads return. */
function* listOmittedZeros(events: Iterable<HistoryEvent>): Generator<Alternative> {
  if (!someEvent(events, expects(null)) || isReturned(events, null)) return;
  for (const init of zeroValues.filter((zero) => isReturned(events, zero))) {
    const condition = `a cas without an expected value expects ${JSON.stringify(init)}`;
    yield { ...replaceExpected(condition, null, init), options: { init } };
  }
}

/** Conversely, a cas may expect a zero where a read returns null. */
function* listExpectedZeros(events: Iterable<HistoryEvent>): Generator<Alternative> {
  for (const zero of zeroValues.filter((each) => someEvent(events, expects(each)))) {
    if (!isReturned(events, null) || collectWrittenValues(events).has(valueKey(zero))) continue;
    yield replaceExpected(`a cas from ${JSON.stringify(zero)} expects an absent key`, zero, null);
  }
}

function expects(expected: Json): (event: OpEvent) => boolean {
  return ({ op, value }) => op === 'cas' && Array.isArray(value) && value[0] === expected;
}

function replaceExpected(condition: string, from: Json, to: Json): Alternative {
  const isAffected = expects(from);
  return {
    effect: 'doubt',
    advice: `if ${condition}, convert it with --write-mapping`,
    flags: '--write-mapping',
    rewrite: (some) =>
      mapEvents(some, (event) =>
        isAffected(event)
          ? { ...event, value: (event.value as readonly Json[]).with(0, to) }
          : event,
      ),
  };
}

function isReturned(events: Iterable<HistoryEvent>, result: Json): boolean {
  return someEvent(
    events,
    ({ op, phase, value }) => phase === 'ok' && isRead(op) && value === result,
  );
}

/** A key that is read only after a deletion also shows the value of an absent key. */
function* listAbsentValues({ events, chosen }: InvalidHistory): Generator<Alternative> {
  const assumed = chosen.model === 'kv-string' ? '' : null;
  if (!someEvent(events, ({ op }) => op === 'delete') || isReturned(events, assumed)) return;
  for (const init of zeroValues.filter((zero) => isReturned(events, zero))) {
    const text = JSON.stringify(init);
    const advice = advise(`an absent key is read as ${text}`, `--init ${shellQuote(text)}`);
    yield { effect: 'doubt', ...advice, options: { init } };
  }
}

function advise(condition: string, flags: string): Pick<Alternative, 'advice' | 'flags'> {
  return { advice: `if ${condition}, use ${flags}`, flags };
}

/** A short history with a violation often fits a different model by chance. */
const minOperationsForOtherModel = 20;

/** Lists the models and checkers that have the same operations as the guessed one. */
function* listSiblings(history: InvalidHistory): Generator<Alternative> {
  const { chosen, events, operations } = history;
  const effect = operations >= minOperationsForOtherModel ? 'doubt' : 'hint';
  const useModel = (model: string, condition: string) => ({
    model,
    ...advise(condition, `--model ${model}`),
  });
  switch (chosen.model) {
    case 'kv-string':
      if (!someEvent(events, ({ op }) => op === 'cas')) break;
      yield { effect: 'doubt', ...useModel('kv', 'an absent key is null and not ""') };
      break;
    case 'fifo-queue':
      yield { effect, ...useModel('priority-queue', 'dequeue returns the smallest element') };
      yield {
        effect: 'note',
        checker: 'unordered-queue',
        advice: 'if the queue need not be FIFO, use --checker unordered-queue',
      };
      break;
    case 'stack':
      yield {
        // Many recorders also call the operations of a queue `push` and `pop`.
        effect: isGuessed(history) ? 'doubt' : effect,
        isPeer: true,
        model: 'fifo-queue',
        rewrite: (some) => reinterpretEvents(some, { push: 'enqueue', pop: 'dequeue' }, 'nothing'),
        ...advise('this is a queue', '--rename push=enqueue,pop=dequeue'),
      };
      break;
    case 'mutex':
      yield { effect, ...useModel('reentrant-mutex', 'the holder may acquire the lock again') };
      break;
    case 'fenced-mutex':
      yield { effect: 'note', ...useModel('mutex', 'acquire does not return a fencing token') };
      break;
    case 'boolean-set':
    case 'boolean-whole-set':
      if (someEvent(events, isUpdateWithoutEffect)) break;
      yield {
        effect: 'doubt',
        ...useModel(chosen.model.replace('boolean-', ''), 'true only acknowledges an update'),
      };
      break;
    case 'counter':
      yield {
        effect: 'note',
        checker: 'counter-bounds',
        options: { staleReads: 'allow' },
        advice:
          "if the counter need not be linearizable, --checker counter-bounds applies Jepsen's rule, and with --stale-reads allow Maelstrom's",
      };
      break;
    default:
  }
}

/** A recorder may write an increment's result in place of its amount, or the value that it replaced. */
function* listIncrementResults(events: Iterable<HistoryEvent>): Generator<Alternative> {
  const isIncrement = ({ op }: OpEvent): boolean => op === 'increment' || op === 'add-and-get';
  if (!someEvent(events, isIncrement)) return;
  const reinterpret = (
    condition: string,
    convert: (input: Json, output: Json) => readonly [Json, Json],
  ): Alternative => ({
    effect: 'doubt',
    isSpeculative: true,
    advice: `if ${condition}, convert it with --write-mapping`,
    flags: '--write-mapping',
    rewrite(some) {
      const inputs = new Map<number, Json>();
      return mapEvents(some, (event) => {
        if (!isIncrement(event)) return event;
        if (event.phase === 'invoke') inputs.set(event.process, event.value);
        const [input, output] = convert(inputs.get(event.process) ?? null, event.value);
        return { ...event, value: event.phase === 'ok' ? output : input };
      });
    },
  });
  yield reinterpret('an increment returns the previous value', (input, output) => [
    input,
    output === null ? null : Number(output) + Number(input),
  ]);
  yield reinterpret('the value of an increment is not its amount', (input, output) => [
    1,
    output ?? input,
  ]);
}

function isUpdateWithoutEffect({ op, phase, value }: OpEvent): boolean {
  const result = Array.isArray(value) ? (value[1] as Json) : value;
  return phase === 'ok' && (op === 'add' || op === 'remove') && result === false;
}

/**
 * Whether a read of nil may be part of a violation. If the registers start empty, a read that began
 * before any operation returned a value can be linearized first.
 */
function hasLateNilRead(events: Iterable<HistoryEvent>, init: Json = null): boolean {
  const lateProcesses = new Set<number>();
  let hasValue = init !== null;
  return someEvent(events, ({ process, phase, op, value }) => {
    if (phase === 'invoke' && hasValue) lateProcesses.add(process);
    if (phase !== 'ok') return false;
    if (op === 'read' && value === null) return lateProcesses.has(process);
    hasValue = true;
    return false;
  });
}
