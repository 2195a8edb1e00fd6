import { expect, it } from 'vitest';
import { tryFile } from './testing/try-file.ts';

function tryStore(nodes: number, requests: readonly string[], more = '') {
  const fields = `nodes: ${nodes},
    command: ({ host, port, id }) => [process.execPath, 'server.mjs', host, String(port), id],
    nodesTalk: false,${more}
    client: http({ ${requests.join(',\n')} }),`;
  return tryFile('json-store.js', fields);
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

it('accepts a counter that is declared to have no keys', async () => {
  const counter = ["read: 'GET /count -> value'", "increment: 'POST /next -> value'"];
  await expect(tryStore(1, counter)).rejects.toThrow('expected every update to have a key');
  const { valid, findings } = await tryStore(1, counter, 'hasKeys: false,');
  expect(valid).toBe('valid');
  expect(findings.find(({ did }) => did.startsWith('counter'))?.result).toBe('good');
});
