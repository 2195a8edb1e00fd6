// Decides what each value of an outcome column means. `outcome-plan.ts` puts these rules in order.
import type { Json } from '../../../core/json.ts';
import {
  decidePhase,
  errorValues,
  findSignalTable,
  guessHttpOutcome,
  isNotFoundWord,
  lookUpValue,
  mayMeanNotFound,
  outcomeFlags,
  parseEventType,
  queries,
  updates,
} from '../conventions.ts';
import { isBlank, isZero } from '../layout.ts';
import { formatValue } from '../mapping.ts';
import { isNever, parseInstant } from '../times.ts';
import { type Column, type Exchange, collect, splitName } from './columns.ts';
import type { Hints } from './hints.ts';
import type { Interval } from './interval.ts';
import { type OutcomeColumn, collectWritten, findStem, readWords } from './outcome-columns.ts';
import type { KindDraft } from './values.ts';

export interface Reply {
  readonly draft: KindDraft;
  readonly exchange: Exchange;
}

/** The replies that have one value in one column, and what that means. Undefined is a gap. */
export interface Rule {
  readonly column: Column;
  readonly values: readonly Json[];
  readonly replies: readonly Reply[];
  readonly outcome: string | undefined;
  readonly isScoped: boolean;
  readonly isError?: boolean;
  /** Whether the column is an array that has the value at any position. */
  readonly isArray?: boolean;
}

const minSuccesses = 4;

export function listReplies(drafts: readonly KindDraft[]): readonly Reply[] {
  return drafts.flatMap((draft) =>
    draft.kind.exchanges.flatMap((exchange) =>
      exchange.reply === undefined ? [] : [{ draft, exchange }],
    ),
  );
}

export function listRules(
  source: OutcomeColumn,
  all: readonly Reply[],
  hints: Hints,
): readonly Rule[] {
  const { column, drafts, isError } = source;
  const readValue = ({ exchange }: Reply): Json => {
    const value = column.get(exchange) ?? null;
    return isBlank(value) ? null : value;
  };
  const replies = all.filter(({ draft }) => drafts.includes(draft));
  const byValue = Map.groupBy(replies, (reply) => JSON.stringify(readValue(reply)));
  // A missing value is a doubt if the successful operations of the same kind have one.
  const stated = new Set(
    replies
      .filter((reply) => readValue(reply) !== null && !isError)
      .filter((reply) => readWords(readValue(reply)) === 'ok' || readValue(reply) === true)
      .map(({ draft }) => draft),
  );
  // So is the lack of a response that most of them have.
  const isUsual = ({ kind: { exchanges } }: KindDraft): boolean =>
    !isError &&
    hints.isInResponse(column) &&
    collect(column, exchanges).length > 0.75 * exchanges.length;
  for (const draft of drafts) if (!queries.has(draft.op ?? '') && isUsual(draft)) stated.add(draft);
  const isPositive = outcomeFlags.get(column.name) !== 'doubt';
  // A flag that is meant for a cas is false in all other updates.
  const isUnset = ({ op = '', kind }: KindDraft): boolean =>
    op !== 'cas' &&
    updates.has(op) &&
    kind.exchanges.length >= minSuccesses &&
    !collect(column, kind.exchanges).includes(true) &&
    [...stated].some((draft) => draft.op === 'cas');
  const decide = (reply: Reply): string | undefined => {
    const value = readValue(reply);
    if (value === false && isUnset(reply.draft)) return 'ok';
    if (value !== null) return decideOutcome(source, value, reply.draft, hints);
    return stated.has(reply.draft) && isPositive ? hints.translateOutcome(column, null) : 'ok';
  };
  const isEverywhere = all.every(
    ({ draft, exchange }) => drafts.includes(draft) || isBlank(column.get(exchange)),
  );
  return [...byValue.values()].flatMap((group) => {
    const value = readValue(group[0] as Reply);
    // A delete gets its own gap, because a flag that is meant for updates is false in all reads.
    const isApart = ({ draft }: Reply): boolean =>
      value === false && byValue.has('true') && draft.op === 'delete';
    const byOutcome = Map.groupBy(
      group,
      (reply) => decide(reply) ?? (isApart(reply) ? null : undefined),
    );
    const isScoped = byOutcome.size > 1 || !isEverywhere || value === null;
    // A word that most records have is more likely a log level than their outcome.
    const isCommon =
      !isError && !hints.suggests(column, 'outcome') && group.length > all.length / 2;
    return [...byOutcome].map(([outcome, matching]) => ({
      column,
      values: [value],
      replies: matching,
      outcome: isCommon && outcome === 'info' ? undefined : (outcome ?? undefined),
      isScoped,
      isError,
    }));
  });
}

