import { closeSync, openSync, write } from 'node:fs';

/** The destination of a thread's journal. */
export interface JournalSink {
  readonly take: (bytes: Uint8Array) => void;
  /** Resolves when all bytes have been written. Rejects if a write failed. */
  end(): Promise<void>;
  /** The chunks of an in-memory journal, or `null` for a file. */
  readonly kept: readonly Uint8Array[] | null;
}

/** Creates a sink that keeps a thread's operation journal in memory. */
export function createMemoryJournal(): JournalSink {
  const kept: Uint8Array[] = [];
  return { take: (bytes) => void kept.push(bytes), end: () => Promise.resolve(), kept };
}

/** Maximum bytes to buffer if the disk is slower than the load. */
const maxBufferedBytes = 64 << 20;

/** Creates a sink that appends to a file asynchronously, one write at a time and in order. */
export function createFileJournal(path: string, onError: (error: Error) => void): JournalSink {
  const file = openSync(path, 'wx');
  const waiting: Uint8Array[] = [];
  let waitingBytes = 0;
  let isWriting = false;
  let whenIdle: (() => void) | null = null;
  let broken: Error | null = null;

  const fail = (why: string, cause?: Error): void => {
    broken = new Error(`the journal ${path} could not be written: ${why}`, { cause });
    waiting.length = 0;
    waitingBytes = 0;
    onError(broken);
  };
  const writeNext = (): void => {
    const next = broken === null ? waiting.shift() : undefined;
    if (next === undefined) {
      isWriting = false;
      whenIdle?.();
      return;
    }
    isWriting = true;
    waitingBytes -= next.length;
    write(file, next, (error, written) => {
      if (error !== null) fail('is the disk full?', error);
      else if (written < next.length) {
        waiting.unshift(next.subarray(written));
        waitingBytes += next.length - written;
      }
      writeNext();
    });
  };

  return {
    kept: null,
    take(bytes) {
      if (broken !== null) return;
      waiting.push(bytes);
      waitingBytes += bytes.length;
      if (!isWriting) writeNext();
      else if (waitingBytes > maxBufferedBytes) {
        fail(`the disk is slower than the load, by ${maxBufferedBytes} bytes now; lower the load`);
      }
    },
    async end() {
      if (isWriting) await new Promise<void>((resolve) => (whenIdle = resolve));
      closeSync(file);
      if (broken !== null) throw broken;
    },
  };
}
