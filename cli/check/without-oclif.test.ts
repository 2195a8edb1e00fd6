import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { inProcess } from '../testing/in-process.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-without-oclif-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Writes a history that reads each key before it is written. */
function writeHistory(name: string, values: readonly (number | null)[]): void {
  const rows = values.flatMap((value, key) => [
    { op: 'get', key, value, start: 0, end: 1 },
    { op: 'put', key, value: 9 + key, start: 2, end: 3 },
    { op: 'get', key, value: 9 + key, start: 4, end: 5 },
  ]);
  writeFileSync(join(directory, name), JSON.stringify(rows));
}

writeHistory('valid.json', [null]);
writeHistory('invalid.json', [9, 10]);

it.each([
  [['valid.json'], 0],
  [['valid.json', 'invalid.json'], 1],
  [['missing.json'], 254],
  [['valid.json', '--json', 'invalid.json'], 1],
  [['--json', 'missing.json'], 254],
])('checks %j as the parser of flags does', async (files, exitCode) => {
  const run = async (...args: readonly string[]) => {
    const output = await inProcess(directory, ['check', ...args]);
    return { ...output, stdout: output.stdout.replaceAll(/[\d,]+ ms$|"tookMs": \d+/gm, 'TIME') };
  };
  const output = await run(...files);
  expect(output.exitCode).toBe(exitCode);
  expect(output).toEqual(await run(...files, '--'));
});

it('does not suggest one initial value for keys that started with different ones', async () => {
  const { stdout } = await inProcess(directory, ['check', 'invalid.json']);
  expect(stdout).toContain('--first-values unknown');
  expect(stdout).not.toContain('use --init');
});
