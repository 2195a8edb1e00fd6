import type { HistoryEvent } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';

/** A read or a write of a register. The value is null for a read of the initial value. */
export type Step = [kind: 'r' | 'w', key: Json, value: Json];

export interface Transaction {
  readonly steps: Step[];
  readonly isCommitted: boolean;
}

/** The transactions of one client, in order. */
export type Session = Transaction[];

/** Returns a number if the conversion is lossless, and otherwise the string. */
export function parseAtom(text: string): number | string {
  const number = Number(text);
  return Number.isSafeInteger(number) && String(number) === text ? number : text;
}

/** Replaces a value that is read but never written with null, if it may be the initial value. */
export function clearInitialValues(
  sessions: readonly Session[],
  mayBeInitial: (value: Json) => boolean,
): void {
  const written = new Map<Json, Set<Json>>();
  const steps = sessions.flat().flatMap((transaction) => transaction.steps);
  for (const [kind, key, value] of steps) {
    if (kind !== 'w') continue;
    const values = written.get(key) ?? new Set();
    written.set(key, values.add(value));
  }
  for (const step of steps) {
    const [kind, key, value] = step;
    if (kind === 'r' && mayBeInitial(value) && written.get(key)?.has(value) !== true)
      step[2] = null;
  }
}

/**
 * Converts sessions without times to events. Each session becomes a process: all first transactions
 * overlap, then all second ones. This order is arbitrary, so a format that uses it must set
 * `lacksRealTime`.
 */
export function* interleaveSessions(sessions: readonly Session[]): Generator<HistoryEvent> {
  let index = 0;
  let left = sessions.map((session, process) => ({ process, session }));
  for (let position = 0; left.length > 0; position++) {
    left = left.filter(({ session }) => position < session.length);
    for (const isInvocation of [true, false]) {
      for (const { process, session } of left) {
        const { steps, isCommitted } = session[position] as Transaction;
        if (steps.length === 0) continue;
        const phase = isInvocation ? 'invoke' : isCommitted ? 'ok' : 'fail';
        const value = phase === 'ok' ? steps : steps.map(removeResult);
        yield { index, timeNs: index++, process, phase, op: 'txn', value };
      }
    }
  }
}

function removeResult([kind, key, value]: Step): Step {
  return [kind, key, kind === 'r' ? null : value];
}
