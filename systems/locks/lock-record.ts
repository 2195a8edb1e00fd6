/**
 * The state of a lock as one number, so that any system with numeric registers can store it:
 * missing or 0 initially, `2t − 1` while held with token t, and `2t` after its release. It only
 * increases, which rules out the ABA problem.
 */
export type LockRecord = number;

/**
 * Returns whether a lock is held. Its state is stored as one integer, which is odd while it is
 * held.
 */
export function isHeld(record: LockRecord): boolean {
  return record % 2 === 1;
}

/** Returns the token of the latest holder, or 0 if there was none. */
export function tokenOf(record: LockRecord): number {
  return Math.ceil(record / 2);
}

/**
 * Encodes the state of a lock that is held with this fencing token as the odd integer `2 * token -
 * 1`.
 */
export function createHeldRecord(token: number): LockRecord {
  return 2 * token - 1;
}

/**
 * Encodes the state of a lock that the holder of this fencing token has released as the even
 * integer `2 * token`.
 */
export function createReleasedRecord(token: number): LockRecord {
  return 2 * token;
}
