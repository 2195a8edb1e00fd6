import { spawn } from 'node:child_process';
import {
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { eventually } from '../core/testing/eventually.ts';
import { resolveInside } from '../core/host/files.ts';
import { openJournal } from './journal.ts';
import { pointLatestAt } from './latest.ts';
import { textChunks } from './lines.ts';
import {
  createRunDirectory,
  toRunDirectory,
  planFile,
  writeArtifacts,
  writeJson,
} from './run-directory.ts';
import { findResult } from './kinds.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-store-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const event = (index: number): OpEvent => ({
  index,
  timeNs: index,
  process: 0,
  phase: 'invoke',
  op: 'write',
  value: `line ${String(index)} with "quotes",\nand a break`,
});

describe('the journal', () => {
  it('writes one complete event per line, in order', async () => {
    const path = join(directory, 'history.jsonl');
    {
      await using journal = await openJournal(path);
      for (let index = 0; index < 10_000; index++) {
        journal.append(event(index));
        if (index % 1000 === 0) await journal.flush();
      }
    }
    const lines = readFileSync(path, 'utf8').trimEnd().split('\n');
    expect(lines).toHaveLength(10_000);
    expect(lines.map((line) => JSON.parse(line) as OpEvent)).toEqual(
      lines.map((_, at) => event(at)),
    );
  });

  it('does not overwrite an existing history', async () => {
    const path = join(directory, 'history.jsonl');
    writeFileSync(path, 'precious');
    await expect(openJournal(path)).rejects.toThrow(/EEXIST/);
    expect(readFileSync(path, 'utf8')).toBe('precious');
  });

  it('has written appended events even if the harness is killed without flushing', async () => {
    const path = join(directory, 'history.jsonl');
    const program = `
      const { openJournal } = await import(${JSON.stringify(join(import.meta.dirname, 'journal.ts'))});
      const journal = await openJournal(${JSON.stringify(path)});
      journal.append({ index: 0 });
      setInterval(() => undefined, 1000);
    `;
    const child = spawn(process.execPath, ['--input-type=module', '-e', program]);
    await eventually('the event', () => existsSync(path) && readFileSync(path, 'utf8') !== '');
    child.kill('SIGKILL');
    await new Promise((resolve) => child.once('exit', resolve));
    expect(readFileSync(path, 'utf8')).toBe('{"index":0}\n');
  });

  it('reports a full disk instead of silently losing events', async () => {
    const journal = await openJournal(join(directory, 'history.jsonl'));
    await journal[Symbol.asyncDispose]();
    journal.append(event(0));
    await expect(journal.flush()).rejects.toThrow('the history could not be written');
    expect(() => journal.append(event(1))).toThrow('the history could not be written');
  });
});

describe('run directories', () => {
  it('have unique names, and latest points at the newest', async () => {
    const now = new Date();
    const first = await createRunDirectory(directory, 'register-raft', now);
    const second = await createRunDirectory(directory, 'register-raft', now);
    expect(second.path).not.toBe(first.path);
    expect(join(directory, readlinkSync(join(directory, 'latest')))).toBe(second.path);
  });

  it('can be created at the same instant', async () => {
    const paths = ['register-raft', 'set-raft'].map((name) => join(directory, name, 'now'));
    await Promise.all(paths.map((path) => pointLatestAt(directory, path)));
    expect(paths).toContain(join(directory, readlinkSync(join(directory, 'latest'))));
    expect(readdirSync(directory)).toEqual(['latest']);
  });

  it('are found by path, by test name or its directory, by latest and by a file inside', async () => {
    const run = await createRunDirectory(directory, 'register-raft', new Date());
    await writeJson(join(run.path, planFile), {});
    const testDirectory = join(directory, 'register-raft');
    const texts = ['latest', 'register-raft', testDirectory, run.path, join(run.path, planFile)];
    for (const text of texts) {
      const found = await findRunDirectory(directory, text);
      expect(realpathSync(found.path)).toBe(realpathSync(run.path));
    }
    await expect(findRunDirectory(directory, 'nothing')).rejects.toThrow('expected a run');
  });

  it('latest points at the newest remaining run after the newest is deleted', async () => {
    const day = (number: number): Date => new Date(Date.UTC(2026, 0, number));
    const oldest = await createRunDirectory(directory, 'set-raft', day(1));
    const second = await createRunDirectory(directory, 'register-raft', day(2));
    const newest = await createRunDirectory(directory, 'register-raft', day(3));
    for (const { path } of [oldest, second, newest]) await writeJson(join(path, planFile), {});
    rmSync(newest.path, { recursive: true });
    expect((await findRunDirectory(directory, 'latest')).timestamp).toBe(second.timestamp);
    rmSync(join(directory, 'register-raft'), { recursive: true });
    expect((await findRunDirectory(directory, 'latest')).name).toBe('set-raft');
    rmSync(join(directory, 'set-raft'), { recursive: true });
    await expect(findRunDirectory(directory, 'latest')).rejects.toThrow('expected a run');
  });

  it.each(['../out', '/etc/passwd', 'a/../../out', '.', '', 'a\0b'])(
    'reject the path %j',
    (path) => {
      expect(() => resolveInside(directory, path)).toThrow('expected a path inside');
    },
  );

  it('store artifacts in subdirectories', async () => {
    const run = await createRunDirectory(directory, 'x', new Date());
    await writeArtifacts(run, [{ path: 'charts/a.txt', content: 'drawn' }]);
    expect(readFileSync(join(run.path, 'charts/a.txt'), 'utf8')).toBe('drawn');
  });
});

it('text chunks never split a character', () => {
  const path = join(directory, 'text');
  const text = 'ä€😀'.repeat(50_000);
  writeFileSync(path, text);
  expect([...textChunks(path)].join('')).toBe(text);
});

it('latest names an exploration if it is the newest result that a command opens', async () => {
  const store = join(directory, 'explored');
  const save = (name: string, file: string): string => {
    mkdirSync(join(store, name), { recursive: true });
    writeFileSync(join(store, name, file), '{}');
    return realpathSync(join(store, name));
  };
  const run = save('rw-kv/2027-01-02T00-00-00.000', 'test.json');
  await pointLatestAt(store, run);
  save('explore-shop/2027-01-01T00-00-00.000', 'exploration.json');
  expect((await findResult(store, 'latest', ['run', 'exploration'])).path).toBe(run);
  const newer = save('explore-shop/2027-01-03T00-00-00.000', 'exploration.json');
  expect((await findResult(store, 'latest', ['run', 'exploration'])).path).toBe(newer);
  expect((await findResult(store, 'latest', ['run'])).path).toBe(run);
});

async function findRunDirectory(store: string, text: string) {
  return toRunDirectory((await findResult(store, text, ['run'])).path);
}
