/** Why an operation did not end as `ok`. */
export const reasons = [
  /** The object rejected it because of its state: a cas expected another value, a queue was empty, or a lock was held. */
  'mismatch',
  /** The system or its client rejected the request: no leader, overload, read-only mode, an unknown command. */
  'refused',
  /** There was no connection, so the request was never sent. */
  'unreachable',
  /** No response arrived in time. */
  'timeout',
  /** The connection was lost before a response arrived. */
  'disconnected',
  /** The response does not state the outcome, or was not understood. */
  'unclear',
  /** The client reported that stored data is gone for good. */
  'data-loss',
] as const;

export type Reason = (typeof reasons)[number];

/**
 * Parses the reason why an operation failed or was indeterminate, such as `timeout`. Returns
 * undefined for an unknown value, which third-party histories may contain.
 */
export function parseReason(name: unknown): Reason | undefined {
  return reasons.find((reason) => reason === name);
}

/** The reasons that make an update indeterminate. */
export type IndeterminateReason = Extract<
  Reason,
  'timeout' | 'disconnected' | 'unclear' | 'data-loss'
>;

interface Completion {
  readonly phase: 'invoke' | 'ok' | 'fail' | 'info';
  readonly op: string;
  readonly reason?: Reason;
}

/**
 * Returns why an operation failed or was indeterminate, if known. A failed cas without a recorded
 * reason counts as `mismatch`, meaning that its comparison failed.
 */
export function reasonOf({ phase, op, reason }: Completion): Reason | undefined {
  return reason ?? (phase === 'fail' && op === 'cas' ? 'mismatch' : undefined);
}

/**
 * Returns whether an operation failed or is indeterminate. A mismatch, such as a cas whose
 * comparison failed, is a regular response and not an error.
 */
export function isError(event: Completion): boolean {
  return event.phase === 'info' || (event.phase === 'fail' && reasonOf(event) !== 'mismatch');
}
