// The timer functions of Node.js, on the node's event loop.
import type { EventLoop, Immediate, Timer } from '../event-loop.ts';

type Callback = (...args: unknown[]) => void;

interface Abortable {
  readonly signal?: AbortSignal | undefined;
}

const maxDelayMs = 2 ** 31 - 1;
export const customPromisify = Symbol.for('nodejs.util.promisify.custom');

/** A node never exits for lack of work, so references mean nothing. */
class Handle {
  #hasRef = true;

  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef;
  }
}

function assertCallback(callback: unknown): void {
  if (typeof callback === 'function') return;
  const error = new TypeError('The "callback" argument must be of type function');
  throw Object.assign(error, { code: 'ERR_INVALID_ARG_TYPE' });
}

export function installTimers(loop: EventLoop, onUncaught: (error: unknown) => void): void {
  const { start, clear } = createTimeouts(loop);
  Object.assign(globalThis, {
    setTimeout: Object.assign(start(false), { [customPromisify]: timerPromises.setTimeout }),
    setInterval: start(true),
    clearTimeout: clear,
    clearInterval: clear,
    setImmediate: Object.assign(
      (callback: Callback, ...args: unknown[]): Immediate => {
        assertCallback(callback);
        const immediate = Object.assign(new Handle(), {
          callback: () => callback(...args),
          [Symbol.dispose]: (): void => clearImmediate(immediate as never),
        });
        loop.addImmediate(immediate);
        return immediate;
      },
      { [customPromisify]: timerPromises.setImmediate },
    ),
    clearImmediate(immediate: unknown) {
      if (immediate instanceof Handle) Object.assign(immediate, { callback: null });
    },
    queueMicrotask(callback: Callback) {
      assertCallback(callback);
      void Promise.resolve().then(() => {
        try {
          callback();
        } catch (error) {
          onUncaught(error);
        }
      });
    },
  });
}

function createTimeouts(loop: EventLoop): {
  readonly start: (repeats: boolean) => (...args: [Callback, unknown, ...unknown[]]) => object;
  readonly clear: (timeout: unknown) => void;
} {
  /** The timeouts that were converted to a number, by that number. */
  const numbered: Timeout[] = [];

  class Timeout extends Handle {
    /** Null once it is cleared. */
    #timer: Timer | null;
    #number: number | undefined;

    constructor(callback: Callback, delay: unknown, args: unknown[], repeats: boolean) {
      super();
      assertCallback(callback);
      const givenMs = Number(delay);
      const delayMs = givenMs >= 1 && givenMs <= maxDelayMs ? Math.trunc(givenMs) : 1;
      this.#timer = {
        callback: () => callback.apply(this, args),
        delayMs,
        repeats,
        dueMs: Infinity,
      };
      this.refresh();
    }

    refresh(): this {
      if (this.#timer !== null) loop.startTimer(this.#timer);
      return this;
    }

    close(): this {
      if (this.#timer !== null) loop.stopTimer(this.#timer);
      this.#timer = null;
      return this;
    }

    [Symbol.toPrimitive](): number {
      return (this.#number ??= numbered.push(this));
    }

    [Symbol.dispose](): void {
      this.close();
    }
  }
  return {
    start:
      (repeats) =>
      (callback, delay, ...args) =>
        new Timeout(callback, delay, args, repeats),
    clear: (given) =>
      void (given instanceof Timeout ? given : numbered[Number(given) - 1])?.close(),
  };
}

export function createAbortError(cause: unknown): Error {
  const error = new Error('The operation was aborted', { cause });
  return Object.assign(error, { name: 'AbortError', code: 'ABORT_ERR' });
}

/** `start` schedules the callback, and returns a function that cancels it. */
function wait(
  start: (done: () => void) => () => void,
  value: unknown,
  { signal }: Abortable = {},
): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const cancel = start(() => {
      signal?.removeEventListener('abort', abort);
      resolve(value);
    });
    const abort = (): void => {
      cancel();
      reject(createAbortError(signal?.reason));
    };
    if (signal?.aborted === true) abort();
    else signal?.addEventListener('abort', abort, { once: true });
  });
}

/** The module `timers/promises`. */
export const timerPromises = {
  setTimeout: (delayMs?: number, value?: unknown, options?: Abortable): Promise<unknown> =>
    wait(
      (done) => {
        const timeout = setTimeout(done, delayMs);
        return () => clearTimeout(timeout);
      },
      value,
      options,
    ),
  setImmediate: (value?: unknown, options?: Abortable): Promise<unknown> =>
    wait(
      (done) => {
        const immediate = setImmediate(done);
        return () => clearImmediate(immediate);
      },
      value,
      options,
    ),
  async *setInterval(delayMs?: number, value?: unknown, options?: Abortable): AsyncGenerator {
    let due = 0;
    let onDue = (): void => undefined;
    const interval = setInterval(() => {
      due++;
      onDue();
    }, delayMs);
    const listen = (done: () => void): (() => void) => {
      onDue = done;
      return () => undefined;
    };
    // As in Node.js, the iterations that were due before an abort still take place.
    const stop = (): void => clearInterval(interval);
    options?.signal?.addEventListener('abort', stop);
    try {
      for (; ; due--) {
        if (due === 0) await wait(listen, undefined, options);
        yield value;
      }
    } finally {
      stop();
      options?.signal?.removeEventListener('abort', stop);
    }
  },
};
