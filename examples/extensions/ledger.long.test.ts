import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, assert, expect, it } from 'vitest';
import { check, replay, run, shrink, trySystem } from '../../index.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';

skipReportsInFile();

const store = mkdtempSync(join(tmpdir(), 'dtest-ledger-'));
afterAll(() => rmSync(store, { recursive: true }));

const system = join(import.meta.dirname, 'ledger.system.ts');
const nemesis = [{ fault: 'kill', nodes: ['n1'], at: '1s', for: '100ms' }];
const options = { system, store, world: 'local', nemesis, time: '2s', rate: 100, concurrency: 3 };

it.concurrent('a ledger that saves before it responds is valid', async () => {
  const { valid, reason } = await run(options);
  expect(valid, reason).toBe('valid');
  expect(reason).toContain('the final state is correct on n1');
});

it.concurrent('try runs the generator and its final phase', async () => {
  const { findings } = await trySystem({ system, world: 'local' });
  const own = findings.filter(({ did }) => did.startsWith('deposits:'));
  expect(
    own.map(({ result }) => result),
    JSON.stringify(findings),
  ).toEqual(['good']);
  expect(own[0]?.did).toContain('all nodes killed and started again half-way');
  expect(own[0]?.came).toContain('the final state is correct');
});

it.concurrent('a lost deposit is found by run, check, shrink and replay', async () => {
  const lost = /account \d+ lacks the acknowledged deposit \d+/;
  const { valid, reason, path } = await run({ ...options, set: { saving: 'later' } });
  expect([valid, reason]).toEqual(['invalid', expect.stringMatching(lost)]);
  const [message] = lost.exec(reason)!;
  const { files } = await check({ files: [join(path, 'history.jsonl')], system });
  expect(files).toMatchObject([
    { verdict: { summary: expect.stringContaining(message) as string } },
  ]);
  const shrunk = await shrink({ run: path, system });
  assert(shrunk.kind === 'history');
  expect(shrunk.reason).toContain(message);
  // If the kill comes late, some deposits survive it, and the statement that shows them needs them.
  const statement = shrunk.operations.find(({ invoke }) => invoke.op === 'statement');
  const survivors = statement?.complete?.value as number[];
  expect(shrunk.after - survivors.length).toBeLessThanOrEqual(5);
  expect((await replay({ run: path, system, store })).runs[0]?.reason).toMatch(lost);
});
