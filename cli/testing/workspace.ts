import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, expect } from 'vitest';
import { inProcess } from './in-process.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

/**
 * Creates a directory for the tests of a file, and functions that run `dtest` there with `inProcess`.
 * They split `line` at spaces, and pass the other arguments as they are.
 */
export function createWorkspace({ hasReports = true } = {}) {
  const directory = realpathSync(mkdtempSync(join(tmpdir(), 'dtest-cli-')));
  afterAll(() => rmSync(directory, { recursive: true }));
  if (!hasReports) skipReportsInFile();
  const dtest = (line: string, ...args: readonly string[]) =>
    inProcess(directory, [...line.split(' '), ...args]);
  return {
    directory,
    dtest,
    /** Resolves with the output of `--json`. */
    json: async <Shape = JsonOutput>(line: string, ...args: readonly string[]): Promise<Shape> => {
      const { stdout, stderr } = await dtest(line, ...args, '--json');
      expect(stdout, stderr).not.toBe('');
      return JSON.parse(stdout) as Shape;
    },
    read: (...path: readonly string[]): string => readFileSync(resolve(directory, ...path), 'utf8'),
    /** Returns the name. */
    write: (name: string, text: string): string => {
      mkdirSync(dirname(join(directory, name)), { recursive: true });
      writeFileSync(join(directory, name), text);
      return name;
    },
  };
}

/** The fields of `run`, `replay` and `campaign` that most tests read. */
interface JsonOutput {
  readonly valid: string;
  readonly reason: string;
  readonly path: string;
  readonly notes: readonly string[];
}
