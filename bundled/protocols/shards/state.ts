import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Effect, Request, Step, Value } from '../../../core/protocol/protocol.ts';
import type { ShardResponse, SharedDisk, Group, Groups, GroupsMessage } from './groups.ts';
import type { TransactionOutcome } from './part.ts';
import type { CoordinatorSettings } from './settings.ts';

/** The state of one node: its shard replicas and its transaction coordinator. */
export interface ShardsState extends SharedDisk {
  readonly self: NodeId;
  readonly settings: CoordinatorSettings;
  readonly groups: readonly Group[];
  /** Identifies this incarnation, which makes transaction ids unique across restarts. */
  readonly life: string;
  /** The last number assigned to a call or a transaction. */
  numbers: number;
  /** Pending client operations by request id, in order of arrival. */
  readonly operations: Map<number, Operation>;
  /** Unanswered calls to shards, by number. */
  readonly calls: Map<number, PendingCall>;
  /** The adaptive retry timeout of each shard. */
  readonly timeoutsMs: number[];
  /** Transactions whose outcome has not reached all their shards. */
  readonly resolutions: Map<string, Resolution>;
  /** Shards with a batch of outcomes in flight. */
  readonly outcomesInFlight: Set<number>;
  /** When to resend outcomes that were not accepted. */
  resendOutcomesAtMs: number;
  /** The earliest time at which a retry, timeout or recovery may be due. */
  timeoutScanAtMs: number;
  /** The unresolved cross-shard transactions of each shard. */
  readonly open: readonly OpenParts[];
  readonly counters: ShardsCounters;
}

/** A client request that this node coordinates. */
export interface Operation {
  readonly id: number;
  readonly request: Request;
  readonly steps: readonly Step[];
  readonly deadlineMs: number;
  /** Number of failed attempts. `retryReason` is the reason for the last one. */
  failures: number;
  /** Number of snapshot reads invalidated by concurrent writes. */
  invalidatedReads: number;
  retryReason: RetryReason;
  /** The result of each step, as far as known. */
  readonly values: Value[];
  /** The version of each step's key in the snapshot read. Empty if there was none. */
  readonly versions: number[];
  snapshotRead: SnapshotRead | null;
  /** The two-phase commit in progress, if the operation spans shards. */
  attempt: Attempt | null;
  /**
   * Twice the wait for its last prepare that timed out, or 0. The shard's timeout does not suffice:
   * the fast reads of each new attempt would shorten it again, so no prepare would ever be in time.
   */
  minPrepareTimeoutMs: number;
  /** When to retry after a conflict. Infinity while an attempt is in flight. */
  retryAtMs: number;
  /** Whether the client has stopped waiting. */
  isCanceled: boolean;
}

export type RetryReason = 'locked' | 'not-leader' | 'no-quorum';

/** A snapshot read in progress. See `snapshot-read.ts`. */
export interface SnapshotRead {
  readonly id: number;
  readonly keys: ReadonlySet<string>;
  /** The results of the first round, or null during it. */
  readonly before: ReadResults | null;
  readonly now: ReadResults;
}

type ReadResults = Map<string, { readonly value: Value; readonly version: number }>;

export interface Attempt {
  readonly id: string;
  readonly home: number;
  readonly parts: readonly ShardPart[];
  /** Shards that have not prepared yet. */
  readonly awaited: Set<number>;
  /** Set once all shards have prepared and the commit has been sent to the home shard. */
  isDeciding: boolean;
  /** Number of commit requests with an indeterminate result. Any of them may have taken effect. */
  doubts: number;
}

/** One shard's steps of an operation, with their indexes in the operation. */
export interface ShardPart {
  readonly shard: number;
  readonly steps: readonly Step[];
  readonly stepIndexes: readonly number[];
}

/** A call in flight, with its deadline. */
export interface PendingCall {
  readonly call: Call;
  readonly shard: number;
  readonly sinceMs: number;
  readonly dueMs: number;
}

export type Call =
  | { readonly kind: 'read'; readonly operation: number }
  | {
      readonly kind: 'snapshot-read';
      readonly operation: number;
      readonly readId: number;
      readonly key: string;
    }
  | { readonly kind: 'alone'; readonly operation: number; readonly part: ShardPart }
  /** `attempt` is the transaction id, which distinguishes responses to earlier attempts. */
  | {
      readonly kind: 'prepare';
      readonly operation: number;
      readonly attempt: string;
      readonly part: ShardPart;
    }
  /** A prepare that has timed out. */
  | { readonly kind: 'late'; readonly shard: number; readonly attempt: string }
  | { readonly kind: 'commit'; readonly operation: number; readonly attempt: string }
  | { readonly kind: 'end'; readonly shard: number; readonly told: readonly TransactionOutcome[] };

export interface Resolution {
  readonly id: string;
  readonly home: number;
  /**
   * The outcome to send. While it is `unknown`, the home shard is queried. `forget` goes to the
   * home shard at the end.
   */
  outcome: 'unknown' | 'commit' | 'abort' | 'forget';
  /** Shards that have not applied the outcome yet. */
  readonly left: Set<number>;
  /**
   * Whether this covers all participants, so that the home shard may then forget the transaction.
   */
  readonly isForAll: boolean;
}

export interface OpenParts {
  /** The log index up to which `byId` is current. */
  appliedIndex: number;
  readonly byId: Map<string, OpenPart>;
}

export interface OpenPart {
  readonly sinceMs: number;
  /** Whether this node had to recover the outcome because the coordinator did not send it. */
  isRecovered: boolean;
}

export interface ShardsCounters {
  transactions: number;
  conflicts: number;
  /** Commit requests repeated after an indeterminate result. */
  doubts: number;
  /** Prepared parts that this node resolved because their coordinator did not do so in time. */
  partsRecovered: number;
  /** Total time for which recovered parts held their locks. `longestBlockedMs` is the maximum. */
  blockedMs: number;
  longestBlockedMs: number;
}

/** The context of one call of `step`. */
export interface StepContext {
  readonly shards: Groups;
  readonly state: ShardsState;
  readonly nowMs: number;
  readonly effects: Effect<GroupsMessage>[];
  /** Shard responses to handle before the step ends. */
  readonly answers: ShardResponse[];
}
