// Prints the end of a CI log from the files that `.ci/run` wrote to a directory: for each step its exit status
// (NAME.status), and for tests also what reporter.js wrote (NAME.jsonl). Exits with code 1 if anything failed.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { readTestFiles } from './test-report.js';

const maxSlowFiles = 20;
const maxLinesOfFailure = 30;
const directory = process.argv[2];
const steps = readdirSync(directory)
  .filter((name) => name.endsWith('.status'))
  .map((name) => readStep(basename(name, '.status')));
const failures = steps.flatMap((step) => step.failures);

const slowest = steps.flatMap((step) => step.files).sort((a, b) => b.seconds - a.seconds);
if (slowest.length > 0) print(`\n== the slowest test files (reports: ${directory})`);
for (const { seconds, path, step } of slowest.slice(0, maxSlowFiles)) {
  print(`${String(seconds).padStart(5)} s  ${path} (${step})`);
}
print('');
for (const { name, restored, skipped } of steps) {
  if (restored > 0) print(`passed in ${name} in an earlier run of this tree: ${restored}`);
  if (skipped > 0) print(`skipped in ${name}: ${skipped}`);
}
for (const failure of failures) print(`FAILED: ${shortenFailure(failure)}`);
print(`${steps.reduce((sum, step) => sum + step.passed, 0)} passed, ${failures.length} failed`);
process.exitCode = failures.length === 0 ? 0 : 1;

function print(line) {
  process.stdout.write(`${line}\n`);
}

/** Keeps the start of a message, because the end of the log may be all that a CI service shows. */
function shortenFailure(failure) {
  const lines = failure.trimEnd().split('\n');
  const shown = lines.slice(0, maxLinesOfFailure);
  if (lines.length > shown.length) shown.push(`(${lines.length - shown.length} more lines)`);
  return shown.join('\n    ');
}

function readStep(name) {
  const status = readFileSync(join(directory, `${name}.status`), 'utf8').trim();
  const reportPath = join(directory, `${name}.jsonl`);
  const failed = {
    name,
    passed: 0,
    restored: 0,
    skipped: 0,
    files: [],
    failures: [`${name}: status ${status}`],
  };
  if (!existsSync(reportPath))
    return status === '0' ? { ...failed, passed: 1, failures: [] } : failed;
  const testFiles = readTestFiles(name, reportPath);
  if (testFiles.length === 0)
    return { ...failed, failures: [`${name}: no test report, status ${status}`] };
  const events = testFiles.flatMap((file) => file.events);
  const passes = events.filter(({ state }) => state === 'passed');
  const failures = testFiles.flatMap((file) => file.failures);
  // A timeout, or an error outside any test, is not in the report.
  if (status === '124' || (failures.length === 0 && (status !== '0' || passes.length === 0))) {
    failures.push(`${name}: status ${status}, and ${passes.length} tests passed`);
  }
  return {
    name,
    passed: passes.length,
    restored: passes.filter(({ isRestored }) => isRestored).length,
    skipped: events.filter(({ state }) => state === 'skipped').length,
    files: testFiles.map((file) => ({ step: name, path: file.path, seconds: countSeconds(file) })),
    failures,
  };
}

function countSeconds({ events }) {
  return Math.round((events.at(-1).atMs - events[0].atMs) / 1000);
}
