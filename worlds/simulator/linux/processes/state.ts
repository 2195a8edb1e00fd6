// The state of a running program: a kernel with processes, each of which has threads with pending calls.
// The other files of this directory change it, and the guest's turns run it.
import type { CallContext, Wait } from '../calls/context.ts';
import type { AddressSpace } from '../address-space.ts';
import type { HeldDescription } from '../descriptor-table.ts';
import type { RegularFile } from '../files/inodes.ts';
import type { GuestMemory } from '../guest-memory.ts';
import type { Arguments, Request } from '../protocol.ts';
import type { Executable, Loader, ProcessImage } from './loader.ts';

/** Functions that each wake one blocked call. */
export type Waiters = (() => void)[];

/** A call that waits for any of several things. It is made again after each wake-up, and a signal interrupts it. */
export interface Sleep extends Pick<Wait, 'onProcessEnd'> {
  readonly on: readonly Waiters[];
  /** Counts from the first attempt. Default: no timeout. */
  readonly timeoutNs?: number | undefined;
  /** Gives the result after the timeout. Default: 0. */
  readonly onTimeout?: () => number;
  /** The result after a signal. Default: `EINTR`. */
  readonly interrupted?: number;
  /** Continues the call, instead of making it again. */
  readonly resume?: (() => Outcome) | undefined;
}

export type Outcome = number | Wait | Sleep;
export type Call = (process: Process, args: Arguments, pending: PendingCall) => Outcome;
export type Calls = Readonly<Record<string, Call>>;

/** A call that has no result yet. */
export interface PendingCall {
  request: Request;
  /** Whether it must be attempted. */
  isAwake: boolean;
  /** Undefined before its first attempt. */
  sleep: Sleep | undefined;
  /** The description on which it waits, if its first argument is a descriptor. */
  held: HeldDescription | undefined;
  /** It is set at the end of the turn in which the call began. */
  deadlineNs: number | undefined;
  readonly wake: () => void;
}

export interface Timer {
  /** On the monotonic clock. */
  dueNs: number;
  intervalNs: number;
  readonly clock: number;
  readonly fire: (expirations: number) => void;
  /** Called instead if the process ends or replaces its program first. */
  readonly onProcessEnd?: (() => void) | undefined;
}

/** A segment of System V shared memory. */
export interface SharedSegment {
  key: number;
  readonly file: RegularFile;
}

export interface Kernel {
  readonly loader: Loader;
  /** By ID, with those that have ended but have not been reaped. */
  readonly processes: Map<number, Process>;
  readonly armedTimers: Set<Timer>;
  /** The futexes in shared memory. */
  readonly futexes: Map<string, Waiters>;
  readonly segments: Map<number, SharedSegment>;
  /** The last ID of a process, thread, timer or segment. */
  lastId: number;
  /** The monotonic clock. All processes share one processor, so it includes the turns that they have taken. */
  nowNs: number;
  /** The process whose calls are being answered. */
  current: Process | undefined;
  readonly getWallOffsetMs: () => number;
  /** Must be called when a process gets something to do. */
  readonly schedule: () => void;
  /** Called when a process raises SIGABRT, before its handler runs. */
  readonly onAbort?: ((pid: number) => void) | undefined;
}

export interface Signal {
  readonly number: number;
  /** Default: the whole process. */
  readonly thread?: number | undefined;
  /** `si_code`. Default: `SI_USER`. */
  readonly code?: number;
  /** The process or timer that has sent it. */
  readonly sender?: number;
  /** The status of a child, or the value of a timer. */
  readonly value?: Buffer;
}

/** What a child process does not inherit. */
export interface OwnState {
  /** Their names, by ID. */
  readonly threads: Map<number, string>;
  /** By thread. */
  readonly pendingCalls: Map<number, PendingCall>;
  /** The results and the signals that the guest gets with its next message. */
  readonly results: Map<number, number>;
  readonly signals: Signal[];
  /** The last signal of each number. */
  readonly sentSignals: Map<number, Signal>;
  /** The signals that are pending and blocked. */
  heldSignals: bigint;
  readonly childWaiters: Waiters;
  /** By ID, which is 0 for that of `alarm`. */
  readonly timers: Map<number, Timer>;
  /** When one of its threads can run. */
  wakeNs: number;
  turnCount: number;
  /** How many polls without a timeout have found nothing, in a row. */
  emptyPolls: number;
  /** The signal that it gets when its parent ends, or 0. */
  parentDeathSignal: number;
  /** The child of its `vfork`, while that uses its image. */
  borrower: Process | undefined;
  /** As `wait4` reports it. Undefined while the process lives. */
  status: number | undefined;
}

export interface Process extends CallContext, OwnState {
  readonly kernel: Kernel;
  image: ProcessImage;
  memory: GuestMemory;
  addressSpace: AddressSpace;
  executable: Executable;
  /** The variables with which its program began. */
  environment: readonly string[];
  /** Undefined for the first process and for orphans. */
  parent: Process | undefined;
  group: number;
  session: number;
  ignoresChildren: boolean;
}

export function wakeAll(waiters: Waiters): void {
  for (const wake of waiters.splice(0)) wake();
}
