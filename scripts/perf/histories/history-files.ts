import {
  closeSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  renameSync,
  rmSync,
  writeSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Source } from '../goals/row.ts';
import type { HistoryFile } from '../measure/assignment.ts';
import { generateLines } from './generate.ts';
import { type HistoryOptions, historyName } from './history-options.ts';

/** Provides histories as files. */
export interface HistoryFiles {
  /**
   * Returns the files for the sources, generating them if needed. Disposal removes temporary files.
   */
  of(sources: readonly Source[]): Subjects;
}

export interface Subjects extends Disposable {
  readonly list: readonly HistoryFile[];
}

/**
 * Creates the provider of the history files to measure. Generated files are cached in the given
 * directory, or written to a temporary one if it is null.
 */
export function createHistoryFiles(directory: string | null): HistoryFiles {
  return {
    of(sources) {
      const place = directory ?? mkdtempSync(join(tmpdir(), 'dtest-bench-'));
      const remove = (): void => {
        if (directory === null) rmSync(place, { recursive: true, force: true });
      };
      try {
        const list = sources.map((source): HistoryFile => {
          if (source.kind === 'file') return source.subject;
          return { file: writeHistory(place, source.history), format: 'jsonl', ...source.question };
        });
        return { list, [Symbol.dispose]: remove };
      } catch (error) {
        remove();
        throw error;
      }
    },
  };
}

const chunkCharacters = 1 << 20;

/** Writes a history atomically unless it exists, and returns its path. */
function writeHistory(directory: string, options: HistoryOptions): string {
  const path = join(directory, `${historyName(options)}.jsonl`);
  if (existsSync(path)) return path;
  mkdirSync(directory, { recursive: true });
  const draft = `${path}.draft`;
  const file = openSync(draft, 'w');
  try {
    let chunk = '';
    for (const line of generateLines(options)) {
      chunk += `${line}\n`;
      if (chunk.length < chunkCharacters) continue;
      writeSync(file, chunk);
      chunk = '';
    }
    writeSync(file, chunk);
  } finally {
    closeSync(file);
  }
  renameSync(draft, path);
  return path;
}
