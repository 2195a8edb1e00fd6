// Appends a line of JSON to Vitest's output file for each event, so that a step that is stopped still has a report.
import { appendFileSync } from 'node:fs';
import { isLeftOut } from '../scripts/repository/tiers.ts';

export default class LineReporter {
  #path;

  onInit({ config }) {
    this.#path = config.outputFile;
  }

  onTestModuleQueued(module) {
    this.#append(module, { event: 'start' });
  }

  onTestCaseResult(test) {
    if (isLeftOut(test)) return;
    const { state, errors } = test.result();
    const name = test.fullName.replaceAll(' > ', ' ');
    this.#append(test.module, { event: 'test', name, state, error: errors?.[0]?.message });
  }

  onTestModuleEnd(module) {
    const [error] = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
    this.#append(module, { event: 'end', error: error?.message });
  }

  #append({ moduleId }, fields) {
    appendFileSync(
      this.#path,
      `${JSON.stringify({ file: moduleId, atMs: Date.now(), ...fields })}\n`,
    );
  }
}
