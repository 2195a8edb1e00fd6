import type { CheckContext } from '../../core/verdict/checker.ts';
import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { type Verdict, listCounterexamples } from '../../core/verdict/verdict.ts';
import type { ChosenChecker } from './choose-checker.ts';
import { visitEvents } from './event-visit.ts';
import type { OpenedHistory } from './opened-history.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';

/** Limits the events kept for evidence, so that memory does not grow with the file. */
const maxEvents = 200_000;

/** Limits the search for evidence, because the verdict is already known. */
const maxEvidenceSteps = 1_000_000;

/** A violation that a streaming checker found, and its position. */
export interface StreamViolation {
  readonly verdict: Verdict;
  /** The number of events up to the violation. */
  readonly events: number;
}

/**
 * Adds evidence to a violation found by a streaming checker, which keeps no earlier events. Rereads
 * the events of the failing key up to the violation and checks them in memory. The verdict is
 * unchanged if there are too many events or time runs out.
 */
export async function explainViolation(
  { verdict, events: count }: StreamViolation,
  { checker, names }: ChosenChecker,
  history: OpenedHistory,
  context: CheckContext & { readonly signal: AbortSignal },
): Promise<Verdict> {
  const key = findFailingKey(verdict);
  if (names.length > 1 || key === null) return verdict;
  const kept: HistoryEvent[] = [];
  let seen = 0;
  const { stopped } = await visitEvents(history.events(), context, (event) => {
    if (isFaultEvent(event) || event.key === key.key) kept.push(event);
    return ++seen < count && kept.length <= maxEvents;
  });
  if (seen < count || kept.length > maxEvents) return verdict;
  if (stopped !== null && stopped !== 'by its visitor') return verdict;
  const { maxSteps = maxEvidenceSteps } = context;
  const rechecked = await checker.check(historyOf(kept), {
    ...context,
    maxSteps: Math.min(maxSteps, maxEvidenceSteps),
  });
  if (rechecked.valid !== 'invalid') return verdict;
  const { problems } = rechecked.details ?? {};
  const { problems: _, ...metrics } = verdict.details ?? {};
  const details = { ...metrics, failures: [], ...(problems === undefined ? {} : { problems }) };
  const explained = { ...verdict, summary: rechecked.summary, details };
  return attachEvidence(explained, rechecked.evidence ?? { kind: 'statement' });
}

/**
 * Returns the key of the failure (undefined in a history without keys), or null if the evidence
 * does not identify it.
 */
function findFailingKey(verdict: Verdict): { readonly key: Json | undefined } | null {
  if (verdict.checker !== 'linearizable') return null;
  const operation = listCounterexamples(verdict)[0]?.operations[0];
  return operation === undefined ? null : { key: operation.key ?? undefined };
}
