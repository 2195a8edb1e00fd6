import type { Op, OpEvent, Outcome } from './event.ts';

/**
 * Sequential operations on one unused object, whose results are known in advance. It tests the
 * client, not the system: a wrong client produces the same history as a lost write.
 */
export interface SmokeTest {
  /** What it does, such as `enqueue an element, then dequeue it`. */
  readonly did: string;
  /** Whether it leaves the object as it found it, so that a history need not include it. */
  readonly leavesNoState?: boolean;
  /** Resolves with null if the results were as expected. */
  run(session: SmokeSession): Promise<SmokeProblem | null>;
}

/** An unexpected result of a smoke test, and what to do about it. */
export interface SmokeProblem {
  readonly what: string;
  readonly advice: string;
}

/** A client of a cluster without faults. Its keys are unused. */
export interface SmokeSession {
  /** Sends an operation. After an error, the next one goes to another node. */
  send(op: Op): Promise<Outcome>;
  /** Sends an operation through a second client of the same node. */
  sendAsRival(op: Op): Promise<Outcome>;
  /** Repeats an attempt until it resolves with true. Resolves with false at the deadline. */
  repeat(attempt: () => Promise<boolean>, deadlineMs: number): Promise<boolean>;
  /** The operations so far. */
  readonly events: readonly OpEvent[];
}

/** Elections after a start can take as long as a failover. */
export const writeDeadlineMs = 30_000;
/** Counted from the first acknowledged write. */
export const readDeadlineMs = 15_000;
/** The values that a smoke test writes are smaller than this. */
export const maxSmokeValue = 1000;
