import { glob, stat } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { LogChunk, LogCursor } from '../../core/cluster/incarnation.ts';
import { collectLogEnd, streamLogFile } from './log-file.ts';

/** Yields a node's log files, each under a header as `tail` prints it. */
export async function* streamFileLogs(
  directory: string,
  patterns: readonly string[],
  cursor: LogCursor = new Map(),
): AsyncGenerator<LogChunk> {
  for (const pattern of patterns) {
    for await (const name of glob(pattern, { cwd: directory })) {
      const path = resolve(directory, name);
      if (!(await stat(path)).isFile()) continue;
      yield { matched: pattern };
      yield `==> ${name} <==\n`;
      yield* streamLogFile(path, cursor);
    }
  }
}

/** Reads the tail of a node's log files. */
export function readFileLogs(directory: string, patterns: readonly string[]): Promise<string> {
  return collectLogEnd(streamFileLogs(directory, patterns));
}
