// Lets `.ci/run all` continue where an earlier run of the same tree ended.
//
//   resume.js directory                  prints where the reports of this tree and these settings are kept
//   resume.js restore STEP KEPT REPORT   copies the test files that have passed from a kept report to a new
//                                        one, and prints the arguments with which Vitest leaves them out
import { execFileSync } from 'node:child_process';
import { hash } from 'node:crypto';
import { appendFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { hashWorkingTree } from '../scripts/repository/working-tree.ts';
import { readTestFiles } from './test-report.js';

const [command, ...args] = process.argv.slice(2);
const lines = command === 'directory' ? [findKeptDirectory()] : restorePassedFiles(...args);
process.stdout.write(lines.map((line) => `${line}\n`).join(''));

/** The directory is git's, because `npm ci` clears `node_modules` and a restart may clear `/tmp`. */
function findKeptDirectory() {
  // The seed, the share of the random cases and the corpus are such variables. Each run has a new installation.
  const settings = Object.entries(process.env)
    .filter(([name]) => name.startsWith('DTEST_') && name !== 'DTEST_INSTALLATION')
    .sort();
  const key = JSON.stringify([hashWorkingTree('.'), settings, process.getuid()]);
  const gitDirectory = execFileSync('git', ['rev-parse', '--git-dir'], { encoding: 'utf8' });
  return resolve(gitDirectory.trim(), 'dtest-ci', hash('sha256', key).slice(0, 16));
}

function restorePassedFiles(step, keptPath, reportPath) {
  const passed = readTestFiles(step, keptPath).filter(
    ({ events, failures }) => failures.length === 0 && !events.at(-1).followsUnhandledError,
  );
  if (passed.length === 0) return [];
  const events = passed.flatMap((file) => file.events);
  appendFileSync(
    reportPath,
    events.map((event) => `${JSON.stringify({ ...event, isRestored: true })}\n`).join(''),
  );
  return ['--passWithNoTests', ...passed.map(({ path }) => `--exclude=${path}`)];
}
