// Orders the outcome rules. The generated function returns at the first rule that matches a record.
import type { Json } from '../../../core/json.ts';
import { isPlainNegative } from '../conventions.ts';
import { isZero } from '../layout.ts';
import { formatValue } from '../mapping.ts';
import { type Column, type Exchange, collect } from './columns.ts';
import type { Hints } from './hints.ts';
import type { Interval } from './interval.ts';
import { type OutcomeColumn, collectWritten, maxSeparateGaps } from './outcome-columns.ts';
import {
  type Reply,
  type Rule,
  isDenial,
  isSuccess,
  isUnapplied,
  listFailuresAmongData,
  listInstant,
  listPlaceholders,
  listReplies,
  listRules,
  listUnreturned,
  reportsSuccess,
  widenAbsence,
} from './outcome-rules.ts';
import type { KindDraft } from './values.ts';

/** A statement of the function that decides the outcome of a record. */
export type OutcomeStatement =
  | { readonly type: 'rule'; readonly rule: Rule }
  /** Any error that no earlier rule explains leaves the outcome indeterminate. */
  | { readonly type: 'error'; readonly column: Column; readonly harmless: readonly Json[] }
  /** A gap for the operations that took no time. */
  | { readonly type: 'instant'; readonly replies: readonly Reply[] }
  /** A value that this file does not have must not count as a success in another one. */
  | {
      readonly type: 'guard';
      readonly column: Column;
      readonly values: readonly Json[];
      /** Whether the values are the rejected ones instead of the accepted ones. */
      readonly rejects?: boolean;
      /** Undefined if the guard applies to all kinds of operations. */
      readonly kinds: readonly Json[] | undefined;
    };

interface PlanContext {
  readonly sources: readonly OutcomeColumn[];
  readonly drafts: readonly KindDraft[];
  readonly hints: Hints;
  readonly interval: Interval;
}

/** Returns the statements of the function, except for its final `return 'ok'`, and the replies that reach that. */
export function planOutcomes(context: PlanContext): {
  readonly statements: readonly OutcomeStatement[];
  readonly successes: ReadonlySet<Exchange>;
} {
  // Each step sees only the replies that the earlier ones left, so the strongest signals come first.
  const plan = new OutcomePlan(context);
  plan.addDoubtsAndAbsences();
  const refusals = plan.addFailures();
  const gaps = plan.listGaps(refusals);
  plan.addErrors(gaps);
  plan.addAnswers(refusals, gaps);
  plan.addFailuresAmongData();
  plan.addGuards();
  const successes = new Set([...plan.remaining].map(({ exchange }) => exchange));
  return { statements: plan.statements, successes };
}

class OutcomePlan {
  readonly statements: OutcomeStatement[] = [];
  /** The replies that no statement has matched yet. */
  readonly remaining: Set<Reply>;
  private readonly context: PlanContext;
  private readonly rules: readonly Rule[];
  /** The replies that report success in some column. */
  private readonly confirmed: ReadonlySet<Reply>;
  /** The replies with an error that leaves their outcome indeterminate. */
  private readonly erroneous: ReadonlySet<Reply>;
  private readonly doubts: readonly Rule[];
  private readonly unapplied: readonly Rule[];

  constructor(context: PlanContext) {
    this.context = context;
    const all = listReplies(context.drafts);
    const stated = context.sources.flatMap((source) => listRules(source, all, context.hints));
    this.remaining = new Set(all);
    this.confirmed = collectReplies(stated.filter(reportsSuccess));
    this.rules = stated.map((rule) => (isDenial(rule) ? this.openIfDisputed(rule) : rule));
    const indeterminate = this.select('info');
    this.erroneous = collectReplies(indeterminate.filter(({ isError }) => isError));
    this.unapplied = indeterminate.filter((rule) => isUnapplied(rule) && !this.isGiven(rule));
    this.doubts = indeterminate.filter((rule) => !this.unapplied.includes(rule));
  }

  addDoubtsAndAbsences(): void {
    const stated = this.doubts.filter(({ isError }) => !isError);
    this.add(stated.map((rule) => this.openIfDisputed(rule)));
    this.add(this.select('not-found').filter((rule) => !isDenial(rule)));
  }

  /** Returns the refusals, which must wait until the errors have been told from them. */
  addFailures(): readonly Rule[] {
    const { confirmed, erroneous, remaining } = this;
    // The client may only have stopped waiting, unless it marks that in another way.
    const marksTimeouts = this.doubts.length > 0;
    const mayBeTimeout = (reply: Reply): boolean =>
      erroneous.has(reply) || (!marksTimeouts && reply.draft.op !== 'cas');
    const isGuess = (rule: Rule): boolean =>
      !this.isGiven(rule) && (isPlainNegative(rule.values[0]) || rule.replies.some(mayBeTimeout));
    // If another field tells errors from answers, the remaining denials are definite refusals.
    const isRefusal = (rule: Rule): boolean =>
      isDenial(rule) &&
      !this.isGiven(rule) &&
      rule.replies.some(
        (reply) => confirmed.has(reply) || erroneous.has(reply) || !remaining.has(reply),
      );
    const refusals = this.select('fail').filter(isRefusal);
    const failures = this.select('fail').filter((rule) => !refusals.includes(rule));
    this.add(failures.map((rule) => (isGuess(rule) ? { ...rule, outcome: 'assumed-fail' } : rule)));
    for (const reply of collectReplies(this.unapplied)) remaining.delete(reply);
    return refusals;
  }

