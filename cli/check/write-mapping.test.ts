import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { toJsonLines } from '../../commands/testing/records.ts';
import { checkFlagsFor } from '../testing/check-flags-for.ts';
import { checkFiles } from './check-files.ts';
import { writeMapping } from './write-mapping.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-write-mapping-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Saves whole operations that follow each other, and returns their path and that of their mapping. */
function save(name: string, rows: readonly object[]): { file: string; output: string } {
  const records = rows.map((row, at) => ({ start: 10 * at, end: 10 * at + 5, ...row }));
  const file = join(directory, `${name}.jsonl`);
  writeFileSync(file, toJsonLines(records));
  return { file, output: join(directory, `${name}.ts`) };
}

const put = { op: 'put', key: 'a', value: 1 };
const get = { op: 'get', key: 'a', result: 1 };

it('lists the gaps, shows a record of each operation, and never replaces a file', async () => {
  const { file, output } = save('gaps', [put, { ...put, value: 2, status: 'wobbly' }, get]);
  const { text, json } = await writeMapping([file], { output });
  expect(text).toContain("record.status === 'wobbly') return TODO;");
  expect(json).toMatchObject({ mapping: output, gaps: [expect.any(Number)] });
  const source = readFileSync(output, 'utf8');
  expect(source).toContain('// Line 1: {"start":0,"end":5,"op":"put"');
  expect(source).toContain('// Line 3: {"start":20,"end":25,"op":"get"');
  writeFileSync(output, 'mine');
  await expect(writeMapping([file], { output })).rejects.toThrow('but it exists');
  expect(readFileSync(output, 'utf8')).toBe('mine');
});

it('keeps the text of a history as text', async () => {
  const text = 'it\'s "TODO" */ ${x} `\\\n\u2028second line';
  const rows = [1, 2, 3, 4, 5, 6, 7, 8].flatMap((n) => [
    { op: 'put', key: text, [text]: `${n}${text}`, error: n === 1 ? `not found ${text}` : null },
    { op: 'get', key: text, TODO: `${n}${text}`, note: text },
  ]);
  const { file, output } = save('text', rows);
  const mapping = { fields: { input: text, output: 'TODO' }, ignore: ['note'] };
  expect((await writeMapping([file], { output, mapping })).json).toMatchObject({ gaps: [] });
  expect(readFileSync(output, 'utf8')).not.toMatch(/^second line|\u2028/m);
  const checked = await checkFiles([file], checkFlagsFor({ mapping: output }));
  expect(checked.text).toMatch(/^VALID .* all 16 operations/);
});

it('leaves a single gap if it recognizes no operation', async () => {
  const rows = ['0a01', '0b', '0a02', '0b'].map((payload, at) => ({
    client: at % 2,
    payload: `${payload}ff${at}`,
  }));
  const { file, output } = save('opaque', rows);
  expect((await writeMapping([file], { output })).json).toMatchObject({
    gaps: [expect.any(Number)],
  });
  expect(readFileSync(output, 'utf8')).toContain('return TODO;');
});

it('does not take a failed read for one that found nothing', async () => {
  const read = { op: 'get', applied: false, outcome: 'success' };
  const rows = [1, 2, 3, 4, 5, 6].flatMap((n) => [
    { op: 'put', value: `v${n}`, applied: true, found: false, outcome: 'success' },
    { ...read, result: `v${n}`, found: true },
    { ...read, result: '', found: false, outcome: 'failed' },
  ]);
  const { file, output } = save('failed', [{ ...read, result: '', found: false }, ...rows]);
  expect((await writeMapping([file], { output, ignoreField: ['applied'] })).json).toMatchObject({
    gaps: [],
  });
  const checked = await checkFiles([file], checkFlagsFor({ mapping: output }));
  expect(checked.text).toMatch(/^VALID [^]*get 7 ok, 6 failed/);
});

it('reads the names of columns from a comment', async () => {
  const file = join(directory, 'titled.txt');
  const lines = ['# client op key value start end', '1 put a x 10 20', '2 get a x 30 40'];
  writeFileSync(file, lines.join('\n'));
  expect((await checkFiles([file], checkFlagsFor({ format: 'lines' }))).text).toMatch(/^VALID /);
});

it('names the line of a record inside an indented object', async () => {
  const [file, output] = [join(directory, 'indented.json'), join(directory, 'indented.ts')];
  const ops = [put, get].map((row, at) => ({ ...row, start: at, end: at + 0.5 }));
  writeFileSync(file, JSON.stringify({ meta: { title: '{' }, ops }, null, 2));
  await writeMapping([file], { output });
  expect(readFileSync(output, 'utf8')).toMatch(/Line 6: \{"op":"put"[^]*Line 13: \{"op":"get"/);
});

it('finds an outcome that first appears late', async () => {
  const rows = [...Array.from({ length: 1600 }, () => [put, get]).flat(), { ...put, lost: true }];
  const { file, output } = save('late', rows);
  await writeMapping([file], { output });
  expect(readFileSync(output, 'utf8')).toMatch(/"lost" \(true\) could be the outcome\n {2}TODO;/);
});

it('does not take an outcome that another file adds for a success', async () => {
  const { file, output } = save(
    'known',
    [put, get].map((row) => ({ ...row, status: 'ok' })),
  );
  await writeMapping([file], { output });
  const other = save('other', [{ ...put, status: 'shed' }]).file;
  await expect(checkFiles([other], checkFlagsFor({ mapping: output }))).rejects.toThrow(
    'unknown outcome ["shed"]',
  );
});

it('asks about a flag that is omitted when false, although it otherwise repeats another', async () => {
  const rows = [1, 2, 3, 4, 5, 6].flatMap((n) => [
    { ...put, value: n, found: true },
    { op: 'cas', key: 'a', expected: n, value: 10 * n, found: true, changed: true },
    { ...get, result: 10 * n, found: true },
    { op: 'cas', key: 'a', expected: n, value: 100 * n, found: true },
  ]);
  const { file, output } = save('omitted', rows);
  await writeMapping([file], { output });
  expect(readFileSync(output, 'utf8')).toMatch(
    /"changed" \(true\) could be the outcome\n {2}TODO;/,
  );
});
