import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { campaign } from '../../index.ts';
import { whyMachineUnsupported } from '../../worlds/simulator/native/support.ts';

const root = createSuiteDirectory();
const service = join(root, 'service.mjs');
writeFileSync(
  service,
  `import { createServer } from 'node:http';
  const values = new Map();
  let reads = 0;
  createServer(({ url }, response) => {
    const [, key, written] = url.split('/');
    if (written !== undefined) values.set(key, Number(written));
    const isWrong = written === undefined && values.has(key) && ++reads % 20 === 0;
    response.end(JSON.stringify({ value: isWrong ? 987654321 : (values.get(key) ?? null) }));
  }).listen(Number(process.env.PORT));`,
);
const options = {
  store: join(root, 'store'),
  workloads: 'rw',
  swarm: 'off',
  nemesis: 'none',
  keys: 2,
  rate: 100,
  time: '2s',
  workers: 1,
};

/** Writes a system some of whose reads return a value that was never written. `code` runs when its file is loaded. */
function writeSystem(name: string, code: string, onError = 'throw error'): string {
  const path = join(root, `${name}.system.mjs`);
  writeFileSync(
    path,
    `import { defineSystem } from 'dtest';
    ${code}
    const send = (url, method) =>
      fetch(url, { method }).then((response) => response.json(), (error) => { ${onError}; });
    export default defineSystem({
      name: '${name}', nodes: 1,
      command: ${JSON.stringify([process.execPath, service])},
      env: ({ port }) => ({ PORT: port }),
      client: {
        read: async ({ key }, { url }) => (await send(url + '/' + key, 'GET')).value,
        write: async ({ key, value }, { url }) => void (await send(url + '/' + key + '/' + value, 'PUT')),
      },
    });`,
  );
  return path;
}

describe.skipIf(whyMachineUnsupported() !== null)(
  'a simulated campaign that has seen a failure',
  () => {
    it('lists it as unconfirmed if its repetition is abandoned, and confirms it when resumed', async () => {
      const brake = join(root, 'brake');
      const code = `import { existsSync } from 'node:fs';
    import { isMainThread } from 'node:worker_threads';
    while (!isMainThread && existsSync(${JSON.stringify(brake)}));`;
      const ending = new AbortController();
      const early = await campaign({
        ...options,
        systems: writeSystem('braked', code),
        seeds: '1',
        signal: ending.signal,
        onNote(line) {
          if (!line.includes('failed:')) return;
          writeFileSync(brake, '');
          ending.abort();
        },
      });
      expect(early).toMatchObject({ valid: 'unknown', done: 0, unconfirmed: [{ count: 1 }] });
      expect(early.reason).toMatch(/^1 unconfirmed failure, in seed 1: .*987654321/u);
      expect(readFileSync(join(early.path, 'unconfirmed.jsonl'), 'utf8')).toContain('987654321');
      rmSync(brake);
      const whole = await campaign({ resume: early.path, store: options.store, workers: 1 });
      expect([whole.valid, whole.unconfirmed]).toEqual(['invalid', undefined]);
    });

    it('saves it despite an error in a later run', async () => {
      const systems = writeSystem('exiting', '', 'process.exit(1)');
      const summary = await campaign({
        ...options,
        systems,
        seeds: '1',
        nemesis: ['none', 'kill'],
        nemesisInterval: '500ms',
      });
      expect(summary).toMatchObject({ exitCode: 1, done: 1, endedEarly: 'ended by an error' });
      expect(summary.problems[0]).toContain('exited with code 1');
      expect(existsSync(join(summary.bugs[0]!.example!.path!, 'report.html'))).toBe(true);
    });
  },
);
