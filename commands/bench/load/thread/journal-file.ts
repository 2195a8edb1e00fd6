import { finished } from 'node:stream/promises';
import { createFileStream } from '../../../../core/host/files.ts';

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
  const file = createFileStream(path);
  let broken: Error | null = null;
  const fail = (why: string, cause?: unknown): void => {
    if (broken !== null) return;
    broken = new Error(`the journal ${path} could not be written: ${why}`, { cause });
    file.destroy();
    onError(broken);
  };
  const closed = finished(file).catch((error: unknown) => fail('is the disk full?', error));
  return {
    kept: null,
    take(bytes) {
      if (broken !== null) return;
      file.write(bytes);
      if (file.writableLength > maxBufferedBytes) {
        fail(`the disk is slower than the load, by ${maxBufferedBytes} bytes now; lower the load`);
      }
    },
    async end() {
      file.end();
      await closed;
      if (broken !== null) throw broken;
    },
  };
}
