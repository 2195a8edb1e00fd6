import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { defineSystem, run } from '../../index.ts';
import { getErrorExitCode } from './errors.ts';

const store = createSuiteDirectory();

it('a refusal that comes only after the baseline has the exit code of bad input', async () => {
  await using server = createServer((socket) => socket.destroy()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  let stored: unknown = null;
  const system = defineSystem({
    name: 'staging',
    addresses: [`127.0.0.1:${(server.address() as AddressInfo).port}`],
    client: { read: () => stored, write: ({ value }) => (stored = { key: value }.key) },
  });
  const error = await run({ system, store, workload: 'rw', nemesis: 'none', ops: 10 }).catch(
    (thrown: unknown) => thrown,
  );
  expect(error).toHaveProperty('cause.message', expect.stringContaining('write would change data'));
  expect(getErrorExitCode(error)).toBe(254);
});
