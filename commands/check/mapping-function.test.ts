import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import type { MappingFunction } from '../../histories/mapping/mapping-function.ts';
import { checkText } from '../testing/check-text.ts';
import { toJsonLines } from '../testing/records.ts';

const directory = mkdtempSync(join(tmpdir(), 'dtest-mapping-function-'));
afterAll(() => rmSync(directory, { recursive: true }));

/** Records that are already what a mapping returns, one after the other. */
const sequence = (...rows: readonly object[]): string =>
  toJsonLines(rows.map((row, at) => ({ start: 10 * at, end: 10 * at + 5, outcome: 'ok', ...row })));
const unchanged: MappingFunction = (record) => ({ ...record }) as ReturnType<MappingFunction>;

const fromCells = ([op, value, start]: readonly unknown[]): ReturnType<MappingFunction> => ({
  op: op === 'S' ? 'write' : 'read',
  ...(op === 'S' ? { input: value as number } : { output: value as number }),
  start: start as number,
  end: (start as number) + 1,
  outcome: 'ok',
});

describe('a mapping function', () => {
  it.each<[string, (last: number) => string, MappingFunction]>([
    [
      'h.csv',
      (last) => `S,1,10\nS,2,20\nG,${last},30\n`,
      (record) => fromCells([record.column1, record.column2, record.column3]),
    ],
    [
      'h.log',
      (last) => `started\nS(1) at=10\nS(2) at=20\nG(${last}) at=30\n`,
      ({ words, at }, { text }) =>
        text === 'started' ? null : fromCells([...(words as unknown[]), at]),
    ],
    [
      'h.edn',
      (last) => `{:c [:S 1 10]}\n{:c [:S 2 20]}\n{:c [:G ${last} 30]}\n`,
      ({ c }) => fromCells(c as unknown[]),
    ],
    [
      'h.jsonl',
      (last) => toJsonLines([{ w: 1 }, { w: 2 }, { r: last }]),
      ({ w, r }) => [
        { type: 'invoke', process: 0, op: w === undefined ? 'read' : 'write', input: w as number },
        { type: 'ok', process: 0, output: r as number },
      ],
    ],
  ])('reads %s', async (name, write, mapping) => {
    expect((await checkText(name, write(2), { mapping })).verdict.valid).toBe('valid');
    expect((await checkText(name, write(1), { mapping })).verdict.valid).toBe('invalid');
  });

  it.each<[object, object, unknown, unknown]>([
    [{ op: 'add', input: 1 }, { op: 'read' }, [1], []],
    [{ op: 'broadcast', input: 1 }, { op: 'read', final: true }, [1], []],
    [{ op: 'enqueue', input: 1 }, { op: 'drain' }, [1], []],
    [{ op: 'incr' }, { op: 'get' }, 1, 2],
  ])('need not repeat the input of %j as its output', async (update, read, right, wrong) => {
    const findVerdict = async (output: unknown): Promise<string> =>
      (await checkText('h.jsonl', sequence(update, { ...read, output }), { mapping: unchanged }))
        .verdict.valid;
    expect([await findVerdict(right), await findVerdict(wrong)]).toEqual(['valid', 'invalid']);
  });

  it.each<[object, string]>([
    [{ value: 1 }, 'only the properties process, op,'],
    [{ outcome: undefined }, 'an outcome, one of ok, fail, info, not-found'],
    [{ op: 7 }, 'the name of an operation'],
    [{ op: 'txn', input: [['w', 'x', 1]] }, 'the steps of a txn as its output'],
    [{ input: NaN }, 'JSON data as the input'],
    [{ input: new Date(0) }, 'JSON data as the input'],
    [{ timeUnit: 'minutes' }, 'a unit'],
  ])('is rejected if it returns %j', async (change, message) => {
    const mapping: MappingFunction = (record, source) =>
      unchanged({ ...record, ...change }, source);
    await expect(checkText('h.jsonl', sequence({ op: 'read' }), { mapping })).rejects.toThrow(
      `h.jsonl:1: expected the mapping to return ${message}`,
    );
  });

  it('gives no verdict if it reads a misspelled field, and names the unused one', async () => {
    const text = sequence({ op: 'write', input: 1 }, { op: 'read', seen: 1 });
    const mapping: MappingFunction = (
      { op, input, sen, start, end }: Readonly<Record<string, unknown>>,
      source,
    ) => unchanged({ op, input, output: sen, start, end, outcome: 'ok' }, source);
    const { verdict, notes } = await checkText('h.jsonl', text, { mapping });
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain("the mapping's output is undefined for every record");
    expect(notes).toContain('fields that the mapping does not use: "outcome", "seen"');
  });

  it('cannot be combined with flags that it would ignore', async () => {
    await expect(checkText('h.jsonl', '', { mapping: unchanged, map: ['key=a'] })).rejects.toThrow(
      'edit the function instead',
    );
  });

  it('gives no verdict while its file has a gap, even one that no record reaches', async () => {
    const mapping = join(directory, 'gap.ts');
    const text = sequence({ op: 'write', input: 'TODO' }, { op: 'read', output: 'TODO' });
    writeFileSync(mapping, "// TODO\nexport default (r) => r.op === 'TODO' ? TODO : { ...r };\n");
    await expect(checkText('h.jsonl', text, { mapping })).rejects.toThrow(/no gaps.*\n {2}line 2:/);
    writeFileSync(mapping, readFileSync(mapping, 'utf8').replace('? TODO', '? r.TODO'));
    // A time limit moves the check to the subprocess.
    expect((await checkText('h.jsonl', text, { mapping, timeout: '60s' })).verdict.valid).toBe(
      'valid',
    );
  });
});
