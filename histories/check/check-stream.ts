import type { Checker } from '../../core/verdict/checker.ts';
import type { HistoryEvent } from '../../core/history/event.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { ChosenChecker } from './choose-checker.ts';
import { type VisitResult, takeFirst, visitEvents } from './event-visit.ts';
import {
  type CheckRequest,
  type CheckOutcome,
  collectDiagnostics,
  emptyHistoryVerdict,
  describeBasis,
  describeReadStop,
  createReadWatch,
} from './check-request.ts';
import { isInputError } from './input-errors.ts';
import type { OpenedHistory } from './opened-history.ts';
import { explainViolation } from './explain-violation.ts';
import { areContained, describeContained, rejectUnrecognized } from './unrecognized.ts';
import { createErrorVerdict, qualifyVerdict } from './qualify-verdict.ts';
import { createWitness } from './witness.ts';

/** A stream's checker is inferred from this many events, and so are the other readings of its values. */
export const sampleSize = 100_000;

/**
 * Checks a history while it is read. Events are kept only after a violation, and only a bounded number.
 */
export async function checkStream(
  history: OpenedHistory,
  chosen: ChosenChecker,
  request: CheckRequest,
): Promise<CheckOutcome> {
  const diagnostics = collectDiagnostics();
  const witness = createWitness(request.selection.options.init);
  const { budget, selection, signal } = request;
  const watch = createReadWatch(history, request);
  const stream = chosen.checker.stream?.({ ...budget, signal });
  if (stream === undefined) throw new Error(`expected ${chosen.checker.name} to stream`);
  const found: Verdict[] = [];
  const visit = await visitEvents(history.events(diagnostics), watch, (event) => {
    witness.take(event);
    const end = safely(chosen.checker, () => stream.next(event));
    if (end !== null) found.push(end);
    return end === null;
  });
  const { operations } = visit;
  const [
    end = finalizeVerdict(
      safely(chosen.checker, () => stream.end()),
      visit,
      request,
    ),
  ] = found;
  const stoppedAtViolation = end.valid === 'invalid' && visit.stopped === 'by its visitor';
  // The rest of the file may show that the order of its beginning was wrong, or raise doubts.
  if (stoppedAtViolation && !history.isOrderSure()) {
    const rest = await visitEvents(history.events(diagnostics), watch, yes);
    if (rest.stopped !== null) {
      diagnostics.onDoubt(
        `${describeReadStop(rest, request)}, before the order of the events was confirmed`,
      );
    }
  }
  const refused = rejectUnrecognized(diagnostics, operations);
  if (refused !== null && !(end.valid === 'invalid' && areContained(diagnostics))) return refused;
  const violation = { verdict: end, events: visit.count };
  const verdict = stoppedAtViolation
    ? await explainViolation(violation, chosen, history, { ...budget, signal })
    : operations === 0
      ? emptyHistoryVerdict
      : end;
  const gaps = verdict.valid === 'valid' ? witness.describeGaps() : [];
  return {
    chosen,
    verdict: qualifyVerdict(verdict, { chosen, selection, witness, diagnostics }),
    operations,
    basis: describeBasis(verdict, diagnostics, {
      events: () => readSample(history),
      isStreamed: true,
    }),
    counts: witness.countOperations(),
    notes: [
      ...new Set([
        ...chosen.notes,
        ...diagnostics.notes,
        ...describeContained(diagnostics),
        ...gaps,
      ]),
    ],
  };
}

function readSample(history: OpenedHistory): readonly HistoryEvent[] {
  const events: HistoryEvent[] = [];
  try {
    for (const event of takeFirst(history.events(), sampleSize)) events.push(event);
  } catch (error) {
    // A stream ends at its violation, so a damaged line after it does not matter.
    if (!isInputError(error)) throw error;
  }
  return events;
}

const yes = (): boolean => true;

function safely<Result>(checker: Checker, action: () => Result): Result | Verdict {
  try {
    return action();
  } catch (error) {
    return createErrorVerdict(checker, error);
  }
}

/**
 * A violation at the beginning makes the whole history invalid. Without one, the rest of the
 * history is unknown.
 */
function finalizeVerdict(verdict: Verdict, visit: VisitResult, request: CheckRequest): Verdict {
  if (visit.stopped === null || verdict.valid === 'invalid') return verdict;
  const soFar = verdict.valid === 'valid' ? 'no violation until then' : verdict.summary;
  return { ...verdict, valid: 'unknown', summary: `${describeReadStop(visit, request)}: ${soFar}` };
}
