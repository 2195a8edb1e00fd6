/*
 * An operation that times out stays open in the history while dtest listens for its response, and
 * its worker continues as a new process. The result is the history of a run with more clients and a
 * longer timeout, so no checker needs to know about it.
 */
import type { Clock } from '../../core/time/clock.ts';
import type { OpName, Outcome } from '../../core/history/event.ts';
import type { Timeout } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';

/** How long dtest listens after a timeout. */
export const maxLateMs = 10_000;
/** Each pending operation keeps a connection or a process. */
export const maxPendingOperations = 16;
/** How long a client may take to report the outcome of an aborted operation. */
const maxAbortMs = 1000;

export const missedDeadline: Outcome = {
  phase: 'info',
  reason: 'timeout',
  error: 'the client did not keep its deadline',
};

/** The updates that closing their connection does not undo, and that hold nothing while it is open. */
const sessionIndependentUpdates: ReadonlySet<OpName> = new Set([
  'write',
  'cas',
  'delete',
  'put-entry',
  'delete-entry',
  'delete-range',
  'append',
  'add',
  'add-and-get',
  'enqueue',
  'send',
  'change',
  'generate',
]);

export type WorkloadTraits = Pick<Workload, 'reads' | 'setup' | 'hasCustomGenerator'>;

/** Whether an operation can complete after its timeout without making a correct system look wrong. */
export function mayCompleteLate(
  { op: { op }, hasSession }: Pick<Timeout, 'op' | 'hasSession'>,
  { reads = [], setup = [], hasCustomGenerator = false }: WorkloadTraits,
): boolean {
  if (op === 'read' || reads.includes(op)) return true;
  // These generators may repeat an indeterminate update, and expect one acknowledgment at most.
  if (hasCustomGenerator || setup.includes(op)) return false;
  // Closing a session releases its locks and returns its messages, which the history would not show.
  return !hasSession || sessionIndependentUpdates.has(op);
}

/** An operation that has timed out, and whose client still waits for the response. */
export interface PendingOperation {
  /** Never rejects. */
  readonly outcome: Promise<Outcome>;
  readonly abort: () => void;
  /** Records the outcome and closes the client. */
  readonly complete: (outcome: Outcome) => Promise<void>;
}

export interface LateResponses {
  isFull(): boolean;
  listen(operation: PendingOperation): void;
  /** Aborts what is still pending after `graceMs`, and resolves when every operation is complete. */
  finish(graceMs: number): Promise<void>;
}

/** Creates the bounded set of operations whose responses are overdue. */
export function createLateResponses(clock: Pick<Clock, 'after'>): LateResponses {
  /** The completion of each operation, by the function that gives up on it. */
  const pending = new Map<() => void, Promise<void>>();
  return {
    isFull: () => pending.size >= maxPendingOperations,
    listen({ outcome, abort, complete }) {
      const overdue = Promise.withResolvers<Outcome>();
      let isListening = true;
      const giveUp = (): void => {
        if (!isListening) return;
        isListening = false;
        cancelTimer();
        cancelTimer = clock.after(maxAbortMs, () => overdue.resolve(missedDeadline));
        abort();
      };
      let cancelTimer = clock.after(maxLateMs, giveUp);
      const completion = Promise.race([outcome, overdue.promise]).then(async (result) => {
        isListening = false;
        cancelTimer();
        await complete(result);
        pending.delete(giveUp);
      });
      // A completion that could not be recorded stays in the map, so that `finish` rejects.
      completion.catch(() => undefined);
      pending.set(giveUp, completion);
    },
    async finish(graceMs) {
      if (pending.size === 0) return;
      const cancelTimer = clock.after(graceMs, () => {
        for (const giveUp of pending.keys()) giveUp();
      });
      await Promise.allSettled(pending.values());
      cancelTimer();
      await Promise.all(pending.values());
    },
  };
}
