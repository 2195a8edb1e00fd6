// Writes the function that decides the outcome of a record, with one rule for each value that matters.
import type { Json } from '../../../core/json.ts';
import {
  type OutcomeSignal,
  decidePhase,
  errorValues,
  findSignalTable,
  guessHttpOutcome,
  isNotFoundWord,
  isPlainNegative,
  lookUpValue,
  mayMeanNotFound,
  outcomeFlags,
  parseEventType,
  queries,
  statusValues,
  updates,
} from '../mapping/conventions.ts';
import { isBlank, isZero } from '../mapping/layout.ts';
import { formatValue } from '../mapping/mapping.ts';
import { isNever, parseInstant } from '../times.ts';
import { type Column, type Exchange, collect, splitName } from './columns.ts';
import { formatComment, formatLiteral, gapMarker } from './source-text.ts';
import type { Hints } from './hints.ts';
import type { Interval } from './interval.ts';
import type { KindDraft } from './values.ts';

/** A column that reports the outcome of some kinds of operations. */
export interface OutcomeColumn {
  readonly column: Column;
  readonly drafts: readonly KindDraft[];
  readonly isError: boolean;
}

interface Reply {
  readonly draft: KindDraft;
  readonly exchange: Exchange;
}

/** The replies that have one value in one column, and what that means. Undefined is a gap. */
interface Rule {
  readonly column: Column;
  readonly values: readonly Json[];
  readonly replies: readonly Reply[];
  readonly outcome: string | undefined;
  readonly isScoped: boolean;
  readonly isError?: boolean;
  /** Whether the column is an array that has the value at any position. */
  readonly isArray?: boolean;
}

const maxValues = 12;
const minSuccesses = 4;
/** More unknown values of one column share a gap, so that one edit can settle them. */
const maxSeparateGaps = 3;

/** Finds the outcome columns among those that have no other role in a kind. */
export function findOutcomeColumns(
  free: ReadonlyMap<KindDraft, readonly Column[]>,
  type: Column | undefined,
  hints: Hints,
): readonly OutcomeColumn[] {
  const all = [...free.keys()];
  const written = collectWritten(all);
  const isOutput = (column: Column): boolean =>
    hints.isOutput(column) || all.some(({ output }) => output === column);
  const holdsData = (column: Column, { kind }: KindDraft): boolean => {
    const unknown = [...new Set(collect(column, kind.exchanges).map(findStem))].filter(
      (value) => readWords(value) === undefined && !isZero(value) && value !== 1,
    );
    const isWritten = (value: Json): boolean => written.has(formatValue(value));
    return unknown.length > maxSeparateGaps + 1 || unknown.filter(isWritten).length > 1;
  };
  return [...new Set([...free.values()].flat())].flatMap((column) => {
    const owners = [...free.keys()].filter((draft) => free.get(draft)?.includes(column));
    // The same position in a line, or the same result, may hold data in another kind.
    const mayBeData = column.name === '' || isOutput(column);
    const drafts = owners.filter((draft) => !mayBeData || !holdsData(column, draft));
    if (drafts.length === 0) return [];
    const exchanges = drafts.flatMap(({ kind }) => kind.exchanges);
    const values = [...new Set(collect(column, exchanges))];
    const isError = hints.suggests(column, 'error');
    if (column.isInCall || values.some((value) => typeof value === 'object' && !isError)) return [];
    const isType = column.path === type?.path;
    // The only type of completion says nothing, unless it is a word for an outcome.
    if (isType && values.length === 1 && readWords(values[0] ?? null) === undefined) return [];
    const names = drafts.map(({ kind }) => kind.value);
    const isOutcome =
      isType ||
      hints.suggests(column, 'outcome') ||
      outcomeFlags.has(column.name) ||
      isOutput(column) ||
      values.some(
        (value) => value !== true && value !== false && readWords(value, names) !== undefined,
      ) ||
      (drafts.every(({ op }) => op === 'cas') && values.length <= 2);
    const isFew = new Set(values.map(findStem)).size <= maxValues;
    return isError || (isOutcome && isFew) ? [{ column, drafts, isError }] : [];
  });
}

function collectWritten(drafts: readonly KindDraft[]): ReadonlySet<string> {
  return new Set(
    drafts.flatMap(({ inputs, kind }) =>
      inputs.flatMap((input) => collect(input, kind.exchanges).flat().map(formatValue)),
    ),
  );
}

