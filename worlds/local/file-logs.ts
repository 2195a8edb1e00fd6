import { glob, stat } from 'node:fs/promises';
import { basename, isAbsolute, resolve } from 'node:path';
import type { LogChunk, LogCursor } from '../../core/cluster/incarnation.ts';
import { collectLogEnd, streamLogFile } from './log-file.ts';

/** The log files of a node. */
export interface FileLogs {
  /** The base of relative patterns. */
  readonly directory: string;
  readonly patterns: readonly string[];
  /** Returns where dtest finds an absolute path of the node. */
  readonly locate: (path: string) => string;
}

/** Yields a node's log files, each under a header as `tail` prints it. */
export async function* streamFileLogs(
  { directory, patterns, locate }: FileLogs,
  cursor: LogCursor = new Map(),
): AsyncGenerator<LogChunk> {
  for (const pattern of patterns) {
    for await (const name of glob(isAbsolute(pattern) ? locate(pattern) : pattern, {
      cwd: directory,
    })) {
      const path = resolve(directory, name);
      if (!(await stat(path)).isFile()) continue;
      yield { matched: pattern };
      yield `==> ${isAbsolute(pattern) ? basename(name) : name} <==\n`;
      yield* streamLogFile(path, cursor);
    }
  }
}

/** Reads the tail of a node's log files. */
export function readFileLogs(logs: FileLogs): Promise<string> {
  return collectLogEnd(streamFileLogs(logs));
}
