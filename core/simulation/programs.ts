// What the runner can see and do only if the nodes are programs in the simulator.
import type { NodeId } from '../cluster/node-id.ts';
import type { Json } from '../json.ts';
import type { TimedEvent } from '../run/timeline.ts';
import type { StackFrame, ThreadStack } from './stacks.ts';

/** The programs of a cluster. */
export interface SimulatedPrograms {
  /** How the simulator has crashed the first node in its first start, as a clause. */
  readonly interruptedStart: string | undefined;
  /** Returns the facts that are known only at the end of a run. */
  collectFacts(): Readonly<Record<string, Json>>;
  /** Notes that the cluster's start is over, so that faults may follow. */
  markReady(): void;
  /** Notes whether the next fault is the only one, and has a single target. */
  setFaultAlone(isAlone: boolean): void;
  /** Delays every message between nodes by this much more. */
  setExtraDelay(delayMs: number): void;
  /** Whether either node has ever sent data to the other. */
  haveCommunicated(one: NodeId, other: NodeId): boolean;
  /** Lists the files of this machine that the programs have used. */
  listRealFiles(): readonly string[];
  /** Returns what the functions of the system file have printed. */
  getClientLog(): string;
  /** Lists the latest events of their machines, on the world's clock. */
  listEvents(): readonly TimedEvent[];
  /** Counts the calls that a node makes on its data from now on. Only one watch can exist at a time. */
  watchStorage(node: NodeId, crash?: StorageCrash): StorageWatch;
  /** Counts the locks, and the calls on files and sockets, that a node's threads reach from now on. It replaces any such watch. */
  watchPoints(node: NodeId, hold?: PointHold): PointWatch;
}

/** Stops one thread for a while, just before a lock or a call. The others go on. */
export interface PointHold {
  /** Counted from 1. */
  readonly atPoint: number;
  readonly durationMs: number;
  readonly onHold: (thread: HeldThread) => void;
}

export interface HeldThread {
  /** `lock`, or the name of a system call. */
  readonly point: string;
  /** It must still be held. This may take seconds, and returns no frame if the stack is unknown. */
  readStack(): readonly StackFrame[];
}

export interface PointWatch extends Disposable {
  countPoints(): number;
}

/** A crash after which the node starts again at once. */
export interface StorageCrash {
  /** The call that no longer takes effect, counted from 1. */
  readonly atCall: number;
  readonly losesPower: boolean;
  readonly onCrash: (summary: string) => void;
}

export interface StorageWatch extends Disposable {
  countCalls(): number;
  /** Whether its last call, if it made any, was a sync. */
  endsInSync(): boolean;
  /** Crashes the node now. `when` completes the summary. */
  crash(when: string): void;
}

/** One of their nodes. */
export interface SimulatedProgram {
  /** Whether it has lost power, had a call fail, or had its files changed by a fault. */
  readonly hasMetStorageFault: boolean;
  /** Returns the stacks of all threads, and writes them to the log. The process keeps running. */
  dumpStacks(): Promise<readonly ThreadStack[]>;
  /** Counts what the current process and its children have asked of the simulated kernel. */
  countKernelRequests(): number;
}

export function isSimulatedProgram<Node extends object>(
  node: Node,
): node is Node & SimulatedProgram {
  return 'hasMetStorageFault' in node;
}
