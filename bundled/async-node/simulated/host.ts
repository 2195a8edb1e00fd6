import type { Outputs, Sockets } from '../platform.ts';
import type { DiskErrors } from './disk-errors.ts';
import type { EventLoop } from './event-loop.ts';
import type { SimulatedMachine } from './machine.ts';

/**
 * What the code in `realm/` receives from outside its context. All of it is synchronous: a promise of
 * dtest's own context would continue outside the node's steps.
 */
export interface Host extends Pick<
  SimulatedMachine,
  'nowMs' | 'wallMs' | 'files' | 'afterFileDelay' | 'print'
> {
  readonly self: string;
  readonly loop: EventLoop;
  readonly diskErrors: DiskErrors;
  readonly outputs: Outputs;
  /** Its events arrive through the loop. */
  readonly sockets: Sockets;
  /** Uniform in [0, 1), from the seed. */
  readonly random: () => number;
  /** Reads a global of dtest's own context. Node.js aborts if another context reads some of them itself. */
  readonly getGlobal: <Name extends keyof typeof globalThis>(
    name: Name,
  ) => (typeof globalThis)[Name];
  /** The names of the classes that Node.js has as globals. */
  readonly globalClasses: readonly string[];
  readonly getModule: typeof process.getBuiltinModule;
  readonly isProcessMethod: (name: string) => boolean;
  /** Records that the program did something unsupported, so that catching the error does not hide it. */
  readonly refuse: (action: string, stack: string) => void;
  /** Precedes a synchronous system call. Throws if the process does not survive until then. */
  readonly enterBlockingCall: (kind: 'call' | 'sync') => void;
  /** Ends the process with this uncaught error. */
  readonly crash: (error: unknown) => void;
  /** Ends the process at its own request. The error says where. */
  readonly exit: (error: Error) => void;
}

/** How the host reports an error to the realm's `process`. Each returns false if nothing handles it. */
export interface ErrorHandlers {
  uncaught(error: unknown): boolean;
  rejected(reason: unknown, promise: unknown): boolean;
}
