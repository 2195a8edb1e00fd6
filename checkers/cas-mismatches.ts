import type { CheckContext, Checker } from '../core/verdict/checker.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../core/history/event.ts';
import { type History, historyOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { defaultMaxSteps } from './linearizability/linearizable.ts';

/** A mismatch rules out the fast algorithms, so this limits each search whose result is optional. */
const maxOptionalSteps = 2_000_000;
/** A limit is for all keys together, so it must grow with the run. */
const stepsPerMismatch = 2000;

/**
 * Extends the check of a run's registers to each cas that reported a mismatch, which is a read of
 * another value. `dropping` ignores every failed cas. It runs first, because it is faster and names
 * more anomalies. `asserting` is the same checker with `failedCas: 'assert'`.
 *
 * If only doubtful mismatches are contradicted, the verdict remains valid, and `details.caveat` says so.
 */
export function checkMismatches(dropping: Checker, asserting: Checker): Checker {
  return {
    ...dropping,
    async check(history, context = {}) {
      const verdict = await dropping.check(history, context);
      if (verdict.valid !== 'valid') return verdict;
      const mismatches = [...history.events()].filter(isMismatch);
      const definite = mismatches.filter(isDefinite);
      const maxSteps =
        context.isPrefix === true
          ? maxOptionalSteps
          : defaultMaxSteps + stepsPerMismatch * definite.length;
      const check = async (asserted: readonly OpEvent[]): Promise<Verdict> =>
        asserted.length === 0
          ? verdict
          : asserting.check(
              selectKeys(history, asserted),
              limitSearch(history, context, asserted === definite ? maxSteps : maxOptionalSteps),
            );

      const hasDoubts = definite.length < mismatches.length && context.isPrefix !== true;
      const all = await check(hasDoubts ? mismatches : definite);
      const proven = hasDoubts && all.valid !== 'valid' ? await check(definite) : all;
      if (proven.valid === 'invalid') return proven;
      if (proven.valid === 'unknown') {
        const summary = `some cas mismatches were not checked as reads; --failed-cas drop ignores them (${proven.summary})`;
        return { ...proven, summary };
      }
      if (all.valid !== 'invalid') return verdict;
      const caveat = `a cas failed although its key had the expected value, which contention or a refusal may explain; if a cas fails only on a mismatch, --failed-cas assert makes this a violation (${all.summary})`;
      return { ...verdict, details: { ...verdict.details, caveat } };
    },
  };
}

function isFailedCas(event: HistoryEvent): event is OpEvent {
  return !isFaultEvent(event) && event.op === 'cas' && event.phase === 'fail';
}

function isMismatch(event: HistoryEvent): event is OpEvent {
  return isFailedCas(event) && event.reason === 'mismatch';
}

/** Many services cannot compare with an absent key, and refuse every cas from null. */
function isDefinite({ mayBeRefusal, value }: OpEvent): boolean {
  return mayBeRefusal !== true && Array.isArray(value) && value[0] !== null;
}

/** Returns the history of the keys of these mismatches, in which any other failed cas is a refusal. */
function selectKeys(history: History, asserted: readonly OpEvent[]): History {
  const keys = new Set(asserted.map(({ key }) => key));
  const indexes = new Set(asserted.map(({ index }) => index));
  return historyOf(
    [...history.events()]
      .filter((event) => isFaultEvent(event) || keys.has(event.key))
      .map((event) =>
        isFailedCas(event) && !indexes.has(event.index) ? { ...event, reason: 'refused' } : event,
      ),
  );
}

function limitSearch(history: History, context: CheckContext, maxSteps: number): CheckContext {
  const { linearization: _, ...rest } = context;
  return { maxSteps, unfiltered: history, ...rest };
}
