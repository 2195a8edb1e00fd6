// System files for the store in examples/key-value, and simulated runs of them.
import { cpSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { type RunOptions, createRunRequest } from '../run/run.ts';
import { simulate } from '../shared/evaluate/simulate.ts';
import { runWithoutReports } from './run-without-reports.ts';

const defaults = {
  workload: 'rw',
  world: 'sim',
  time: '2s',
  rate: 20,
  concurrency: 2,
  nemesis: 'none',
  nemesisInterval: '1s',
  seed: 1,
  date: '2027-01-15',
} as const;

/** `get` and `put` are a correct client of the store. */
const prelude = `import { defineSystem } from 'dtest';
const call = (url, signal, init) => fetch(url, { signal, ...init }).then((response) => response.json());
const get = async ({ key }, { url, signal }) => (await call(\`\${url}/kv/\${key}\`, signal)).value;
const put = ({ key, value }, { url, signal }) =>
  call(\`\${url}/kv/\${key}\`, signal, { method: 'PUT', body: JSON.stringify({ value }) });`;

/** Creates a project that is removed after the tests of the calling file. */
export function createStoreProject() {
  const directory = createSuiteDirectory();
  cpSync(join(import.meta.dirname, '../../examples/key-value'), directory, { recursive: true });
  const store = join(directory, 'store');
  let count = 0;
  return {
    directory,
    /** Returns the path of a new system file, in which `code` begins in line 6. */
    writeSystem(code: string, fields: string): string {
      const path = join(directory, `${++count}.system.ts`);
      const definition = `export default defineSystem({ name: 'store', command: 'node server.js', nodes: 1,
        env: ({ port, dataDir }) => ({ PORT: port, DATA_DIR: dataDir }), ${fields} });`;
      writeFileSync(path, [prelude, code, definition].join('\n'));
      return path;
    },
    async run(options: RunOptions) {
      const result = await runWithoutReports({ ...defaults, store, ...options });
      return {
        ...result,
        read: (file: string) => readFileSync(join(result.run.path, file), 'utf8'),
      };
    },
    /** Expects two simulations of a plan to send the same bytes at the same times. */
    async simulateTwice(options: RunOptions) {
      const { plan, parts } = await createRunRequest({ ...defaults, store, ...options });
      let log = '';
      const listener = { onClientLog: (text: string) => void (log = text) };
      const { execution, results } = await simulate(plan, { parts, listener });
      const again = await simulate(plan, { parts, isUnoptimized: true });
      const events = [...execution.history.events()];
      expect(again.execution.facts).toEqual(execution.facts);
      expect([...again.execution.history.events()]).toEqual(events);
      return { ...results, facts: execution.facts, events, log };
    },
  };
}
