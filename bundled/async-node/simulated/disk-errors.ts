// Stopping is a correct response to a failed write, and what the write-ahead log does too. This file tells
// such a stop from an unrelated crash of a process that once had a disk error.

/** The error of a system call that a disk fault made fail. */
export class InjectedDiskError extends Error {}

/** Ends a process that stopped in response to an `InjectedDiskError`. It is not a violation. */
export class DiskErrorExit extends Error {}

const maxCauses = 16;

/** The injected errors that one process has received. */
export class DiskErrors {
  readonly #nowMs: () => number;
  readonly #messages = new Set<string>();
  #handledAtMs: number | undefined;

  constructor(nowMs: () => number) {
    this.#nowMs = nowMs;
  }

  /** Whether the process has waited for nothing but its files since it received one. */
  isHandling(): boolean {
    return this.#handledAtMs === this.#nowMs();
  }

  /**
   * Call it when a file call starts, and its result when the process gets the outcome. A handler usually
   * closes or removes the file first, so its own calls continue the handling.
   */
  trackCall(): (error?: Error) => void {
    const wasHandling = this.isHandling();
    return (error) => {
      const isInjected = error instanceof InjectedDiskError;
      if (isInjected) this.#messages.add(error.message);
      if (isInjected || wasHandling) this.#handledAtMs = this.#nowMs();
    };
  }

  /** Whether the error or one of its causes is an injected error, or quotes one. */
  areCauseOf(error: unknown, depth = 0): boolean {
    const { message = error, cause } = (error ?? {}) as { message?: unknown; cause?: unknown };
    const isQuoted =
      typeof message === 'string' && [...this.#messages].some((text) => message.includes(text));
    return (
      isQuoted || (cause !== undefined && depth < maxCauses && this.areCauseOf(cause, depth + 1))
    );
  }
}
