// Appends a line of JSON to Vitest's output file for each event, so that a step that is stopped still has a report.
import { appendFileSync } from 'node:fs';
import { isLeftOut } from '../scripts/repository/tiers.ts';

export default class LineReporter {
  #vitest;

  onInit(vitest) {
    this.#vitest = vitest;
  }

  onTestModuleQueued(module) {
    this.#append(module, { event: 'start' });
  }

  onTestCaseResult(test) {
    if (isLeftOut(test)) return;
    const { state, errors } = test.result();
    this.#append(test.module, {
      event: 'test',
      title: test.fullName,
      state,
      durationMs: Math.round(test.diagnostic()?.duration ?? 0),
      error: errors?.[0]?.message,
    });
  }

  onTestModuleEnd(module) {
    const [error] = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    // Such an error fails the step but no test, and any file that ends after it may be its source.
    const followsUnhandledError = this.#vitest.state.getUnhandledErrors().length > 0;
    this.#append(module, { event: 'end', error: error?.message, followsUnhandledError });
  }

  #append({ moduleId }, fields) {
    appendFileSync(
      this.#vitest.config.outputFile,
      `${JSON.stringify({ file: moduleId, atMs: Date.now(), ...fields })}\n`,
    );
  }
}
