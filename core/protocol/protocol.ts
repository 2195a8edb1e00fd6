import type { Json } from '../json.ts';
import type { NodeId } from '../cluster/node-id.ts';

/**
 * A distributed protocol as a step function. `step` takes an input and the time, updates the state
 * in place, and returns effects for the node server to carry out. It uses no clock, socket, file or
 * randomness, so the same code runs in every world. State is plain data that can be cloned, printed
 * and compared.
 */
export interface Protocol<State, Message> {
  readonly name: string;
  init(options: ProtocolOptions): State;
  step(state: State, input: Input<Message>, nowMs: number): Effect<Message>[];
  /**
   * Returns when the next `tick` is needed, in milliseconds of the same clock; Infinity for never.
   * A time in the past means that a step deferred work that is best batched. The server then steps
   * all pending inputs and ticks immediately. That tick need not do any other work that is due.
   */
  wakeAt(state: State): number;
  status(state: State): ProtocolStatus;
  /**
   * Returns the counters by name. They are separate from the status, which is read much more often.
   */
  counters(state: State): Counters;
  /**
   * Returns the role, term and leader of `status`, but cheaply: the server calls it after every
   * batch.
   */
  standing?(state: State): RoleInfo;
  /** Whether a decoded value from the network is a valid message. */
  isMessage(value: unknown): value is Message;
  /** Whether every request is an `Invocation` instead of a `Request`. Default: false. */
  readonly takesInvocations?: boolean;
}

/** The argument of a protocol's `init`, which runs at every start of a node. */
export interface ProtocolOptions {
  readonly self: NodeId;
  /** All nodes of the cluster, including `self`. The settings may restrict which of them vote. */
  readonly nodes: readonly NodeId[];
  /** The state that survived on disk, in the order in which it was persisted. */
  readonly durable: Durable;
  /** The seed of the protocol's random choices, such as election timeouts. */
  readonly seed: number;
  readonly nowMs: number;
  readonly settings: Readonly<Record<string, string>>;
}

/** The last snapshot, if there is one, and every record persisted after it. */
export interface Durable {
  readonly snapshot?: unknown;
  readonly records: readonly unknown[];
}

/** An event that a protocol's `step` handles. */
export type Input<Message> =
  /** Time has passed. */
  | { readonly kind: 'tick' }
  | { readonly kind: 'message'; readonly from: NodeId; readonly message: Message }
  /** A client request. The server assigns `id`, and the reply carries it. */
  | { readonly kind: 'request'; readonly id: number; readonly request: Request }
  /** The client of that request has disconnected and needs no reply. */
  | { readonly kind: 'cancel'; readonly id: number }
  /** Every `persist` with this number or a lower one is durable. */
  | { readonly kind: 'persisted'; readonly number: number };

/**
 * The server carries out effects **in order**: an effect after a `persist`, in this step or a later
 * one, waits until that is durable. An `early` effect does not depend on this node's disk and may
 * be sent immediately. Persists are numbered 1, 2, 3, … from the server's start and reported by
 * `persisted`.
 */
export type Effect<Message, Result = Value | readonly Value[]> =
  /** Append these records; they come back from `Durable.records` after a restart. */
  | { readonly kind: 'persist'; readonly records: readonly unknown[] }
  /**
   * Replace everything persisted so far with this snapshot followed by these records. It counts as
   * one persist, and is atomic.
   */
  | { readonly kind: 'compact'; readonly snapshot: unknown; readonly records: readonly unknown[] }
  | {
      readonly kind: 'send';
      readonly to: NodeId;
      readonly message: Message;
      readonly early?: boolean;
    }
  | {
      readonly kind: 'reply';
      readonly id: number;
      readonly reply: Reply<Result>;
      readonly early?: boolean;
    };

/** The effects of a custom protocol. It may reply with any JSON value, and add a line to its node's log. */
export type ProtocolEffect<Message> =
  | Effect<Message, Json>
  | { readonly kind: 'log'; readonly message: string };

/** A client's operation as the history records it. `key` is null if it has none. */
export interface Invocation {
  readonly op: string;
  readonly key: string | number | null;
  readonly value: Json;
}

/**
 * A client's command. Keys and values are byte strings, one character a byte (Latin-1), so that any
 * value passes through unchanged. A write with a session may be sent again with the same number and
 * applies once (Ongaro, dissertation §6.3).
 */
