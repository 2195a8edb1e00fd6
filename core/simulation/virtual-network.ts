import type { Clock } from '../time/clock.ts';

/** @internal What the clients of a simulated program use instead of real sockets and timers. */
export interface VirtualNetwork extends Connector {
  readonly clock: Clock;
  /** Starts a process on the clients' machine, which no fault affects. */
  startProgram(command: ClientCommand, events: ProgramEvents): VirtualProgram;
  /** Adds a line to the clients' log, which is saved with the run. */
  logClientLine(line: string): void;
  /** Returns a number that no other request of the run has. */
  createUniqueNumber(): number;
  /** Ends the run without a verdict. */
  abort(error: Error): void;
}

/** @internal */
export interface Connector {
  /** Opens a TCP connection. The events follow in later steps of the simulation. */
  connect(host: string, port: number, events: ConnectionEvents): VirtualConnection;
}

/** @internal */
export interface ClientCommand {
  /** Default: the Go program that dtest has built. */
  readonly program?: string | undefined;
  readonly args: readonly string[];
  /** The variables that it gets besides those of every program. They count among the run's inputs. */
  readonly environment?: Readonly<Record<string, string>>;
  /** Whether its standard input is /dev/null. Default: false. */
  readonly hasNoInput?: boolean;
}

/** @internal */
export interface ConnectionEvents {
  open(): void;
  data(bytes: Uint8Array): void;
  end(): void;
  /** `code` is a name such as `ECONNRESET`. Only an error of TLS has a `message`. */
  error(code: string, message?: string): void;
}

/** @internal */
export interface VirtualConnection {
  /** Buffers whatever cannot be sent yet. */
  write(bytes: Uint8Array): void;
  /** Ends the output after what has been written. */
  end(): void;
  close(): void;
}

/** @internal */
export interface ProgramEvents {
  output(bytes: Uint8Array, fd: 1 | 2): void;
  exit(code: number): void;
}

/** @internal */
export interface VirtualProgram {
  /** Appends to its standard input. */
  write(bytes: Uint8Array): void;
  kill(): void;
}
