// Prints the end of a CI log from the files that `.ci/run` wrote to a directory: for each step its exit status
// (NAME.status), and for tests also what reporter.js wrote (NAME.jsonl). Exits with code 1 if anything failed.
import { existsSync, readFileSync, readdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isExpectedSkip } from './expected-skips.js';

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
for (const { name, skipped } of steps) {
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
  const path = join(directory, `${name}.jsonl`);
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
  // The last line is empty, or was cut short.
  const events = text
    .split('\n')
    .slice(0, -1)
    .map((line) => JSON.parse(line));
  const count = (wanted) => events.filter(({ state }) => state === wanted).length;
  const files = [...new Set(events.map(({ file }) => file))].map((file) => {
    const own = events.filter((event) => event.file === file);
    const seconds = Math.round((own.at(-1).atMs - own[0].atMs) / 1000);
    return { step: name, path: shorten(file), seconds, events: own };
  });
  const passed = count('passed');
  const failures = files.flatMap(listFailures);
  // A timeout, or an error outside any test, is not in the report.
  if (status === '124' || (failures.length === 0 && (status !== '0' || passed === 0))) {
    failures.push(`${name}: status ${status}, and ${passed} tests passed`);
  }
  return { name, passed, skipped: count('skipped'), files, failures };
}

function listFailures({ step, path, events }) {
  const end = events.find(({ event }) => event === 'end') ?? { error: 'did not finish' };
  const ofTests = events.flatMap(({ event, name, state, error }) => {
    const test = `${path}: ${name}`;
    if (state === 'failed') return `${test}: ${error}`;
    if (event !== 'test' || state === 'passed' || isExpectedSkip(step, test)) return [];
    return `${test}: skipped in ${step}, which .ci/expected-skips.js does not allow`;
  });
  return end.error === undefined ? ofTests : [`${path}: ${end.error}`, ...ofTests];
}

/** Returns a path relative to the repository. Some stages run in a copy of it. */
function shorten(path) {
  const parts = path.split('/').filter((part) => part !== '');
  return parts.map((_, index) => parts.slice(index).join('/')).find(existsSync) ?? path;
}
