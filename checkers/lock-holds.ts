import type { OpEvent } from '../core/history/event.ts';
import type { Operation } from '../core/history/history.ts';
import { outcomeOf } from './violations.ts';

/**
 * How long a lock is held if its holder does not release it: `none` means forever, a number means
 * that many milliseconds from the call of `acquire` or of the last renewal, and `unknown` means
 * that the lease may expire at any time.
 */
export type Lease = 'none' | 'unknown' | number;

export const renewalNames: readonly string[] = ['renew', 'renew-lease'];

/** An interval in which one process holds a lock. It begins when `acquire` returns. */
export interface Hold {
  /** The call of `acquire`, and its return. */
  readonly invoked: OpEvent;
  readonly acquired: OpEvent;
  /** The call of the last renewal that succeeded; null if there was none. */
  readonly renewed: OpEvent | null;
  /** The call of the `release` that ended it; null if there was none. */
  readonly ended: OpEvent | null;
  /**
   * The process definitely holds the lock before this event index, for at most `certainForNs` after
   * the call of `acquire`.
   */
  readonly certainUntil: number;
  readonly certainForNs: number;
}

interface OpenHold {
  readonly invoked: OpEvent;
  readonly acquired: OpEvent;
  /** From this index on the hold may have ended unnoticed. */
  uncertainFrom: number;
  /** The call of the last renewal that succeeded. */
  renewed?: OpEvent;
}

/**
 * Computes the periods during which each process held one lock, in the order in which they began; a
 * successful `release` or renewal proves that its process still held the lock at the call. After an
 * indeterminate one (which may have taken effect late or never), a failed one (the lease may have
 * expired) or a release by a process that held nothing, the hold definitely continues only if there
 * are no leases.
 */
export function computeHolds(operations: readonly Operation[], lease: Lease): readonly Hold[] {
  const open = new Map<number, OpenHold[]>();
  const holds: Hold[] = [];
  const forNs = typeof lease === 'number' ? lease * 1e6 : Infinity;
  const close = (hold: OpenHold, ended: OpEvent | null, certain: boolean): void => {
    const end = ended?.index ?? Infinity;
    const { invoked, acquired, uncertainFrom, renewed = invoked } = hold;
    const proven = certain || lease !== 'unknown' ? end : Math.max(acquired.index, renewed.index);
    const certainForNs = renewed.timeNs - invoked.timeNs + forNs;
    holds.push({
      invoked,
      acquired,
      renewed: hold.renewed ?? null,
      ended,
      certainUntil: Math.min(proven, uncertainFrom),
      certainForNs,
    });
  };
  for (const { event, operation } of listLockEvents(operations)) {
    const own = open.get(event.process) ?? [];
    open.set(event.process, own);
    if (event.op === 'acquire') {
      own.push({ invoked: operation.invoke, acquired: event, uncertainFrom: Infinity });
      continue;
    }
    const outcome = outcomeOf(operation);
    if (renewalNames.includes(event.op)) {
      const last = own.at(-1);
      if (last !== undefined && outcome === 'ok') last.renewed = event;
      continue;
    }
    if (outcome === 'fail' && lease !== 'unknown') continue;
    const hold = own.pop();
    if (hold !== undefined) close(hold, event, outcome === 'ok');
    else if (outcome !== 'fail') {
      for (const other of [...open.values()].flat()) {
        other.uncertainFrom = Math.min(other.uncertainFrom, event.index);
      }
    }
  }
  for (const hold of [...open.values()].flat()) close(hold, null, false);
  return holds.sort((one, other) => one.acquired.index - other.acquired.index);
}

/**
 * Returns the completions of successful acquisitions and the calls of releases and renewals, in
 * order.
 */
function listLockEvents(operations: readonly Operation[]) {
  return operations
    .flatMap((operation) => {
      const { invoke, complete } = operation;
      if (invoke.op === 'release' || renewalNames.includes(invoke.op)) {
        return [{ operation, event: invoke }];
      }
      return invoke.op === 'acquire' && complete?.phase === 'ok'
        ? [{ operation, event: complete }]
        : [];
    })
    .sort((one, other) => one.event.index - other.event.index);
}

/** Returns whether the process definitely holds the lock at an event. */
export function isDefinitelyHeld(hold: Hold, at: OpEvent): boolean {
  const { invoked, certainUntil, certainForNs } = hold;
  return at.index < certainUntil && at.timeNs - invoked.timeNs < certainForNs;
}

/** Whether the process may hold the lock at an event. */
export function isPossiblyHeld({ invoked, ended, certainForNs }: Hold, at: OpEvent): boolean {
  return at.index < (ended?.index ?? Infinity) && at.timeNs - invoked.timeNs < certainForNs;
}