  /** The most specific gap comes first, because an answer to a wider one would hide it. */
  listGaps(refusals: readonly Rule[]): readonly Rule[] {
    const { erroneous, remaining } = this;
    const refused = collectReplies(refusals);
    const open = [...remaining].filter((reply) => !erroneous.has(reply) && !refused.has(reply));
    return this.select(undefined)
      .filter(
        (rule) => rule.replies.some((reply) => remaining.has(reply)) && !isSuccess(rule, open),
      )
      .sort((one, other) => one.replies.length - other.replies.length);
  }

  /** Settles the operations that ended in an error, never returned or were not applied. */
  addErrors(gaps: readonly Rule[]): void {
    const { sources, interval } = this.context;
    this.add(listUnreturned(gaps, interval));
    this.add(mergeGaps(mergePositions(groupGaps(gaps, this.erroneous).early ?? [])));
    for (const { column } of sources.filter(({ isError }) => isError)) {
      const own = this.select('ok').filter((rule) => rule.column === column);
      const harmless = own.flatMap(({ values }) => values);
      this.push({ type: 'error', column, harmless }, this.erroneous);
    }
    // If timeouts have their own mark, this is an answer, which must not explain a later violation.
    const outcome = this.doubts.length > 0 ? 'assumed-fail' : 'info';
    for (const rule of this.unapplied) this.push({ type: 'rule', rule: { ...rule, outcome } }, []);
    const replies = listInstant([...this.remaining], interval);
    if (replies.length > 0) this.push({ type: 'instant', replies }, replies);
  }

  /** Settles the negative and unknown answers of the operations that returned without an error. */
  addAnswers(refusals: readonly Rule[], gaps: readonly Rule[]): void {
    const { remaining } = this;
    const { drafts } = this.context;
    const { late = [] } = groupGaps(gaps, this.erroneous);
    const isUnclear = !collectReplies(late)
      .intersection(remaining)
      .isDisjointFrom(collectReplies(refusals));
    this.add(refusals.map((rule) => (isUnclear ? { ...rule, outcome: 'assumed-fail' } : rule)));
    this.add(mergeGaps(mergePositions(late)));
    this.add(this.select('not-found').filter(isDenial));
    this.add(gaps.flatMap((rule) => widenAbsence(rule, [...remaining])));
    this.add(mergeGaps(drafts.flatMap((draft) => listPlaceholders(draft, drafts, [...remaining]))));
  }

  /** A column that decides the outcome of some kinds may report a failure in the others too. */
  addFailuresAmongData(): void {
    const { sources, drafts, hints } = this.context;
    const written = collectWritten(drafts);
    const isStatus = (value: Json): boolean => !isZero(value) && !written.has(formatValue(value));
    for (const source of sources.filter(({ isError }) => !isError)) {
      const { column, mixed } = source;
      const failures = this.statements
        .flatMap((each) => (each.type === 'rule' && each.rule.column === column ? each.rule : []))
        .flatMap(({ outcome, values }) => (outcome === 'not-found' ? [] : values))
        .filter(isStatus);
      const rules = listFailuresAmongData(source, [...this.remaining], { failures, hints }).filter(
        ({ values }) => values.every(isStatus),
      );
      this.add(mergeGaps(rules));
      for (const draft of mixed) {
        const seen = collect(column, draft.kind.exchanges);
        const values = failures.filter((value) => !seen.includes(value));
        const kinds = [draft.kind.value];
        if (values.length > 0)
          this.statements.push({ type: 'guard', column, values, kinds, rejects: true });
      }
    }
  }

  addGuards(): void {
    for (const { column, drafts, isError } of this.context.sources) {
      const values = [...this.remaining]
        .filter(({ draft }) => drafts.includes(draft))
        .map(({ exchange }) => column.get(exchange) ?? null);
      if (isError || values.length === 0) continue;
      const isScoped = drafts.length < this.context.drafts.length;
      const kinds = isScoped ? drafts.map(({ kind }) => kind.value) : undefined;
      this.statements.push({ type: 'guard', column, values, kinds });
    }
  }

  /** Adds the rules that still match a reply. */
  private add(rules: readonly Rule[]): void {
    for (const rule of rules) {
      const replies = rule.replies.filter((reply) => this.remaining.has(reply));
      if (replies.length > 0) this.push({ type: 'rule', rule: { ...rule, replies } }, replies);
    }
  }

  private push(statement: OutcomeStatement, matched: Iterable<Reply>): void {
    this.statements.push(statement);
    for (const reply of matched) this.remaining.delete(reply);
  }

  private select(outcome: string | undefined): readonly Rule[] {
    return this.rules.filter((rule) => rule.outcome === outcome);
  }

  private isGiven({ column, values: [value = null] }: Rule): boolean {
    return this.context.hints.translateOutcome(column, value) !== undefined;
  }

  /** Beside a report of success, a sign of doubt may mean something else, so it becomes a gap. */
  private openIfDisputed(rule: Rule): Rule {
    const isDisputed =
      rule.outcome === 'info' &&
      rule.isError !== true &&
      !this.isGiven(rule) &&
      rule.replies.some((reply) => this.confirmed.has(reply));
    return isDisputed ? { ...rule, outcome: undefined } : rule;
  }
}

function collectReplies(rules: readonly Rule[]): ReadonlySet<Reply> {
  return new Set(rules.flatMap(({ replies }) => replies));
}

/** Lists the kinds of operations to which the replies belong, each once. */
export function listKindValues(replies: readonly Reply[]): readonly Json[] {
  return [...new Set(replies.map(({ draft }) => draft.kind.value))];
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
    const scope = rule.isScoped ? JSON.stringify(listKindValues(rule.replies)) : '';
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
