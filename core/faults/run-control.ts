import type { NodeId } from '../cluster/node-id.ts';
import type { NodeStatus } from '../cluster/node-status.ts';
import type { AdmitAct } from './fault-act.ts';

/** What a fault that reacts to the system needs from the run. */
export interface RunControl {
  /** Aborts when the main phase ends. */
  readonly signal: AbortSignal;
  /** How long the system takes to replace a leader, if that was measured. */
  readonly electionMs?: number | undefined;
  readonly clients: ClientControl;
  /** A fault that acts many times must ask before each act. Absent in real time. */
  readonly admitAct?: AdmitAct | undefined;
  /** Asks a node for its status. Resolves with null if it does not respond. */
  inspect(node: NodeId): Promise<NodeStatus | null>;
  /** Adds the status of all nodes to the run's evidence, without waiting for the next poll. */
  recordStatus(): void;
  /** Whether the system is expected to survive the restart of a majority. */
  mayRestartMajority(): Promise<boolean>;
  /**
   * Waits until an update that begins from now on is acknowledged. If the system need not serve with
   * this quorum, it gives up after some elections, or at the signal. Otherwise the cut must stay until
   * it resolves, because the run reports a quorum that never serves.
   */
  waitForProgress(cut: QuorumCut, signal: AbortSignal): Promise<void>;
}

/** A partition of one role that leaves a majority connected. */
export interface QuorumCut {
  readonly quorum: readonly NodeId[];
  readonly outside: readonly NodeId[];
  /** Whether some nodes of the quorum were outside until this cut began. */
  readonly hasNewNodes: boolean;
}

/** Postpones the workload's operations. None is dropped or changed. */
export interface ClientControl {
  /** Lets no client begin an operation. */
  suspend(): void;
  /** Lets each client go on until its next operation is an update, which it then has ready. */
  suspendUpdates(): void;
  /** Counts the updates that have been acknowledged so far. */
  countAcknowledged(): number;
  /**
   * Resumes only the clients of this node, or all if it has none. The first of them reads the latest
   * acknowledged update, before anything can overwrite it. They stop after `maxUpdates`.
   */
  restrictTo(node: NodeId, maxUpdates?: number): void;
  /** Lets the clients of each node read what the latest updates wrote, and do nothing else. */
  readBack(): void;
  /** Whether no operation is in progress. */
  isIdle(): boolean;
  /**
   * Resumes the clients of all other nodes. Those of this node read what the others write from now
   * on. Returns a function that counts these reads.
   */
  sendOnlyReads(node: NodeId): () => number;
  resume(): void;
}
