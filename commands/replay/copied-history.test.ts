import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeAll, describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { skipReportsInFile } from '../../reports/testing/skip-reports.ts';
import { check } from '../check/check.ts';
import { run } from '../run/run.ts';
import { replay } from './replay.ts';

skipReportsInFile();

const store = createSuiteDirectory();
const staleReads = {
  world: 'sim',
  time: '1s',
  nodes: 3,
  reads: 'local',
  nemesis: 'none',
  invariants: 'off',
  seed: 1,
  store,
} as const;

function write(name: string, lines: readonly string[]): string {
  writeFileSync(join(store, name), lines.join('\n'));
  return join(store, name);
}

function readLines(directory: string): string[] {
  return readFileSync(join(directory, 'history.jsonl'), 'utf8').split('\n');
}

describe('a history that was copied out of its run', () => {
  let lines: string[] = [];
  beforeAll(async () => {
    lines = readLines((await run(staleReads)).path);
  });

  it('is checked with the guarantee of that run', async () => {
    const weak = readLines((await run({ ...staleReads, staleReads: 'allow' })).path);
    expect((await check({ files: write('weak.jsonl', weak) })).valid).toBe('valid');
    expect((await check({ files: write('bare.jsonl', weak.slice(1)) })).valid).toBe('invalid');
  });

  it('is replayed with the system, the settings and the seed of that run', async () => {
    const { valid, runs, bug } = await replay({ run: write('copy.jsonl', lines), store });
    expect([valid, bug?.failures]).toEqual(['invalid', 1]);
    expect(readLines(runs[0]?.path ?? '')).toEqual(lines);
  });

  it('needs more than one pass to show a fix', async () => {
    const fixed = { run: write('fixed.jsonl', lines), set: ['reads=index'], budget: 1, store };
    expect((await replay(fixed)).valid).toBe('unknown');
  });

  it('is refused if a newer dtest wrote it', async () => {
    const newer = lines.with(0, lines[0]?.replace('"schema":2', '"schema":3') ?? '');
    await expect(check({ files: write('newer.jsonl', newer) })).rejects.toThrow('schema 3');
  });
});

it.for([
  [[1, 2, 3], 'valid'],
  [[1, 3, 2], 'unknown'],
  [[1, 2, 2], 'invalid'],
] as const)('a history without a record whose IDs are %j is %s', async ([ids, expected]) => {
  const events = ids
    .flatMap((value) => [
      { phase: 'invoke', value: null },
      { phase: 'ok', value },
    ])
    .map((event, index) => ({ index, timeNs: index, process: 0, op: 'generate', ...event }));
  expect((await check({ events })).valid).toBe(expected);
});
