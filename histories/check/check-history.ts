import { OutOfOrder } from '../events/order/order-watch.ts';
import { chooseChecker } from './choose-checker.ts';
import { takeFirst } from './event-visit.ts';
import { type CheckRequest, type CheckOutcome, describeSource } from './check-request.ts';
import { checkStream, sampleSize } from './check-stream.ts';
import { checkInMemory } from './check-in-memory.ts';
import type { OpenedHistory } from './opened-history.ts';

/**
 * Reads and checks a history, starting over with sorted events if they turn out to be out of order.
 * Throws only for unreadable input and invalid options.
 */
export async function checkHistory(
  history: OpenedHistory,
  request: CheckRequest,
): Promise<CheckOutcome> {
  try {
    return await checkInOrder(history, request);
  } catch (error) {
    if (!(error instanceof OutOfOrder)) throw error;
  }
  return checkInOrder(history.arranged(), request);
}

function checkInOrder(history: OpenedHistory, request: CheckRequest): Promise<CheckOutcome> {
  if (request.stream) {
    const beginning = takeFirst(history.events(), sampleSize);
    const chosen = chooseChecker(request.selection, beginning, describeSource(history));
    if (chosen.checker.stream !== undefined) return checkStream(history, chosen, request);
  }
  return checkInMemory(history, request);
}
