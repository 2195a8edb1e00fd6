import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { afterEach, beforeEach, expect, it } from 'vitest';
import smallKv from '../../systems/custom/testing/kv.system.ts';
import { runWithoutReports } from '../testing/run-without-reports.ts';
import { trySystem } from '../try/try-system.ts';

let store = '';
beforeEach(() => {
  store = mkdtempSync(join(tmpdir(), 'dtest-old-rows-'));
});
afterEach(() => {
  rmSync(store, { recursive: true });
});

/** One node with persistent data, including rows that dtest did not write. */
function shopWith(rows: readonly number[]) {
  const data = join(store, 'data');
  const log = join(data, 'log.jsonl');
  mkdirSync(data);
  writeFileSync(log, rows.map((key) => `["${key}","red"]\n`).join(''));
  const system = {
    ...smallKv,
    nodes: 1,
    cwd: resolve(import.meta.dirname, '../../systems/custom/testing'),
    env: ({ id, port }: { readonly id: string; readonly port: number }) => {
      return { ID: id, PORT: port, DATA_DIR: data };
    },
  };
  const written = (): readonly number[] => {
    const lines = readFileSync(log, 'utf8').trim().split('\n').slice(rows.length);
    return lines.map((line) => Number((JSON.parse(line) as [string])[0]));
  };
  return { system, written };
}

const range = (from: number, to: number): readonly number[] =>
  Array.from({ length: to - from + 1 }, (_, at) => from + at);
const calm = { world: 'local', nemesis: 'none', workload: 'rw', concurrency: 3 } as const;

it('neither `try` nor repeated runs modify existing rows', async () => {
  const { system, written } = shopWith(range(3, 50));
  await trySystem({ system, world: 'local' });
  // Its first key is only read.
  expect(Math.min(...written())).toBe(100_001);
  for (const first of [200_000, 300_000]) {
    const before = written().length;
    expect(
      (await runWithoutReports({ ...calm, system, store, ops: 200, opsPerKey: 10 })).valid,
    ).toBe('valid');
    expect(Math.min(...written().slice(before))).toBe(first);
  }
});

it('a run leaves an existing row alone, even far beyond its first keys', async () => {
  const { system, written } = shopWith([150]);
  const { valid, stats } = await runWithoutReports({
    ...calm,
    system,
    store,
    ops: 1000,
    opsPerKey: 4,
  });
  expect(valid).toBe('valid');
  expect(stats.reasons?.refused).toBeGreaterThan(0);
  expect(Math.max(...written())).toBeGreaterThan(150);
  expect(written()).not.toContain(150);
});
