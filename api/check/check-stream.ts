import type { Checker } from '../../core/checker.ts';
import { isFaultEvent } from '../../core/event.ts';
import type { Verdict } from '../../core/verdict.ts';
import { stackAsQueue } from './alternatives.ts';
import type { ChosenChecker } from './choose-checker.ts';
import { type VisitResult, visitEvents } from './event-visit.ts';
import {
  type CheckRequest,
  type CheckOutcome,
  collectDiagnostics,
  emptyHistoryVerdict,
  describeReadStop,
  createReadWatch,
} from './check-request.ts';
import type { OpenedHistory } from './opened-history.ts';
import { explainViolation } from './explain-violation.ts';
import { applyAlternatives } from './try-alternatives.ts';
import { rejectUnrecognized } from './unrecognized.ts';
import { createErrorVerdict, qualifyVerdict } from './qualify-verdict.ts';
import { createWitness } from './witness.ts';

/**
 * Checks a history while it is read. Only the checker keeps state; this function retains no events.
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
    if (!isFaultEvent(event)) witness.take(event);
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
  if (refused !== null) return refused;
  const violation = { verdict: end, events: visit.count };
  const verdict = stoppedAtViolation
    ? await explainViolation(violation, chosen, history, { ...budget, signal })
    : operations === 0
      ? emptyHistoryVerdict
      : end;
  const gaps = verdict.valid === 'valid' ? witness.describeGaps() : [];
  // A stream cannot try alternatives, and only this one is as likely as the guess.
  const mayBeQueue = verdict.valid === 'invalid' && chosen.guessed && chosen.model === 'stack';
  const explanation = mayBeQueue ? stackAsQueue : null;
  const explained = applyAlternatives(verdict, { explanation, refuted: null }).verdict;
  return {
    chosen,
    verdict: qualifyVerdict(explained, { chosen, selection, witness, diagnostics }),
    operations,
    counts: witness.countOperations(),
    notes: [...new Set([...chosen.notes, ...diagnostics.notes, ...gaps])],
  };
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