function decideOutcome(
  { column, isError }: OutcomeColumn,
  value: Json,
  { op = '', kind }: KindDraft,
  hints: Hints,
): string | undefined {
  const given = hints.translateOutcome(column, value);
  if (given !== undefined) return given;
  const isQuery = queries.has(op);
  const table = isError ? errorValues : findSignalTable(column.name);
  const isOutput = hints.suggests(column, 'output');
  const isNamed = isError || isOutput || hints.suggests(column, 'outcome');
  // The name of a flag decides whether true is good.
  if (typeof value === 'boolean' && !isNamed && !outcomeFlags.has(column.name)) return undefined;
  const signal =
    lookUpValue(table, value) ?? (isError ? undefined : readWords(value, [op, kind.value]));
  // A delete may return whether the key existed. A field that is always zero is meant for reads.
  if (op === 'delete' && !isError && (isOutput || signal === 'not-found') && Number(value) <= 1) {
    const isReported = !collect(column, kind.exchanges).every(isZero);
    return isZero(value) && isReported ? 'not-found' : 'ok';
  }
  if (signal === undefined) {
    const byHttp = guessHttpOutcome(value, op);
    if (byHttp !== undefined) return byHttp;
    const isOpen = !isError || (isQuery && mayMeanNotFound.test(formatValue(value)));
    return isOpen ? undefined : 'info';
  }
  if (signal === 'not-found') return value === false && !isQuery ? 'ok' : signal;
  const mayFindNothing = isQuery || op === 'delete';
  if (signal === 'refused' && op !== 'cas' && (mayFindNothing || isOutput)) return undefined;
  return decidePhase(signal, op);
}

/** A word such as `return` says only that a response arrived. */
export function reportsSuccess({ outcome, values: [value = null] }: Rule): boolean {
  return outcome === 'ok' && readWords(value) === 'ok' && parseEventType(value) !== 'return';
}

/** A flag such as `found` or `applied` is also false after an error, so it decides last. */
export function isDenial({ values: [value], outcome, isError }: Rule): boolean {
  return isError !== true && (value === false || (value === 0 && outcome === 'not-found'));
}

/** "Not applied" is also true of a definite failure, so it neither precedes one nor marks a timeout. */
export function isUnapplied(rule: Rule): boolean {
  return isDenial(rule) && lookUpValue(findSignalTable(rule.column.name), false) === 'refused';
}

/** An unknown value means success if reads with it return results, or if no other update can have succeeded. */
export function isSuccess({ column, values, replies }: Rule, open: readonly Reply[]): boolean {
  const results = replies.flatMap(({ draft: { output, op = '' }, exchange }) => {
    const value = queries.has(op) && output !== column ? output?.get(exchange) : undefined;
    return isZero(value) || isNotFoundWord(value ?? null) ? [] : [findStem(value ?? null)];
  });
  const drafts = new Set(replies.map(({ draft }) => draft));
  const own = new Set(replies);
  const hasFailures = open.filter((reply) => own.has(reply)).length < replies.length;
  const isOnlyValue =
    replies.length >= minSuccesses &&
    open.every(
      (reply) =>
        !drafts.has(reply.draft) || (own.has(reply) && (reply.draft.op !== 'cas' || hasFailures)),
    );
  const hasResults = new Set(results).size >= minSuccesses;
  // A flag that is meant for updates is false in all reads.
  if (values.includes(false))
    return hasResults && open.every((reply) => own.has(reply) || !drafts.has(reply.draft));
  if (values.includes(null)) return false;
  const signals = values.map((value) => readWords(value));
  return signals.every((signal) => signal === undefined)
    ? isOnlyValue || hasResults
    : hasResults && signals.every((signal) => signal === 'info') && !values.includes(true);
}

/** An operation that never returned has only the default of a field, so no answer about that value applies to it. */
export function listUnreturned(gaps: readonly Rule[], { start, end }: Interval): readonly Rule[] {
  if (start === undefined || end === undefined) return [];
  const hasReturned = ({ exchange }: Reply): boolean =>
    !isNever(end.get(exchange)) &&
    parseInstant(end.get(exchange)) >= parseInstant(start.get(exchange));
  const unreturned = gaps
    .filter(({ replies }) => replies.some(hasReturned))
    .flatMap(({ replies }) => replies.filter((reply) => !hasReturned(reply)));
  return [...Map.groupBy(unreturned, ({ exchange }) => end.get(exchange) ?? null)].map(
    ([value, replies]) => ({
      column: end,
      values: [value],
      replies,
      outcome: 'info',
      isScoped: false,
    }),
  );
}