export type Request =
  | { readonly op: 'get'; readonly key: string }
  | Lookup
  | { readonly op: 'open-session' }
  | ((Write | Transaction) & { readonly session?: number; readonly sequence?: number })
  | Administration;

/**
 * A request for the owner of a key. A distributed hash table replies with the owner's name, the hop
 * count, the owner's distance from the key, and the distance of the contacted node. A store whose
 * nodes know all members replies with the names of the owner and the members.
 */
export interface Lookup {
  readonly op: 'lookup';
  readonly key: string;
}

/** An administrative request. A second one is rejected while one is in progress. */
export type Administration =
  /**
   * Make exactly these nodes the voting members. The reply follows once the change is committed.
   */
  | { readonly op: 'members'; readonly nodes: readonly NodeId[] }
  /** Transfer leadership. The reply follows once that node leads. */
  | { readonly op: 'transfer'; readonly to: NodeId };

export type Write =
  | { readonly op: 'set'; readonly key: string; readonly value: string }
  | { readonly op: 'cas'; readonly key: string; readonly from: string | null; readonly to: string }
  | { readonly op: 'del'; readonly key: string }
  | { readonly op: 'append'; readonly key: string; readonly value: string }
  | { readonly op: 'incr'; readonly key: string }
  /** Adds to a number, which defaults to 0. It is rejected if the result would be negative. */
  | { readonly op: 'add'; readonly key: string; readonly amount: number };

/**
 * Steps that take effect atomically. Each sees the effects of the earlier ones. If one is rejected,
 * so is the transaction.
 */
export interface Transaction {
  readonly op: 'txn';
  readonly steps: readonly Step[];
}

export type Step = { readonly op: 'get'; readonly key: string } | Write;

/** The result of a read or a computation; null if there is none. */
export type Value = string | number | null;

/** A protocol's response to a client request. */
export type Reply<Result = Value | readonly Value[]> =
  /** It took effect. For a transaction, `value` has the result of each step. */
  | { readonly kind: 'ok'; readonly value: Result }
  /**
   * It definitely did not take effect and never will. Either it was rejected before it could enter
   * a log, or it does not apply to the state (a cas that does not match, an incr of a string).
   */
  | {
      readonly kind: 'refused';
      readonly reason:
        | 'not-leader'
        | 'cas-mismatch'
        | 'wrong-type'
        | 'below-zero'
        | 'no-session'
        | 'overloaded'
        /** Too few nodes responded in time. */
        | 'no-quorum'
        /** No backend is available. */
        | 'no-backend'
        /** Other transactions held the same keys until the deadline. */
        | 'locked'
        /** The store has no such operation. */
        | 'unsupported'
        /** Another administrative request is in progress. */
        | 'under-way'
        /** There is no such node, or not enough of them, or the node may not lead. */
        | 'impossible'
        /** New members did not catch up in time, or the transfer's target did not become leader. */
        | 'gave-up';
      readonly leader?: NodeId;
      /** The error that the client records, instead of the reason. */
      readonly detail?: string;
    }
  /** Indeterminate: it may still take effect. */
  | { readonly kind: 'unknown'; readonly reason: string };

/** The role that a node believes it has, and the leader that it follows. */
export interface RoleInfo {
  /** `equal`: the system has no leader, and this node serves clients. */
  readonly role: 'leader' | 'follower' | 'candidate' | 'other' | 'equal';
  readonly term: number;
  readonly leader?: NodeId | undefined;
}

/**
 * Returns a node's role, term and leader, from the protocol's `standing` method or else its full
 * `status`.
 */
export function getRoleInfo<State>(
  protocol: Pick<Protocol<State, never>, 'status' | 'standing'>,
  state: State,
): RoleInfo {
  return protocol.standing?.(state) ?? protocol.status(state);
}

/** A node's role and replication progress, as the node itself reports them. */
export interface ProtocolStatus extends RoleInfo {
  readonly leader?: NodeId;
  /** The voting members, as this node knows them. Absent if membership is fixed. */
  readonly members?: readonly NodeId[];
  readonly commitIndex: number;
  readonly appliedIndex: number;
  /** @internal Whether the system is restoring its redundancy, and may not survive another failure yet. */
  readonly isDegraded?: boolean;
}

export type Counters = Readonly<Record<string, number>>;
