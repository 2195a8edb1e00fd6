import type { Json } from '../json.ts';
import type { NodeId } from '../cluster/node-id.ts';
import type { IndeterminateReason, Reason } from './reason.ts';

/** The name of an operation: `read`, `write`, `cas`, `append`, `enqueue`, and so on. */
export type OpName = string;

/** Names one of the independent objects (registers, queues, …) that a workload uses. */
export type Key = string | number;

/**
 * One request to the system under test, before it is sent. A read's `value` is null, a write's is
 * what it writes, a cas's is `[from, to]`.
 */
export interface Op {
  readonly op: OpName;
  readonly key?: Key;
  readonly value: Json;
}

/**
 * The request and response of one operation as they were on the wire, truncated and with secrets
 * masked. It is evidence for people; checkers never read it.
 */
export interface RawExchange {
  readonly request: string;
  /** Absent if no response arrived. */
  readonly response?: string;
  /** The node or address that responded, if a redirect led away from the node that the client contacted. */
  readonly answeredBy?: string;
}

/**
 * The outcome of an operation, as far as the client can know.
 * - `ok`: it took effect, exactly once, with this result.
 * - `fail`: it definitely did not take effect and never will.
 * - `info`: indeterminate. It may take effect now, later or never. Any response that is not
 *   understood is `info`.
 *
 * `reason` is a code for programs; `error` is the full message.
 */
export type Outcome = (
  | {
      readonly phase: 'ok';
      readonly value: Json;
      /** @internal See `OpEvent`. */
      readonly isFromLeader?: true;
    }
  | {
      readonly phase: 'fail';
      readonly reason: Reason;
      readonly error: string;
      readonly value?: Json;
      readonly mayBeRefusal?: true;
    }
  | { readonly phase: 'info'; readonly reason: IndeterminateReason; readonly error: string }
) & {
  readonly raw?: RawExchange;
  /** @internal What a successful response to a read held, if that is empty or no JSON, and so no number. */
  readonly unparsedResult?: string;
  /** @internal See `OpEvent`. */
  readonly isUnparsed?: true;
};

/**
 * The step before or after the main phase that an operation belongs to.
 * - `baseline`: the baseline of a system without keys, whose one object the run goes on to use.
 * - `resume`: the workload continues until every kind of operation has succeeded again.
 * - `restart`: the workload continues while all nodes are killed.
 * - `readback`: every key is read before that restart, after it before any write, and before a
 *   wait for convergence.
 * - `recovery`: the final reads.
 */
export type OpStage = 'baseline' | 'resume' | 'restart' | 'readback' | 'recovery';

/**
 * A client event. `index` is its position in the history and orders all events. `timeNs` is
 * monotonic, from the run's start. `dueNs`, on invocations, is when the operation should have
 * started; it is earlier than `timeNs` if no client was free.
 */
export interface OpEvent {
  readonly index: number;
  readonly timeNs: number;
  readonly dueNs?: number;
  /** A logical client. Its number is never used again after an `info` completion. */
  readonly process: number;
  readonly phase: 'invoke' | 'ok' | 'fail' | 'info';
  readonly op: OpName;
  readonly key?: Key;
  /** The argument, or on `ok` the result. A cas has `[from, to]`. */
  readonly value: Json;
  /** Set for `fail` and `info`, if the history records it. */
  readonly reason?: Reason;
  /** Marks the `mismatch` of a cas whose response may also mean contention or a refusal, as a 409 may. */
  readonly mayBeRefusal?: true;
  /** Marks a failed read whose response had a successful status, but held something that is no value. */
  readonly isUnparsed?: true;
  /** Marks a read whose node claimed to lead before and after it. Only runs with `staleReads: 'followers'` ask. */
  readonly isFromLeader?: true;
  readonly error?: string;
  readonly node?: NodeId;
  /**
   * Marks both events of a final read (Jepsen's `:final? true`): a read made after the writes ended and the
   * system had time to recover, which must therefore show every acknowledged write.
   */
  readonly final?: true;
  /** Absent in the main phase. */
  readonly stage?: OpStage;
  /** On completions: when the client timed out and moved on, if dtest kept listening after that. */
  readonly timedOutNs?: number;
  /** On completions, if the client records its exchanges. */
  readonly raw?: RawExchange;
}

/**
 * A fault event. `begin` is written before the injection, `active` once probes have verified it,
 * `heal` before it is healed, and `end` once probes have verified that. `failed` ends a fault that
 * could not be injected. `value` has the targets and the observations.
 */
export interface FaultEvent {
  readonly index: number;
  readonly timeNs: number;
  readonly process: 'nemesis';
  readonly phase: 'begin' | 'active' | 'heal' | 'end' | 'failed';
  /** The kind of fault: `partition`, `kill`, `pause`, … */
  readonly fault: string;
  /** Identifies the events of one fault; counts from 0. */
  readonly faultId: number;
  readonly value: Json;
}

/** An event of a history: of a client or of a fault. */
export type HistoryEvent = OpEvent | FaultEvent;

/** Whether an event is that of a fault, and not of a client. */
export function isFaultEvent(event: HistoryEvent): event is FaultEvent {
  return event.process === 'nemesis';
}

/**
 * Returns an event as its client experienced it: a completion after the timeout becomes that timeout.
 * Checkers need the response, but measures of availability must not count it.
 */
export function withoutLateResponse(event: OpEvent): OpEvent {
  if (event.timedOutNs === undefined) return event;
  const phase = event.op === 'read' ? 'fail' : 'info';
  return { ...event, timeNs: event.timedOutNs, phase, reason: 'timeout' };
}
