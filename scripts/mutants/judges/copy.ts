// A copy of the checkout, whose sources can be changed while the original is in use.
import { cpSync, existsSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { execa } from 'execa';
import { findSuite } from '../../repository/tiers.ts';
import { listWorkingFiles } from '../../repository/working-tree.ts';

/** Some tests of one suite. */
export interface Selection {
  readonly files: readonly string[];
  /** Default: all tests of the gate in those files. */
  readonly titles?: readonly string[];
}

export interface TestResult {
  readonly file: string;
  /** Empty for an error outside the tests of the file. */
  readonly title: string;
  readonly state: 'passed' | 'failed' | 'skipped';
  readonly durationMs: number;
}

export interface SelectionResult {
  readonly outcome: 'passed' | 'failed' | 'hung';
  readonly tests: readonly TestResult[];
}

/** A line that `.ci/reporter.js` has written. */
interface ReportLine extends Partial<TestResult> {
  readonly file: string;
  readonly error?: string;
}

/** Replaces the directory `copy` with a copy of the checkout, which shares its dependencies. */
export function copyCheckout(root: string, copy: string): void {
  rmSync(copy, { recursive: true, force: true });
  for (const file of listWorkingFiles(root)) {
    cpSync(join(root, file), join(copy, file), { verbatimSymlinks: true });
  }
  symlinkSync(join(root, 'node_modules'), join(copy, 'node_modules'));
}

/** Changes a file until the result is disposed. */
export function changeFile(path: string, change: (source: string) => string): Disposable {
  const source = readFileSync(path, 'utf8');
  writeFileSync(path, change(source));
  return { [Symbol.dispose]: () => writeFileSync(path, source) };
}

/** Runs tests in the copy as the gate does, on one core. With a time limit, it also stops at the first failure. */
export async function runTests(
  copy: string,
  { files, titles }: Selection,
  timeLimitMs?: number,
): Promise<SelectionResult> {
  const report = join(copy, 'report.jsonl');
  rmSync(report, { force: true });
  const args = [
    'run',
    '--maxWorkers=1',
    '--reporter=./.ci/reporter.js',
    `--outputFile=${report}`,
    ...(timeLimitMs === undefined ? [] : ['--bail=1']),
    ...(titles === undefined
      ? []
      : [`--testNamePattern=^(?:${titles.map((title) => RegExp.escape(title)).join('|')})$`]),
    ...files.map((file) => join(copy, file)),
  ];
  const suite = findSuite(files[0] ?? '') ?? 'plain';
  const { failed, timedOut } = await execa('vitest', args, {
    cwd: copy,
    env: { DTEST_TIER: 'gate', DTEST_CASES: 'more', DTEST_SUITE: suite },
    preferLocal: true,
    stdio: 'ignore',
    reject: false,
    timeout: timeLimitMs ?? 0,
    // A worker in an endless loop would outlive Vitest.
    killDescendants: true,
    killSignal: 'SIGKILL',
  });
  const tests = readReport(copy, report);
  if (timedOut) return { outcome: 'hung', tests };
  return { outcome: failed ? 'failed' : 'passed', tests };
}

function readReport(copy: string, report: string): TestResult[] {
  const lines = existsSync(report) ? readFileSync(report, 'utf8').split('\n').slice(0, -1) : [];
  return lines.flatMap((line): TestResult[] => {
    const { file, title = '', state, error, durationMs = 0 } = JSON.parse(line) as ReportLine;
    if (state === undefined && error === undefined) return [];
    return [{ file: relative(copy, file), title, state: state ?? 'failed', durationMs }];
  });
}
