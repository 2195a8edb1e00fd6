// Reads the report that reporter.js has written for a step.
import { existsSync, readFileSync } from 'node:fs';
import { isExpectedSkip } from './expected-skips.js';

/** Returns the test files of a step, each with its path, its events and the messages of its failures. */
export function readTestFiles(step, reportPath) {
  // The last line is empty, or was cut short.
  const lines = readFileSync(reportPath, 'utf8').split('\n').slice(0, -1);
  const byFile = Map.groupBy(
    lines.map((line) => JSON.parse(line)),
    ({ file }) => file,
  );
  return Array.from(byFile, ([file, events]) => {
    const path = shorten(file);
    return { path, events, failures: listFailures(step, path, events) };
  });
}

function listFailures(step, path, events) {
  const end = events.find(({ event }) => event === 'end') ?? { error: 'did not finish' };
  const ofTests = events
    .filter(({ event }) => event === 'test')
    .flatMap(({ title, state, error }) => {
      const test = `${path}: ${title.replaceAll(' > ', ' ')}`;
      if (state === 'failed') return `${test}: ${error}`;
      if (state === 'passed' || isExpectedSkip(step, test)) return [];
      return `${test}: skipped in ${step}, which .ci/expected-skips.js does not allow`;
    });
  return end.error === undefined ? ofTests : [`${path}: ${end.error}`, ...ofTests];
}

/** Returns a path relative to the repository. Some stages run in a copy of it. */
function shorten(path) {
  const parts = path.split('/').filter((part) => part !== '');
  return parts.map((_, index) => parts.slice(index).join('/')).find(existsSync) ?? path;
}
