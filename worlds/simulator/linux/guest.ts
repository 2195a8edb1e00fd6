import type { Cluster } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { LocalClock } from '../local-clock.ts';
import type { Simulation } from '../virtual-time.ts';
import type { MachineContext } from './calls/context.ts';
import type { Descriptor } from './descriptor.ts';
import type { FileSystem } from './files/file-system.ts';
import type { Installation } from './files/initial-files.ts';
import type { Launcher } from './launcher.ts';
import type { StackFrame, ThreadStack } from '../../../core/simulation/stacks.ts';
import type { Debugger } from '../trace.ts';

/** The time from an event to the turn that handles it. Events within it share the turn. */
export const wakeUpNs = 20_000;

/** A way to run programs on one machine, so that they speak `protocol.ts`. */
export interface Guest {
  /** Creates the files that the machine starts with. */
  install(files: FileSystem, installation: Installation): void;
  start(options: ProgramOptions): Program;
}

export interface Invocation {
  readonly command: readonly string[];
  /** The variables of the system file. */
  readonly environment: Readonly<Record<string, string>>;
}

export interface ProgramOptions extends Invocation {
  readonly time: Simulation;
  readonly machine: MachineContext;
  readonly launcher: Launcher;
  readonly clock: LocalClock;
  /** The delay before its first turn. */
  readonly bootMs: number;
  readonly hasRandomSchedule: boolean;
  /** Its standard input. Default: /dev/null. */
  readonly input?: Descriptor;
  readonly afterTurn?: () => void;
  readonly getWallOffsetMs: () => number;
  readonly onOutput: (bytes: Uint8Array, fd: 1 | 2) => void;
  /** Called whenever it asks in vain for something that Linux usually has. */
  readonly onGap?: (what: string) => void;
  /** Called when one of its processes raises SIGABRT, before a handler runs. */
  readonly onAbort?: (pid: number) => void;
  /** Called if a signal such as SIGSEGV ends one of its child processes, with the code of `onExit`. */
  readonly onChildCrash?: (code: number, stack?: readonly StackFrame[]) => void;
  /** Called if the program exits by itself. As in a shell, a signal adds its number to 128. A crash may have a stack. */
  readonly onExit: (code: number, stack?: readonly StackFrame[]) => void;
}

/** A running program, with any processes that it has started. */
export interface Program {
  signal(number: number): void;
  setPaused(reason: 'fault' | 'ambush', isPaused: boolean): void;
  /** Answers no more requests, so that the program can be killed in the middle of its turn. */
  halt(): void;
  /** Counts the system calls and other requests that its processes have sent to the kernel. */
  countRequests?(): number;
  /** Whether its first process has started others that still run. */
  hasChildProcesses?(): boolean;
  /** Returns the stacks of all threads, without running any of them. */
  dumpStacks?(): readonly ThreadStack[];
  /** Returns the stack of the system call in progress, or no frame if there is none. It may end the program. */
  readCallStack?(): readonly StackFrame[];
  /** Returns the stack of a thread that `Holds` holds, or no frame if that is unknown. */
  readHeldStack?(thread: number): readonly StackFrame[];
  /** Lets a debugger attach between two turns. It stops the cluster whenever it stops the program. */
  prepareDebugger?(): Debugger;
  kill(): void;
  /** Brings the next turn forward if necessary. It must be called when the machine's clock changes. */
  schedule(): void;
}

/** The programs of one cluster. */
export interface Guests {
  /** For the run's record. */
  readonly facts: Cluster['facts'];
  /** The facts that are known only after the run. */
  readonly collectFacts?: () => Cluster['facts'];
  /** Creates the guest of the clients' processes: of the Go client that dtest has built, or of any other program. Absent if there are no clients. */
  readonly createClientGuest?: ((kind: 'built' | 'other') => Guest) | undefined;
  getGuest(id: NodeId): Guest;
}
