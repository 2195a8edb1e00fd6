// The state of one request of a scenario, which the scheduler advances one step at a time.
import { type Statement, clientCaller } from '../../core/system/statement.ts';

export interface RequestIdentity {
  readonly number: number;
  /** The number of the first of the requests that are in progress together. */
  readonly group: number;
  isConcurrent: boolean;
}

export interface Request extends RequestIdentity {
  readonly gates: Gate[];
  /** Its statements that a database is executing. */
  readonly sent: Set<Statement>;
  readonly counts: Map<string, number>;
  /** The nodes that it has called. A statement of any other node belongs to a job. */
  readonly handlers: Set<string>;
  lastReply?: Reply;
  hasBegunJob: boolean;
  waitsForLock: boolean;
  hasStalled: boolean;
  awaitsJobs: boolean;
  isDetached: boolean;
  isDone: boolean;
}

/** Something that a request will do when it is next released. */
export interface RequestStep {
  readonly position: string;
  readonly statement: Statement | undefined;
  /** Whether the step is the commit that ends the statement. */
  readonly isCommit: boolean;
  /** The last reply that the request had received when it sent the statement. */
  readonly cause?: Reply | undefined;
}

/** The reply to a statement. Its delivery is a step only if a switch names its position. */
export interface Reply extends Pick<RequestStep, 'position' | 'cause'> {
  readonly statement: Statement;
}

/** A step that is being held. */
export interface Gate extends RequestStep {
  readonly label: string;
  readonly open: () => void;
}

/** Creates a request that begins while `others` are in progress. */
export function createRequest(number: number, others: readonly Request[]): Request {
  return {
    number,
    group: others[0]?.group ?? number,
    isConcurrent: others.length > 0,
    gates: [],
    sent: new Set(),
    counts: new Map(),
    handlers: new Set(),
    hasBegunJob: false,
    waitsForLock: false,
    hasStalled: false,
    awaitsJobs: false,
    isDetached: false,
    isDone: false,
  };
}

/** Whether a statement is an HTTP request of the scenario itself. */
export function isOwnRequest({ protocol, caller }: Statement): boolean {
  return protocol === 'http' && caller === clientCaller;
}
