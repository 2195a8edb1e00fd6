import type { Op, OpEvent, OpName, Outcome } from '../history/event.ts';
import type { Json } from '../json.ts';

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
  /** @internal Absent if no operation shows the effect of another. */
  readonly visibility?: VisibilityTest | undefined;
}

/** A smoke test of fixed steps on a new key. */
export interface SmokeCase extends SmokeTest {
  readonly steps: readonly SmokeStep[];
  /** The result of its last step, such as `2`. */
  readonly expected: string;
}

export interface SmokeStep {
  readonly op: OpName;
  readonly value: Json;
  readonly wanted: 'ok' | 'failure' | { readonly result: Json; readonly isUnordered?: boolean };
  /** Present if a system need not support this step. It says what a refusal means for a run. */
  readonly ifRefused?: string;
}

/** An update, and a lookup that shows it on another node or after a restart. The object may be in use. */
export interface VisibilityTest {
  readonly update: OpName;
  readonly lookup: OpName;
  /** Whether a lookup leaves the object unchanged. */
  readonly isRepeatable?: boolean;
  /** Whether the guarantee also holds if every node has its own object. */
  readonly mayBeLocal?: boolean;
  /** `readers` are the clients that may look the update up, including the writer. */
  sendUpdate(
    writer: SmokeClient,
    readers: readonly SmokeClient[],
  ): Promise<SentUpdate | 'refused' | 'unobservable'>;
}

export interface SentUpdate {
  lookUp(client: SmokeClient): Promise<Visibility>;
  /** Whether a lookup recognizes this very update, and may be sent to any number of nodes. */
  readonly isExact?: boolean;
  /** Sends a later update, without which some replicas do not apply this one. */
  push?(): Promise<void>;
  /** Repeats the update if a lookup has undone it. */
  renew?(): Promise<void>;
  undo?(): Promise<void>;
}

/** `refused`: the node did not serve the lookup. `inconclusive`: the update may rightly be gone. */
export type Visibility = 'visible' | 'missing' | 'refused' | 'inconclusive';

/** An unexpected result of a smoke test, and what to do about it. */
export interface SmokeProblem {
  readonly what: string;
  readonly advice: string;
  /** @internal Set if the client may be right and the system wrong, so that a run should follow. */
  readonly mayBeViolation?: boolean;
  /** @internal Set if the client misreads a response, which no delay can explain. */
  readonly isMisread?: boolean;
  /** @internal Set if the system only lacks something that a run can do without. */
  readonly isUnsupported?: boolean;
  /** @internal The result that the failed step should have had. */
  readonly expected?: string;
}

/** A client of a cluster without faults. Its keys are unused. */
export interface SmokeSession {
  /** Sends an operation. After an error, the next one goes to another node. */
  send(op: Op): Promise<Outcome>;
  /** Sends an operation through a second client of the same node. */
  sendAsRival(op: Op): Promise<Outcome>;
  /**
   * Repeats an attempt until it resolves with true. Resolves with false at the deadline. If the
   * smoke test fails without it, set `isRequired`, so that the system's `startTimeoutMs` extends the deadline.
   */
  repeat(
    attempt: () => Promise<boolean>,
    deadlineMs: number,
    options?: { readonly isRequired?: boolean },
  ): Promise<boolean>;
  /** The operations so far. */
  readonly events: readonly OpEvent[];
  /** @internal Whether a run would use several keys, as far as the operations so far show. */
  usesKeys(): boolean;
}

/** A client that may be bound to one node. */
export type SmokeClient = Pick<SmokeSession, 'send' | 'sendAsRival' | 'events'> &
  Partial<Pick<SmokeSession, 'usesKeys'>>;

/** Elections after a start can take as long as a failover. */
export const writeDeadlineMs = 30_000;
/** Counted from the first acknowledged write. */
export const readDeadlineMs = 15_000;
/** The values that a smoke test writes are smaller than this. */
export const maxSmokeValue = 1000;
