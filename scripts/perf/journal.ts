import { appendFileSync, existsSync, readFileSync } from 'node:fs';

/** Records the results of a long measurement so that it can be resumed. */
export interface ResultJournal<Result> {
  /** Returns the last result recorded for a task. */
  get(task: unknown): Result | undefined;
  note(task: unknown, result: Result): void;
}

/**
 * Opens a cache of results by task, which loads the file's JSON lines and appends each new result,
 * so that an interrupted script can resume. With an empty path, results are kept only in memory.
 */
export function openResultJournal<Result>(path: string): ResultJournal<Result> {
  const lines = existsSync(path) ? readFileSync(path, 'utf8').split('\n').slice(0, -1) : [];
  const known = new Map(lines.map((line) => JSON.parse(line) as [string, Result]));
  return {
    get: (task) => known.get(JSON.stringify(task)),
    note(task, result) {
      known.set(JSON.stringify(task), result);
      if (path !== '') appendFileSync(path, `${JSON.stringify([JSON.stringify(task), result])}\n`);
    },
  };
}
