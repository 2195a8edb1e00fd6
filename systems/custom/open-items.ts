import { relative } from 'node:path';
import { readTextFile } from '../../core/host/text-file.ts';
import type { SourceFile } from '../../core/system/system.ts';

/** A line of a system file in which `dtest init` left a placeholder. */
export interface OpenItem {
  /** `file:line` */
  readonly location: string;
  readonly text: string;
  readonly advice: string;
}

const advice = {
  start:
    'dtest init found no start command: run it again with --force and a --start for each node, or edit this line',
  client:
    "dtest init found no write and read: run it again with --force and a --curl for each, which may use curl, redis-cli, nc or the service's own client; or edit `client`",
};

/** Finds the placeholders that are still in a system file. */
export function findOpenItems(file: SourceFile | undefined): readonly OpenItem[] {
  if (file === undefined) return [];
  return readTextFile(file.path)
    .split('\n')
    .flatMap((line, at) => {
      const left = /'(?:\.\/your-path\/program|\w+ \/your-path\/|YourMethod )/.exec(line)?.[0];
      if (left === undefined || line.trimStart().startsWith('//')) return [];
      const location = `${relative('.', file.path)}:${at + 1}`;
      const kind = left.endsWith('program') ? 'start' : 'client';
      return [{ location, text: line.trim(), advice: advice[kind] }];
    });
}

/** Returns why a system with placeholders cannot run, or null if it has none. */
export function checkOpenItems(file: SourceFile | undefined): string | null {
  const [item] = findOpenItems(file);
  if (item === undefined) return null;
  return `expected a complete system file, got a placeholder at ${item.location}; ${item.advice}`;
}
