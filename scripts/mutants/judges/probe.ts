// Logs which test triggers which mutant. It runs in the instrumented copy, in every thread and process.
import { appendFileSync } from 'node:fs';
import { join } from 'node:path';

/** The log's name in the root of the copy. Each line has a test's key and a mutant's id, with a tab between them. */
export const triggerLog = 'triggers.log';

/** The title for triggers that belong to no single test: those of hooks and of concurrent tests. */
export const wholeFile = '';

const logPath = join(import.meta.dirname, '../../..', triggerLog);
const logged = new Set<string>();
let currentTest = process.env.DTEST_PROBED_TEST;

/** Attributes the next triggers to a test, also those of the threads and processes that it starts. */
export function setCurrentTest(file: string, title: string): void {
  currentTest = JSON.stringify([file, title]);
  process.env.DTEST_PROBED_TEST = currentTest;
  logged.clear();
}

/**
 * Returns the value of a mutant's trigger, and logs it if the mutant might differ for that value.
 *
 * @public The instrumented sources import it.
 */
export function probe<Value>(id: string, harmlessValue: boolean | undefined, value: Value): Value {
  const isHarmless = harmlessValue !== undefined && value === harmlessValue;
  if (isHarmless || logged.has(id) || currentTest === undefined) return value;
  logged.add(id);
  appendFileSync(logPath, `${currentTest}\t${id}\n`);
  return value;
}