/** Messages that begin with the same word usually report the same problem. */
function findStem(value: Json): Json {
  return typeof value === 'string' ? (/^\W*[A-Za-z]{3,}\W/.exec(value)?.[0] ?? value) : value;
}

/** Understands `ok`, and also `ReadOk`, `put_failed` and `TIMEOUT_UNKNOWN`. */
function readWords(value: Json, ops: readonly Json[] = []): OutcomeSignal | undefined {
  const names = ops.map((op) => formatValue(op).toLowerCase());
  const words = splitName(formatValue(value)).filter((word) => !names.includes(word.toLowerCase()));
  const rest = typeof value === 'string' ? lookUpValue(statusValues, words.join('')) : undefined;
  const [agreed, ...others] = new Set(words.map((word) => lookUpValue(statusValues, word)));
  const isRepeated = words.length > 1 && others.length === 0;
  return lookUpValue(statusValues, value) ?? rest ?? (isRepeated ? agreed : undefined);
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

/** Returns the statements of the function, except for its final `return 'ok'`, and the replies that reach that. */
export function writeOutcomeRules(
  sources: readonly OutcomeColumn[],
  drafts: readonly KindDraft[],
  { hints, interval }: { readonly hints: Hints; readonly interval: Interval },
): { readonly lines: readonly string[]; readonly successes: ReadonlySet<Exchange> } {
  const all = listReplies(drafts);
  const stated = sources.flatMap((source) => listRules(source, all, hints));
  const confirmed = new Set(stated.filter(reportsSuccess).flatMap(({ replies }) => replies));
  const isGiven = ({ column, values: [value = null] }: Rule): boolean =>
    hints.translateOutcome(column, value) !== undefined;
  // Beside a report of success, a sign of doubt may mean something else.
  const isDisputed = (rule: Rule): boolean =>
    rule.outcome === 'info' &&
    rule.isError !== true &&
    !isGiven(rule) &&
    rule.replies.some((reply) => confirmed.has(reply));
  const rules = stated.map((rule) =>
    isDisputed(rule) && isDenial(rule) ? { ...rule, outcome: undefined } : rule,
  );
  const remaining = new Set(all);
  const lines: string[] = [];
  const emit = (candidates: readonly Rule[]): void => {
    for (const rule of candidates) {
      const replies = rule.replies.filter((reply) => remaining.delete(reply));
      if (replies.length > 0) lines.push(...formatRule({ ...rule, replies }));
    }
  };
  const select = (outcome: string | undefined): readonly Rule[] =>
    rules.filter((rule) => rule.outcome === outcome);
  const erroneous = new Set(select('info').flatMap((rule) => (rule.isError ? rule.replies : [])));
  const unapplied = select('info').filter((rule) => isUnapplied(rule) && !isGiven(rule));
  const doubts = select('info').filter((rule) => !unapplied.includes(rule));
  const indeterminate = doubts.filter(({ isError }) => !isError);
  emit(indeterminate.map((rule) => (isDisputed(rule) ? { ...rule, outcome: undefined } : rule)));
  emit(select('not-found').filter((rule) => !isDenial(rule)));
  // The client may only have stopped waiting, unless it marks that in another way.
  const marksTimeouts = doubts.length > 0;
  const mayBeTimeout = (reply: Reply): boolean =>
    erroneous.has(reply) || (!marksTimeouts && reply.draft.op !== 'cas');
  const isGuess = (rule: Rule): boolean =>
    !isGiven(rule) && (isPlainNegative(rule.values[0]) || rule.replies.some(mayBeTimeout));
  // If another field tells errors from answers, the remaining denials are definite refusals.
  const isRefusal = (rule: Rule): boolean =>
    isDenial(rule) &&
    !isGiven(rule) &&
    rule.replies.some(
      (reply) => confirmed.has(reply) || erroneous.has(reply) || !remaining.has(reply),
    );
  const refusals = select('fail').filter(isRefusal);
  const failures = select('fail').filter((rule) => !refusals.includes(rule));
  emit(failures.map((rule) => (isGuess(rule) ? { ...rule, outcome: 'assumed-fail' } : rule)));
  lines.push(...unapplied.flatMap(formatRule));
  for (const reply of unapplied.flatMap(({ replies }) => replies)) remaining.delete(reply);
  const isOpen = (rule: Rule): boolean => rule.replies.some((reply) => remaining.has(reply));
  const refused = new Set(refusals.flatMap(({ replies }) => replies));
  const open = [...remaining].filter((reply) => !erroneous.has(reply) && !refused.has(reply));
  // The most specific gap comes first, because an answer to a wider one would hide it.
  const gaps = select(undefined)
    .filter((rule) => isOpen(rule) && !isSuccess(rule, open))
    .sort((one, other) => one.replies.length - other.replies.length);
  emit(listUnreturned(gaps, interval));
  const { early = [], late = [] } = groupGaps(gaps, erroneous);
  emit(mergeGaps(mergePositions(early)));
  lines.push(...sources.flatMap((source) => formatErrorRule(source, select('ok'))));
  for (const reply of erroneous) remaining.delete(reply);
  const instant = listInstant([...remaining], interval);
  lines.push(...formatInstantGap(instant, interval));
  for (const reply of instant) remaining.delete(reply);
  const isUnclear = late.some(({ replies }) =>
    replies.some((reply) => refused.has(reply) && remaining.has(reply)),
  );
  emit(refusals.map((rule) => (isUnclear ? { ...rule, outcome: 'assumed-fail' } : rule)));
  emit(mergeGaps(mergePositions(late)));
  emit(select('not-found').filter(isDenial));
  emit(gaps.flatMap((rule) => widenAbsence(rule, [...remaining])));
  emit(mergeGaps(drafts.flatMap((draft) => listPlaceholders(draft, drafts, [...remaining]))));
  lines.push(...sources.flatMap((source) => formatGuard(source, [...remaining], drafts.length)));
  return { lines, successes: new Set([...remaining].map(({ exchange }) => exchange)) };
}

/** One answer cannot suit both the replies with an error and those without. */
function groupGaps(
  gaps: readonly Rule[],
  erroneous: ReadonlySet<Reply>,
): Partial<Record<'early' | 'late', Rule[]>> {
  const explainsErrors = (rule: Rule): boolean =>
    rule.isError === true ||
    (!isDenial(rule) && rule.replies.every((reply) => erroneous.has(reply)));
  return Object.groupBy(
    gaps.filter((rule) => !rule.values.includes(null)),
    (rule) => (explainsErrors(rule) ? 'early' : 'late'),
  );
}

/** "Not applied" is also true of a definite failure, so it neither precedes one nor marks a timeout. */
function isUnapplied(rule: Rule): boolean {
  return isDenial(rule) && lookUpValue(findSignalTable(rule.column.name), false) === 'refused';
}

function listReplies(drafts: readonly KindDraft[]): readonly Reply[] {
  return drafts.flatMap((draft) =>
    draft.kind.exchanges.flatMap((exchange) =>
      exchange.reply === undefined ? [] : [{ draft, exchange }],
    ),
  );
}

/** A word such as `return` says only that a response arrived. */
function reportsSuccess({ outcome, values: [value = null] }: Rule): boolean {
  return outcome === 'ok' && readWords(value) === 'ok' && parseEventType(value) !== 'return';
}

/** A flag such as `found` or `applied` is also false after an error, so it decides last. */
function isDenial({ values: [value], outcome, isError }: Rule): boolean {
  return isError !== true && (value === false || (value === 0 && outcome === 'not-found'));
}

/** An operation that never returned has only the default of a field, so no answer about that value applies to it. */
function listUnreturned(gaps: readonly Rule[], { start, end }: Interval): readonly Rule[] {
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
function listInstant(replies: readonly Reply[], { start, end }: Interval): readonly Reply[] {
  if (start === undefined || end === undefined) return [];
  const instant = replies.filter(
    ({ exchange }) => parseInstant(end.get(exchange)) === parseInstant(start.get(exchange)),
  );
  const hasResult = ({ draft: { output, op = '' }, exchange }: Reply): boolean =>
    queries.has(op) && !isZero(output?.get(exchange));
  return instant.length < replies.length / 2 && !instant.some(hasResult) ? instant : [];
}

/** An unknown value means success if reads with it return results, or if no other update can have succeeded. */
function isSuccess({ column, values, replies }: Rule, open: readonly Reply[]): boolean {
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

/** If a missing response is a doubt for one kind of operation, it is one for all that otherwise have it. */
function widenAbsence(rule: Rule, open: readonly Reply[]): readonly Rule[] {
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

function listRules(source: OutcomeColumn, all: readonly Reply[], hints: Hints): readonly Rule[] {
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

/** A value that is read but never written may stand for "nothing" or for an error. */
function listPlaceholders(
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

/** The same word has another position in the line of each kind of operation. */
function mergePositions(rules: readonly Rule[]): readonly Rule[] {
  const groups = Map.groupBy(rules, (rule) => {
    const { column, values } = rule;
    const isWord = column.name === '' && /^\p{L}{3}/u.test(formatValue(values[0]));
    return isWord ? JSON.stringify([column.parent?.code, values]) : rule;
  });
  return [...groups.values()].flatMap((group) => {
    const [first, second] = group;
    const column = first?.column.parent;
    if (first === undefined || column === undefined || second === undefined) return group;
    const replies = group.flatMap((rule) => rule.replies);
    return { ...first, column, replies, isScoped: false, isArray: true };
  });
}

function mergeGaps(rules: readonly Rule[]): readonly Rule[] {
  const groups = Map.groupBy(rules, (rule) => {
    const scope = rule.isScoped ? formatScope(rule.replies.map(({ draft }) => draft)) : '';
    return rule.outcome === undefined && rule.isArray !== true
      ? `${rule.column.code} ${scope}`
      : rule;
  });
  return [...groups.values()].flatMap((group) =>
    group.length <= maxSeparateGaps
      ? group
      : {
          ...(group[0] as Rule),
          values: group.flatMap(({ values }) => values),
          replies: group.flatMap(({ replies }) => replies),
        },
  );
}

function formatList(values: readonly Json[]): string {
  return `[${[...new Set(values.map(formatLiteral))].join(', ')}]`;
}

function formatScope(drafts: readonly KindDraft[]): string {
  const values = [...new Set(drafts.map(({ kind }) => kind.value))];
  const [only = null] = values;
  return values.length === 1
    ? `kind === ${formatLiteral(only)}`
    : `${formatList(values)}.includes(kind)`;
}

function formatTest({ code }: Column, values: readonly Json[]): string {
  const [value = null] = values;
  if (values.length > 1) return `${formatList(values)}.includes(${code})`;
  if (value === null) return `(${code} ?? '') === ''`;
  return typeof value === 'object'
    ? `JSON.stringify(${code}) === ${formatLiteral(JSON.stringify(value))}`
    : `${code} === ${formatLiteral(value)}`;
}

function formatRule(rule: Rule): readonly string[] {
  const { column, values, replies, outcome, isScoped, isArray = false } = rule;
  const test = isArray
    ? `${column.code}.includes(${formatLiteral(values[0])})`
    : formatTest(column, values);
  const condition = isScoped
    ? `${formatScope(replies.map(({ draft }) => draft))} && ${test}`
    : test;
  if (outcome !== undefined) return [`if (${condition}) return '${outcome}';`];
  return formatGap('What is the outcome of these', condition, replies);
}

function formatGap(
  question: string,
  condition: string,
  replies: readonly Reply[],
): readonly string[] {
  const counts = [...Map.groupBy(replies, ({ draft }) => draft.kind.value)].map(
    ([kind, { length }]) => `${length} × ${formatValue(kind)}`,
  );
  const { where, fields } = replies[0]?.exchange.reply ?? { where: { line: 0 }, fields: {} };
  return [
    formatComment(
      `${question} (${counts.join(', ')})? Line ${where.line}: ${JSON.stringify(fields)}`,
    ),
    `if (${condition}) return ${gapMarker};`,
  ];
}

function formatInstantGap(replies: readonly Reply[], { start, end }: Interval): readonly string[] {
  if (replies.length === 0) return [];
  const question =
    "Write 'info' for timeouts, or else delete the statement. Why did these take no time";
  return formatGap(question, `${end?.code} === ${start?.code}`, replies);
}

/** Any error that no earlier rule explains leaves the outcome indeterminate. */
function formatErrorRule(
  { column, isError }: OutcomeColumn,
  ok: readonly Rule[],
): readonly string[] {
  if (!isError) return [];
  const harmless = ok.filter((rule) => rule.column === column).flatMap(({ values }) => values);
  return [
    `if (!${formatList([null, '', ...harmless])}.includes(${column.code} ?? null)) return 'info';`,
  ];
}

/** A value that this file does not have must not count as a success in another one. */
function formatGuard(
  { column, drafts, isError }: OutcomeColumn,
  ok: readonly Reply[],
  kinds: number,
): readonly string[] {
  const values = ok
    .filter(({ draft }) => drafts.includes(draft))
    .map(({ exchange }) => column.get(exchange) ?? null);
  if (isError || values.length === 0) return [];
  const scope = drafts.length < kinds ? `${formatScope(drafts)} && ` : '';
  const test = `!${formatList(values)}.includes(${column.code} ?? null)`;
  return [`if (${scope}${test}) throw new Error(\`unknown outcome \${${column.code}}\`);`];
}
