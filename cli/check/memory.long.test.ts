import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

const bin = join(import.meta.dirname, '../../bin/dtest.js');
const operations = 200_000;
let file = '';

beforeAll(() => {
  file = join(mkdtempSync(join(tmpdir(), 'dtest-memory-')), 'history.jsonl');
  // Without a due time, the events would fit into an `EventTable`, outside the heap.
  const lines = Array.from({ length: operations }, (_, at) =>
    ['invoke', 'ok'].map((type) =>
      JSON.stringify({
        process: 0,
        type,
        f: at % 2 === 0 ? 'write' : 'read',
        key: 7,
        value: at - (at % 2),
        due: 0,
      }),
    ),
  );
  writeFileSync(file, lines.flat().join('\n'));
});
afterAll(() => {
  rmSync(join(file, '..'), { recursive: true });
});

/** Less memory than the whole history needs. */
const smallHeap = '--max-old-space-size=45';

const check = (path: string, ...flags: readonly string[]) =>
  execa(process.execPath, [smallHeap, bin, 'check', path, ...flags], { reject: false });

describe('a history that does not fit into memory', () => {
  it('is unknown, with the key and its size, if the checker needs all of it', async () => {
    const { exitCode, stdout, stderr } = await check(file, '--checker', 'sequential');
    expect(stdout).toMatch(
      /^UNKNOWN .*: stopped because the \d+ MB of memory that Node.js may use were not enough for 200,000 operations on key 7 \(/,
    );
    expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: '' });
  });

  it('is unknown if the file must be sorted, which needs all of it', async () => {
    const path = `${file}.operations`;
    const lines = Array.from({ length: operations }, (_, call) => {
      const value = String(call).padEnd(300, 'x');
      return JSON.stringify({
        client: 0,
        op: 'write',
        value,
        call: 2 * call,
        return: 2 * call + 1,
      });
    });
    writeFileSync(path, lines.reverse().join('\n'));
    const { exitCode, stdout, stderr } = await check(path, '--json');
    expect(JSON.parse(stdout)).toMatchObject({ files: [{ stoppedBy: 'memory' }] });
    expect({ exitCode, stderr }).toEqual({ exitCode: 2, stderr: '' });
  });

  it('is checked as a stream if the checker supports that', async () => {
    const { exitCode, stdout } = await check(file);
    expect(stdout).toContain('VALID');
    expect(stdout).toContain('all 200,000 operations are linearizable as register');
    expect(exitCode).toBe(0);
  });

  it('is checked as a stream on a busy machine, where no thread helps to collect garbage', async () => {
    const command = [smallHeap, '--no-concurrent-marking', bin, 'check', file, '--stream'];
    const { exitCode, stdout } = await execa(process.execPath, command, { reject: false });
    expect(stdout).toContain('all 200,000 operations are linearizable as register');
    expect(exitCode).toBe(0);
  });
});
