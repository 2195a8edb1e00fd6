import { mutex } from '../core/concurrent/mutex.ts';
import { openFile } from '../core/host/open-file.ts';
import { maskData } from '../core/secrets/mask.ts';

/** The maximum time for which lines are buffered, and so the most that a killed harness loses. */
const flushIntervalMs = 50;

/** An append-only JSON Lines file. */
export interface Journal<Line> extends AsyncDisposable {
  /** Throws if an earlier write has failed. */
  append(line: Line): void;
  /** Resolves when all appended lines have been written. Rejects if a write fails. */
  flush(): Promise<void>;
}

export interface JournalOptions {
  /** Whether the file may exist. Default: false. */
  readonly append?: boolean;
  /** Creates a line that precedes the first one. A journal without lines has no header. */
  readonly createHeader?: (() => unknown) | undefined;
}

/**
 * Opens a buffered writer that appends one JSON value per line, flushes periodically, and syncs
 * when disposed.
 */
export async function openJournal<Line>(
  path: string,
  { append = false, createHeader }: JournalOptions = {},
): Promise<Journal<Line>> {
  const file = await openFile(path, append ? 'a' : 'ax');
  let waiting: string[] = [];
  let hasLines = false;
  let writeError: Error | undefined;
  const writeOut = async (): Promise<void> => {
    if (writeError !== undefined) throw writeError;
    if (waiting.length === 0) return;
    const lines = waiting;
    waiting = [];
    try {
      await file.appendFile(`${lines.join('\n')}\n`);
    } catch (cause) {
      writeError = new Error('the history could not be written; is the disk full?', { cause });
      throw writeError;
    }
  };
  // Lines that arrive during one write are batched into the next.
  const oneAtATime = mutex();
  const flush = (): Promise<void> => oneAtATime(writeOut);
  const timer = setInterval(() => void flush().catch(() => undefined), flushIntervalMs);
  return {
    append(line) {
      if (writeError !== undefined) throw writeError;
      if (!hasLines && createHeader) waiting.push(JSON.stringify(maskData(createHeader())));
      hasLines = true;
      waiting.push(JSON.stringify(maskData(line)));
    },
    flush,
    async [Symbol.asyncDispose]() {
      clearInterval(timer);
      try {
        await flush();
        await file.sync();
      } finally {
        await file.close();
      }
    },
  };
}