/** A recorder may repeat the start as the end of a timeout. With a coarse clock, such reads have results too. */
export function listInstant(replies: readonly Reply[], { start, end }: Interval): readonly Reply[] {
  if (start === undefined || end === undefined) return [];
  const instant = replies.filter(
    ({ exchange }) => parseInstant(end.get(exchange)) === parseInstant(start.get(exchange)),
  );
  const hasResult = ({ draft: { output, op = '' }, exchange }: Reply): boolean =>
    queries.has(op) && !isZero(output?.get(exchange));
  return instant.length < replies.length / 2 && !instant.some(hasResult) ? instant : [];
}

/** If a missing response is a doubt for one kind of operation, it is one for all that otherwise have it. */
export function widenAbsence(rule: Rule, open: readonly Reply[]): readonly Rule[] {
  if (!rule.values.includes(null)) return [];
  const lacks = (column: Column, { exchange }: Reply): boolean =>
    (column.get(exchange) ?? '') === '';
  let { column } = rule;
  for (let { parent } = column; parent?.parent !== undefined; parent = parent.parent) {
    const outer = parent;
    if (rule.replies.every((reply) => lacks(outer, reply))) column = outer;
  }
  const drafts = new Set(open.filter((reply) => !lacks(column, reply)).map(({ draft }) => draft));
  const others = open.filter((reply) => drafts.has(reply.draft) && lacks(column, reply));
  // For a read of this very field, null may also mean that nothing was found.
  const groups = Map.groupBy(
    new Set([...rule.replies, ...others]),
    ({ draft }) => draft.output === column,
  );
  return [...groups.values()].map((replies) => ({ ...rule, column, replies }));
}

/**
 * Finds the values that may report a failure in the kinds for which an outcome column otherwise holds data.
 * `failures` are the values that do so in the other kinds.
 */
export function listFailuresAmongData(
  source: OutcomeColumn,
  replies: readonly Reply[],
  { failures, hints }: { readonly failures: readonly Json[]; readonly hints: Hints },
): readonly Rule[] {
  const { column, drafts, mixed } = source;
  const isPlain = (value: Json): boolean =>
    typeof value !== 'string' || splitName(value).some((word) => readWords(word) === 'ok');
  const others = replies.filter(({ draft }) => !drafts.includes(draft));
  return [...Map.groupBy(others, ({ draft }) => draft)].flatMap(([draft, own]) => {
    const { op = '', kind } = draft;
    const values = collect(column, kind.exchanges);
    // Among numbers, or texts such as `ok:17`, any other text is unexplained.
    const hasPattern = values.filter(isPlain).length > values.length / 2;
    const isSuspect = (value: Json): boolean =>
      typeof value === 'string' &&
      !isNotFoundWord(value) &&
      !isPlain(value) &&
      (hasPattern || readWords(findStem(value), [op, kind.value]) !== undefined);
    return [...Map.groupBy(own, ({ exchange }) => column.get(exchange) ?? null)].flatMap(
      ([value, matching]) => {
        const isFailure = mixed.includes(draft)
          ? failures.includes(value) || isSuspect(value)
          : failures.includes(value) && typeof value === 'string';
        if (!isFailure || isZero(value)) return [];
        const stated = decideOutcome(source, value, draft, hints);
        const outcome = stated === 'info' ? stated : hints.translateOutcome(column, value);
        return [{ column, values: [value], replies: matching, outcome, isScoped: true }];
      },
    );
  });
}

/** A value that is read but never written may stand for "nothing" or for an error. */
export function listPlaceholders(
  draft: KindDraft,
  drafts: readonly KindDraft[],
  replies: readonly Reply[],
): readonly Rule[] {
  const { output, inputs, op = '' } = draft;
  // If a write's input is in the field of the reads' results, that field may also have its error.
  const isEcho = ({ path, isInCall }: Column): boolean =>
    !isInCall && drafts.some((each) => each.output?.path === path);
  const column = queries.has(op) ? output : inputs.find(isEcho);
  if (column === undefined) return [];
  const isWord = (value: Json): boolean =>
    typeof value === 'string' && readWords(findStem(value)) !== undefined;
  const all = [...collectWritten(drafts)];
  const data = all.filter((value) => !isWord(value));
  const written = new Set(data.length > 0.8 * all.length ? data : all);
  const isComputed = drafts.some((each) => /^(?:add|append|increment)/.test(each.op ?? ''));
  const own = replies.filter((reply) => reply.draft === draft);
  return [...Map.groupBy(own, ({ exchange }) => column.get(exchange) ?? null)].flatMap(
    ([value, matching]) => {
      const isEmpty = value === '' || isNotFoundWord(value) || (value === 0 && !isComputed);
      const isNothing = isEmpty && queries.has(op);
      if (written.has(formatValue(value)) || !(isNothing || isWord(value))) return [];
      const outcome = isNothing ? 'not-found' : undefined;
      return [{ column, values: [value], replies: matching, outcome, isScoped: true }];
    },
  );
}
