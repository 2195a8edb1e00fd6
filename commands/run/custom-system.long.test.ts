import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import type { Operations } from '../../systems/custom/operations.ts';
import { program } from '../../systems/custom/clients/program.ts';
import smallKv from '../../systems/custom/testing/kv.system.ts';
import { UsageError, run } from '../../index.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';

const store = createSuiteDirectory();

const directory = resolve(import.meta.dirname, '../../systems/custom/testing');
const file = join(directory, 'kv.system.ts');
const calm = { world: 'local', nemesis: 'none', ops: 120, concurrency: 3 } as const;

// The baseline of the misspelled field waits for its deadline, while the other tests run.
describe.concurrent('a custom system', () => {
  it('is tested from its file', async () => {
    const right = await runWithoutReports({ ...calm, system: file, store });
    expect([right.valid, right.run.plan.systemFile?.path]).toEqual(['valid', file]);
    const wrong = await runWithoutReports({ ...calm, system: file, set: ['reads=own'], store });
    expect(wrong.valid).toBe('invalid');
  });

  it('is not valid if a misspelled field leaves its reads without a value', async () => {
    const client: Operations<unknown> = {
      async read({ key }, { url }) {
        const { value } = (await (await fetch(`${url}/kv/${key}`)).json()) as { value: unknown };
        if (value === null) return null;
        throw new Error('the answer has no such field');
      },
      async write({ key, value }, { url }) {
        await fetch(`${url}/kv/${key}`, { method: 'PUT', body: JSON.stringify({ value }) });
      },
    };
    const system = { ...smallKv, cwd: directory, client };
    const blind = await runWithoutReports({ ...calm, workload: 'rw', system, store });
    expect(blind.valid).toBe('unknown');
    expect(blind.reason).toMatch(
      /^baseline failed.*was not understood.*the answer has no such field/,
    );
  });

  it('may be passed as a value, with a client in another program', async () => {
    const client = program([process.execPath, 'kv-client.ts']);
    const system = { ...smallKv, cwd: directory, client };
    expect((await runWithoutReports({ ...calm, system, store })).valid).toBe('valid');
  });

  it.each([
    ['that is not there', './no-such-file.ts', 'found no file at ./no-such-file.ts'],
    ['with a misspelt field', { ...smallKv, ports: 1 }, 'did you mean "port"?'],
    ['called as one of dtest’s', { ...smallKv, name: 'raft' }, 'expected a name that dtest does'],
  ])('%s is rejected before anything starts', async (_, system, words) => {
    const refused = run({ ...calm, system, store });
    await expect(refused).rejects.toThrow(UsageError);
    await expect(refused).rejects.toThrow(words);
  });
});
