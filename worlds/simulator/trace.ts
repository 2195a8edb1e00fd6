import type { Link } from '../../core/cluster/cluster.ts';
import type { MachineEvent } from '../../core/run/timeline.ts';
import type { StackFrame } from '../../core/simulation/stacks.ts';

/**
 * Observes everything that happens in a simulation, in order. Two runs of one seed must produce the
 * same trace.
 */
export interface Trace {
  /** Called when an event starts. Events are numbered from 1. */
  event(number: number, timeNs: number): void;
  /** Called when a random stream yields a number. */
  draw(stream: string, draw: number): void;
  /** Records an action: the actor, the verb and the content. */
  note(who: string, what: string, content: string | Uint8Array): void;
  /**
   * Called when a message is sent, for message diagrams. The returned function is called on every
   * delivery. The message may be read but not retained.
   */
  carries?(from: string, to: string, message: unknown): () => void;
  readonly insight?: MachineObserver;
  readonly programs?: ProgramObserver;
  /** Called when the machine of a program is created. */
  onMachine?(machine: DebuggedMachine): void;
}

/** Observes the machines of simulated programs. It must not retain the bytes of an event or a message. */
export interface ProgramObserver {
  record(node: string, event: MachineEvent): void;
  /** Called when a node sends data to another. `channel` names the connection. */
  send(link: Link, channel: string, bytes: Uint8Array): MessageWatch;
  /** Called after a kill or a power loss, with what the next start will find. */
  stopped(node: string, files: readonly FileCopy[]): void;
}

export type RecordEvent = (event: MachineEvent) => void;

/** Learns what becomes of a message. It is lost unless it is `delivered` to an open socket. */
export type MessageWatch = (
  step: 'resent' | 'arrived' | 'delivered' | 'discarded' | { readonly firstBytes: number },
) => void;

export interface FileCopy {
  readonly path: string;
  readonly size: number;
  /** By offset. The rest of the file is zeros. */
  readonly pages: ReadonlyMap<number, Uint8Array>;
}

export interface DebuggedMachine {
  readonly id: string;
  /** Returns undefined while no process runs. It must be called between two events. */
  prepareDebugger(): Debugger | undefined;
  /** Returns the stack of the system call that is being recorded. The simulation cannot go on afterwards. */
  readCallStack(): readonly StackFrame[];
}

/** How to attach a debugger to a process. */
export interface Debugger {
  /** The real ID of the process. */
  readonly pid: number;
  readonly command: readonly [program: string, ...args: string[]];
  /** The command that installs the debugger. */
  readonly installation: string;
}

/** Observes the internals of machines. It may read a state, but must not retain or modify it. */
export interface MachineObserver {
  /**
   * Called when a machine is created. `unsynced` describes the data that a power failure could lose
   * at that time, or returns null.
   */
  made(node: string, unsynced: () => string | null): void;
  turned(node: string, state: unknown): void;
  asked?(node: string, command: string): void;
  synced(node: string): void;
  /** Called before `ended` if an exception ends the process. */
  threw(node: string): void;
  /** Called when the process exits, before its disk loses any data. */
  ended(node: string, reason: string): void;
  violationSeen(): void;
  /** Marks the end of the run. Later exits are not caused by faults. */
  over(): void;
}
