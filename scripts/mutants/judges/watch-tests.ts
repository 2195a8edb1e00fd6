import { afterEach, beforeEach, expect } from 'vitest';
import { setCurrentTest, wholeFile } from './probe.ts';

/** Tells the probes which test of the current file is running. The instrumented copy calls it before each file. */
export default function watchTests(): void {
  const file = expect.getState().testPath ?? '';
  setCurrentTest(file, wholeFile);
  beforeEach(({ task }) => {
    setCurrentTest(file, task.concurrent === true ? wholeFile : task.fullTestName);
  });
  afterEach(() => setCurrentTest(file, wholeFile));
}
