// Prints the end of a CI log from the files that `.ci/run` wrote to a directory: for each step its exit status
// (NAME.status), and for tests also Vitest's report (NAME.json). Exits with code 1 if anything failed.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isExpectedSkip } from './expected-skips.js';

const maxSlowFiles = 20;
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
for (const { name, skipped } of steps) {
  if (skipped > 0) print(`skipped in ${name}: ${skipped}`);
}
for (const failure of failures) print(`FAILED: ${failure.split('\n')[0]}`);
print(`${steps.reduce((sum, step) => sum + step.passed, 0)} passed, ${failures.length} failed`);
process.exitCode = failures.length === 0 ? 0 : 1;

function print(line) {
  process.stdout.write(`${line}\n`);
}

function readStep(name) {
  const status = readFileSync(join(directory, `${name}.status`), 'utf8').trim();
  const path = join(directory, `${name}.json`);
  const failed = {
    name,
    passed: 0,
    skipped: 0,
    files: [],
    failures: [`${name}: status ${status}`],
  };
  if (!existsSync(path)) return status === '0' ? { ...failed, passed: 1, failures: [] } : failed;
  const text = readFileSync(path, 'utf8');
  if (text === '') return { ...failed, failures: [`${name}: no test report, status ${status}`] };
  const { numPassedTests: passed, numPendingTests: skipped, testResults } = JSON.parse(text);
  const failures = testResults.flatMap((file) => [
    ...listFailures(file),
    ...listUnexpectedSkips(name, file),
  ]);
  // An error outside any test is not in the report.
  if (failures.length === 0 && (status !== '0' || passed === 0)) {
    failures.push(`${name}: status ${status}, and ${passed} tests passed`);
  }
  const files = testResults.map(({ name: file, startTime, endTime }) => ({
    step: name,
    path: shorten(file),
    seconds: Math.round((endTime - startTime) / 1000),
  }));
  return { name, passed, skipped, files, failures };
}

function listFailures({ name, status, message, assertionResults }) {
  const tests = assertionResults.filter((test) => test.status === 'failed');
  if (tests.length === 0) return status === 'failed' ? [`${shorten(name)}: ${message}`] : [];
  return tests.map((test) => `${shorten(name)}: ${test.fullName}: ${test.failureMessages[0]}`);
}

function listUnexpectedSkips(step, { name, assertionResults }) {
  return assertionResults
    .filter(({ status }) => status !== 'passed' && status !== 'failed')
    .map(({ fullName }) => `${shorten(name)}: ${fullName}`)
    .filter((test) => !isExpectedSkip(step, test))
    .map((test) => `${test}: skipped in ${step}, which .ci/expected-skips.js does not allow`);
}

/** Returns a path relative to the repository. Some stages run in a copy of it. */
function shorten(path) {
  const parts = path.split('/').filter((part) => part !== '');
  return parts.map((_, index) => parts.slice(index).join('/')).find(existsSync) ?? path;
}
