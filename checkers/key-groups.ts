import { type History, historyOf } from '../core/history/history.ts';
import { listKeyGroups } from '../core/history/read-history.ts';
import type { Json, JsonObject } from '../core/json.ts';
import type { CheckContext, Checker } from '../core/verdict/checker.ts';
import { type Verdict, mergeValidity } from '../core/verdict/verdict.ts';
import {
  type LinearizabilityEvidence,
  compareFailures,
  compareSeverity,
  validSummary,
} from './linearizability/evidence.ts';
import type { Model } from './models/model.ts';
import { partitionByKey } from './models/value.ts';
import { describeAbort } from './work.ts';

/**
 * Makes a checker of a model check a long history one group of keys after the other, and keep only the worst verdict
 * and the counts. Linearizability is local, so a history has it if the history of each key does. A short history is a
 * single group. Returns the checker itself if the model's keys are not independent.
 */
export function checkInKeyGroups(checker: Checker, model: Model): Checker {
  if (model.partition !== partitionByKey) return checker;
  return {
    ...checker,
    areKeysIndependent: true,
    check(history, context) {
      const groups = listKeyGroups(history);
      return groups.length > 1
        ? checkGroups(checker, model, groups, context)
        : checker.check(history, context);
    },
  };
}

async function checkGroups(
  checker: Checker,
  model: Model,
  groups: readonly History[],
  { onProgress, ...context }: CheckContext = {},
): Promise<Verdict> {
  let worst: Verdict | undefined;
  let totals: JsonObject = {};
  let caveat: Json | undefined;
  for (const [at, group] of groups.entries()) {
    const verdict = await checker.check(historyOf([...group.events()]), context);
    if (worst === undefined || isWorse(verdict, worst)) worst = verdict;
    totals = addCounts(totals, verdict.details ?? {});
    caveat ??= verdict.details?.caveat;
    onProgress?.((at + 1) / groups.length);
    if (context.signal?.aborted !== true || at === groups.length - 1) continue;
    if (worst.valid === 'invalid') break;
    const summary = `no verdict on ${groups.length - at - 1} of ${groups.length} groups of keys: ${describeAbort(context)}`;
    return { checker: checker.name, valid: 'unknown', summary };
  }
  const verdict = worst as Verdict;
  const details = { ...verdict.details, ...totals };
  if (verdict.valid !== 'valid') return { ...verdict, details };
  // The checkers of weaker guarantees have other counts.
  const summary =
    'partitions' in details
      ? validSummary(model, details as unknown as LinearizabilityEvidence)
      : `${checker.summary}, in all ${groups.length} groups of keys`;
  return { ...verdict, summary, details: { ...details, ...(caveat !== undefined && { caveat }) } };
}

/** Of two violations, the worse has the more severe anomaly, or else is the earlier. */
function isWorse(one: Verdict, other: Verdict): boolean {
  if (one.valid !== other.valid) return mergeValidity([one.valid, other.valid]) === one.valid;
  const [first, second] = [one, other].map(({ evidence }) =>
    evidence?.kind === 'counterexamples'
      ? evidence.failures.toSorted(compareSeverity)[0]
      : undefined,
  );
  if (first === undefined || second === undefined) return first !== undefined;
  return (compareSeverity(first, second) || compareFailures(first, second)) < 0;
}

/** Sums the numbers of two `details` and their uses of each algorithm, and joins their keys without a verdict. */
function addCounts(totals: JsonObject, details: JsonObject): JsonObject {
  const sums = { ...totals };
  for (const [name, value] of Object.entries(details)) {
    const total = totals[name];
    if (typeof value === 'number') sums[name] = Number(total ?? 0) + value;
    if (name === 'algorithms')
      sums[name] = addCounts((total ?? {}) as JsonObject, value as JsonObject);
    if (name === 'unknownKeys') sums[name] = [...((total ?? []) as Json[]), ...(value as Json[])];
  }
  return sums;
}
