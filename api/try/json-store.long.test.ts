import { copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';

/** Loaded by Node.js itself, which resolves the package by its name. */
const require = createRequire(import.meta.url);
const { trySystem } = require('./try-system.ts') as typeof import('./try-system.ts');

async function tryStore(nodes: number, requests: readonly string[]) {
  const directory = mkdtempSync(join(tmpdir(), 'dtest-json-store-'));
  onTestFinished(() => rmSync(directory, { recursive: true }));
  copyFileSync(join(import.meta.dirname, 'testing/json-store.js'), join(directory, 'store.mjs'));
  const system = join(directory, 'dtest.system.ts');
  writeFileSync(
    system,
    `import { defineSystem, http } from 'dtest';
export default defineSystem({
  name: 'json-store',
  nodes: ${nodes},
  command: ({ host, port, id }) => [process.execPath, 'store.mjs', host, String(port), id],
  nodesTalk: false,
  fullRestart: false,
  client: http({
    ${requests.join(',\n')},
  }),
});`,
  );
  return trySystem({ system, world: 'local', timeout: '10s' });
}

const read = "read: 'GET /get/{key} -> value'";

it('proposes a condition that also holds for an overwrite', async () => {
  const { findings } = await tryStore(2, [read, "write: 'POST /put/{key}/{value}'"]);
  expect(findings.flatMap(({ change }) => change ?? [])).toEqual([
    { op: 'write', condition: 'ok: { status: 200, body: { role: "main" } }' },
  ]);
  expect(findings.find(({ did }) => did.includes('write 2'))?.result).toBe('good');
});

it('proposes no condition for the responses that the client already understands', async () => {
  const { valid, findings } = await tryStore(1, [read, "write: 'POST /waver/{key}/{value}'"]);
  expect([valid, findings.flatMap(({ change }) => change ?? [])]).toEqual(['invalid', []]);
});

it('sends the operations of a queue', async () => {
  const queue = ["enqueue: 'POST /push/{key}/{value}'", "dequeue: 'POST /pop/{key} -> value'"];
  const { findings } = await tryStore(1, queue);
  expect(findings.filter(({ result }) => result === 'wrong').map(({ came }) => came)).toEqual([
    'a dequeue returned "nothing" before any enqueue',
  ]);
});

it('accepts a counter without keys', async () => {
  const counter = ["read: 'GET /count -> value'", "increment: 'POST /next -> value'"];
  const { valid, findings } = await tryStore(1, counter);
  expect(valid).toBe('valid');
  expect(findings.find(({ did }) => did.startsWith('counter'))?.result).toBe('good');
});
