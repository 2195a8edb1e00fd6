import type { Rng } from '../../../../core/math/rng.ts';
import type { FailedCall } from '../../../../core/simulation/failed-call.ts';
import { hasFlag, openFlags, pollEvents } from '../abi.ts';
import type { AddressSpace } from '../address-space.ts';
import type { Description, DescriptorTable } from '../descriptor-table.ts';
import { errors } from '../errors.ts';
import type { FileSystem } from '../files/file-system.ts';
import type { Directory } from '../files/inodes.ts';
import type { LogCopies } from '../files/log-copies.ts';
import type { GuestMemory } from '../guest-memory.ts';
import type { IpHost } from '../network/ip.ts';
import type { UnixNames } from '../network/unix.ts';
import type { NodeEvent } from '../node-event.ts';
import type { Arguments } from '../protocol.ts';
import type { Holds } from '../holds.ts';
import type { SlowParts } from '../slow-parts.ts';

/** What a machine gives the system calls of a process. */
export interface MachineContext {
  readonly hostname: string;
  readonly host: IpHost;
  readonly files: FileSystem;
  readonly logs: LogCopies;
  readonly rng: Rng;
  /** Absent on the machine of the clients. */
  readonly slowParts?: SlowParts;
  /** Absent on the machine of the clients. */
  readonly holds?: Holds;
  readonly drawSyncMs: () => number;
  /** Returns how long a thread stalls after a change of a file. It is usually 0. */
  readonly drawStallMs: (change: string) => number;
  /** The same after a read of a file. Absent on the machine of the clients. */
  readonly drawReadStallMs?: () => number;
  /** Receives the events of the disk. It may halt the process. */
  readonly onEvent: (event: NodeEvent) => void;
  /** Called when an injected fault makes a call fail. */
  readonly onFailedCall: (call: FailedCall) => void;
}

/** What the system calls of one process act on. */
export interface CallContext extends MachineContext {
  readonly pid: number;
  readonly memory: GuestMemory;
  readonly addressSpace: AddressSpace;
  readonly descriptors: DescriptorTable;
  readonly unixNames: UnixNames;
  readonly limits: Map<number, Buffer>;
  cwd: Directory;
  umask: number;
  readonly signal: (number: number) => void;
  /** Notes that a call fails for lack of something that Linux usually has. `symptom` is what an error message would contain. */
  readonly noteGap: (what: string, symptom: string) => void;
}

/** A call that takes time. Other threads run meanwhile. */
export interface Wait {
  /** A time in milliseconds, or a list to which a function is added that ends the wait. */
  readonly until: number | (() => void)[];
  /** Completes the call. Default: it is made again. */
  readonly resume?: () => CallResult;
  /** Called instead of `resume` if the process ends or replaces its program first. */
  readonly onProcessEnd?: (() => void) | undefined;
}

/** A negative number is one of `errors`. */
export type CallResult = number | Wait;

/** System calls by name. */
export type Calls = Readonly<Record<string, (context: CallContext, args: Arguments) => CallResult>>;

/** Turns `EAGAIN` into a wait, unless the descriptor is non-blocking. */
export function waitIfBlocking({ flags, waiters }: Description, result: number): CallResult {
  return result === errors.EAGAIN && !hasFlag(flags, openFlags.nonBlocking)
    ? { until: waiters }
    : result;
}

/** Like `waitIfBlocking`, but a datagram socket whose input is shut down returns 0 instead of waiting. */
export function waitForInput(description: Description, result: number): CallResult {
  const outcome = waitIfBlocking(description, result);
  if (typeof outcome === 'number') return outcome;
  return hasFlag(description.target.poll?.() ?? 0, pollEvents.inputEnded) ? 0 : outcome;
}
