import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import type { TestFlags } from '../../../plan/options.ts';
import { type BenchOptions, benchConfigured } from './bench.ts';

const store = mkdtempSync(join(tmpdir(), 'dtest-bench-guarantee-'));
afterAll(() => {
  rmSync(store, { recursive: true, force: true });
});

/** `lags`: a write takes effect after 20 ms. `forgets`: only the first of each key does. `skips`: a scan omits its first key. */
const server = `const { HOST, PORT, MODE } = process.env;
const values = new Map();
require('node:http').createServer(({ url }, response) => {
  const [, op, key, other] = url.split('/').map(decodeURIComponent);
  if (op === 'put' && MODE === 'lags') setTimeout(() => values.set(key, other), 20);
  else if (op === 'put' && (MODE !== 'forgets' || !values.has(key))) values.set(key, other);
  if (op === 'put' && Number(key) < 1e9) console.log('overwrote a row');
  const range = () => [...values].filter(([each]) => each >= key && each < other).sort();
  const result = op === 'scan' ? range().slice(MODE === 'skips' ? 1 : 0) : values.get(key);
  response.end(JSON.stringify(result ?? null));
}).listen(PORT, HOST, () => console.log('listening'));`;

async function measure(mode: string, configured: TestFlags, options: BenchOptions = {}) {
  const file = join(mkdtempSync(join(store, 'system-')), 'system.mjs');
  const httpModule = new URL('../../../systems/custom/clients/http-requests.ts', import.meta.url)
    .href;
  const source = `import { http } from '${httpModule}';
export default {
  name: 'rows',
  nodes: 1,
  command: () => [process.execPath, '-e', ${JSON.stringify(server)}],
  env: ({ host, port }) => ({ HOST: host, PORT: port, MODE: '${mode}' }),
  leader: () => true,
  client: http({ read: 'GET /get/{key}', write: 'PUT /put/{key}/{value}', scan: 'GET /scan/{from}/{to}' }),
};`;
  writeFileSync(file, source);
  const load = { concurrency: 2, rate: 200, time: '1s', rounds: 1, keys: 5 };
  const call = { ...load, ...options, systems: file, world: 'local', store };
  return (await benchConfigured(call, configured)).rounds[0]?.verdict;
}

it.each<[string, TestFlags, string]>([
  ['lags', { staleReads: 'regular' }, 'invalid'],
  ['lags', { staleReads: 'allow' }, 'valid'],
  ['lags', { staleReads: 'followers' }, 'unknown'],
  ['works', { staleReads: 'followers' }, 'valid'],
  ['forgets', { staleReads: 'allow', settle: '200ms' }, 'invalid'],
  ['forgets', { staleReads: 'cache' }, 'valid'],
  ['works', { logViolation: ['listening'] }, 'invalid'],
  ['works', { logViolation: ['overwrote a row'] }, 'valid'],
])('a store that %s, configured with %j, is %s', async (mode, configured, valid) => {
  const verdict = await measure(mode, configured);
  expect(verdict?.valid, verdict?.reason).toBe(valid);
});

it.each([
  ['works', 'valid'],
  ['skips', 'invalid'],
])('ycsb-e sends and checks the scan of a store that %s', async (mode, valid) => {
  const verdict = await measure(mode, {}, { workload: 'ycsb-e' });
  expect(verdict?.valid, verdict?.reason).toBe(valid);
});
