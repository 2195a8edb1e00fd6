import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findGaps } from '../../histories/mapping/print/source-text.ts';
import { tries } from '../../core/testing/tries.ts';
import { checkOne, checkRecords } from '../testing/check-text.ts';
import { type Row, sequence, toJsonLines } from '../testing/records.ts';
import type { CheckedFile } from './check-source.ts';
import type { CheckOptions } from './check.ts';
import { createFileSaver, generateForFile } from './testing/mapping-files.ts';

const save = createFileSaver();

function generate(records: readonly Row[]): Promise<string> {
  return generateForFile(save('h.jsonl', toJsonLines(records)));
}

/** Checks records with their generated mapping. Each gap for an outcome gets the same answer. */
async function checkMapped(
  records: readonly Row[],
  options?: CheckOptions,
  answer = 'not-found',
): Promise<CheckedFile> {
  const source = (await generate(records))
    .replaceAll('return TODO', `return '${answer}'`)
    .replace('  TODO;', '');
  const path = save('h.jsonl', toJsonLines(records));
  return checkOne({ ...options, files: path, mapping: save('m.ts', source) });
}

const rounds = (make: (n: number) => readonly Row[]): readonly Row[] =>
  Array.from({ length: 24 }, (_, n) => make(n + 1)).flat();

const writeAndRead = (n: number): readonly Row[] => [
  { op: 'put', key: 'a', value: `v${n}` },
  { op: 'get', key: 'a', result: `v${n}` },
];

describe('a refused cas', () => {
  const cas = (expected: string, more?: Row): Row => ({
    op: 'cas',
    key: 'a',
    expected,
    value: 'new',
    swapped: false,
    ...more,
  });
  const valid = rounds((n) => [
    ...writeAndRead(n),
    cas(`v${n - 1}`),
    cas(`v${n}`, { error: 'no quorum' }),
    cas(`v${n}`, { value: `w${n}`, swapped: true }),
  ]);
  const invalid = sequence(...valid, cas('w24'));

  it('is told from one that ended in an error', async () => {
    const { verdict, counts } = await checkMapped(sequence(...valid));
    expect([verdict.valid, counts?.cas]).toEqual(['valid', { ok: 24, fail: 24, info: 24 }]);
  });

  it('needs a decision if its key had the expected value', async () => {
    expect((await checkMapped(invalid)).verdict).toMatchObject({
      valid: 'unknown',
      details: { choices: [{ flags: '--failed-cas assert' }, { flags: '--failed-cas drop' }] },
    });
    expect((await checkMapped(invalid, { failedCas: 'assert' })).verdict.valid).toBe('invalid');
    expect((await checkMapped(invalid, { failedCas: 'drop' })).verdict.valid).toBe('valid');
  });

  it('is not assumed if other operations fail in the same way', async () => {
    const rejected = { status: 'rejected', swapped: undefined };
    const rows = [
      ...rounds(writeAndRead).map((row) => ({ ...row, status: 'ok' })),
      { op: 'put', key: 'a', value: 'x', status: 'timeout' },
      { op: 'put', key: 'a', value: 'y', ...rejected },
      { op: 'get', key: 'a', result: 'x', status: 'ok' },
      cas('x', rejected),
    ];
    const { verdict, assumed, notes } = await checkMapped(sequence(...rows));
    expect([verdict.valid, assumed?.['failed-cas']]).toEqual(['valid', 'drop']);
    expect(notes).toContainEqual(expect.stringContaining('a wrong refusal passes'));
  });
});

it.each<[string, (n: number) => Row, string]>([
  ['a right append', (n) => ({ op: 'append', value: '+', result: `v${n}+` }), 'valid'],
  ['a wrong append', () => ({ op: 'append', value: '+', result: 'v1+' }), 'invalid'],
  ['a put', (n) => ({ op: 'put', value: `w${n}`, result: `v${n}` }), 'unknown'],
  ['a wrong delete', (n) => ({ op: 'delete', found: n % 2 === 0 }), 'unknown'],
  ['an echo', (n) => ({ op: 'put', value: `w${n}`, result: `w${n}` }), 'valid'],
  ['an acknowledgement', () => ({ op: 'delete', result: 'OK' }), 'valid'],
])('the mapping keeps the result of %s', async (_, update, valid) => {
  const rows = rounds((n) => [...writeAndRead(n), { key: 'a', ...update(n) }]);
  expect((await checkMapped(sequence(...rows))).verdict.valid).toBe(valid);
});

it('the verdict names an unchecked result inside a response', async () => {
  const rows = rounds((n) => [
    { op: 'put', key: 'a', value: `v${n}`, response: { previous: `v${n - 1}` } },
    { op: 'get', key: 'a', response: { value: `v${n}` } },
  ]);
  const { notes } = await checkMapped(sequence(...rows));
  expect(notes).toContain('the results of put in "response.previous" are not checked');
});

it.each<[number | string, CheckOptions]>([
  [0, { init: 0 }],
  ['', { model: 'kv-string' }],
])('a read of %j before any write is valid with %j', async (result, options) => {
  const rows = sequence({ op: 'get', key: 'a', result }, ...rounds(writeAndRead));
  const { verdict } = await checkMapped(rows, options);
  expect(verdict.valid, verdict.summary).toBe('valid');
});

it('asks for the names of operations beside those of a queue, but not of faults', async () => {
  const rows = rounds((n) => [
    { op: 'hand-over', value: `m${n}` },
    ...[1, 2].map(() => ({ op: 'settle', result: `m${n}` })),
  ]);
  const others = [
    { op: 'drain', result: [] },
    { op: 'cut', client: 'nemesis' },
  ];
  const draft = await generate(sequence(...rows, ...others));
  expect(draft.match(/create\(TODO/g)).toHaveLength(2);
  expect(draft).toContain("if (record.client === 'nemesis') return null;");
});

describe('the id of a request', () => {
  /** Two clients overlap, and the first one ends with a stale read of its own write. */
  const record = (field: string): readonly Row[] => {
    const calls = [...rounds(writeAndRead), { op: 'get', key: 'a', result: 'v1' }];
    return calls.flatMap(({ result, ...call }, at) => [
      { id: 2 * at, event: 'invoke', time: 10 * at, [field]: 'one', ...call },
      { id: 2 * at + 1, event: 'invoke', time: 10 * at + 1, [field]: 'two', op: 'get', key: 'b' },
      { id: 2 * at, event: 'return', time: 10 * at + 2, result },
      { id: 2 * at + 1, event: 'return', time: 10 * at + 3 },
    ]);
  };

  it('is not the process if the invocations name their client', async () => {
    const { verdict, notes } = await checkRecords(record('worker'), { checker: 'sequential' });
    expect(verdict.valid).toBe('invalid');
    expect(notes.join()).toContain('process=worker');
  });

  it('remains the process if the operations of that client overlap', async () => {
    const records = record('worker').map((each) => ({ ...each, worker: each.worker && 'one' }));
    expect((await checkRecords(records)).notes.join()).toContain('process=id');
  });
});

it('a flag that a failed put was not applied does not hide a read of its value', async () => {
  const rows = sequence(
    ...rounds(writeAndRead).map((row) => ({ ...row, applied: row.op === 'put', status: 'ok' })),
    { op: 'put', key: 'a', value: 'x', applied: false, status: 'unknown' },
    { op: 'put', key: 'a', value: 'y', applied: false, status: 'failed' },
    { op: 'get', key: 'a', result: 'y', applied: false, status: 'ok' },
  );
  const { verdict, counts } = await checkMapped(rows, {}, 'ok');
  expect(counts?.put).toEqual({ ok: 24, fail: 1, info: 1 });
  expect(verdict.summary).toContain('--map-value outcome:assumed-fail=fail');
});

describe('an object with several arrays', () => {
  const calls = sequence(...rounds(writeAndRead));
  const split = { calls, replies: calls.map(() => ({ error: 'timeout' })) };

  it('is refused if its history is spread over them', async () => {
    await expect(checkRecords([split])).rejects.toThrow(
      'spread over "calls", "replies", some of which are equally long (if one is the whole history',
    );
  });

  it('reaches a mapping whole', async () => {
    expect(await generate([split])).toContain('Line 1: {"calls":');
    const source = `export default ({ calls }) =>
      calls.map(({ value, result, ...rest }) =>
        ({ op: rest.op, start: rest.start, end: rest.end, input: value, output: result, outcome: 'ok' }));`;
    const files = save('h.json', JSON.stringify(split));
    const { verdict } = await checkOne({ files, mapping: save('m.ts', source) });
    expect(verdict.valid).toBe('valid');
  });

  it('is read from the longest if the others are unrelated', async () => {
    const { verdict, notes } = await checkRecords([
      { calls, faults: [{ start: calls[3]!.start, kind: 'kill' }] },
    ]);
    expect(verdict.valid).toBe('valid');
    expect(notes.join()).toContain('and not in "faults"');
  });
});

it('an unknown verdict has no note that the history is invalid either way', async () => {
  const rows = sequence(
    { op: 'read', value: 0 },
    { op: 'write', value: 4 },
    { op: 'cas', expected: 4, value: 5, applied: false },
    { op: 'read', value: 5 },
  );
  const { verdict, notes } = await checkRecords(rows);
  expect(verdict.valid).toBe('unknown');
  expect(notes.join()).not.toContain('either way');
});

const steps = fc.array(
  fc.record({
    op: fc.constantFrom('get', 'get', 'put', 'put', 'delete'),
    key: fc.constantFrom('a', 'b', 'c'),
    luck: fc.nat(9),
  }),
  { minLength: 60, maxLength: 60 },
);

const flagLayouts = fc.record({
  readFlag: fc.constantFrom('found', 'ok', undefined),
  deleteFlag: fc.constantFrom('applied', 'ok', 'found', 'success'),
  status: fc.constantFrom('success', 200, undefined),
  nothing: fc.constantFrom(null, '', 0),
  hasInit: fc.boolean(),
});

it('a flag that is false after an error and for a missing key hides no violation and invents none', async () => {
  const property = fc.property(fc.noBias(steps), flagLayouts, async (drawn, layout) => {
    const { readFlag, deleteFlag, status, nothing, hasInit } = layout;
    const state = new Map<string, number>();
    const ending = ['put', 'get', 'delete', 'delete'].map((op) => ({ op, key: 'z', luck: 9 }));
    const format = (op: string, key: string, value: number | undefined, hasError = false): Row => {
      const flag = { get: readFlag, delete: deleteFlag }[op];
      return {
        op,
        key,
        ...(op === 'put' && { value }),
        ...(op === 'get' && { result: value ?? nothing }),
        ...(flag !== undefined && { [flag]: value !== undefined }),
        ...(hasError ? { error: 'deadline exceeded' } : { status }),
      };
    };
    const valid = [...drawn, ...ending].map(({ op, key, luck }, at) => {
      const hasError = luck < 2;
      const value = op === 'put' ? 1000 + at : hasError ? undefined : state.get(key);
      if (op === 'put' && luck > 0) state.set(key, 1000 + at);
      if (op === 'delete' && luck > 0) state.delete(key);
      return format(op, key, value, hasError);
    });
    const write = format('put', 'y', 7);
    const histories = [
      ['valid', valid],
      ['invalid', [...valid, write, format('get', 'y', undefined)]],
      ['invalid', [...valid, write, format('delete', 'y', undefined), format('get', 'y', 7)]],
    ] as const;
    for (const [truth, rows] of histories) {
      const draft = await generate(sequence(...rows));
      expect(findGaps(draft).length, draft).toBeLessThanOrEqual(5);
      const { verdict } = await checkMapped(
        sequence(...rows),
        hasInit || nothing === 0 ? { init: nothing } : {},
      );
      expect(verdict.valid, `${verdict.summary}\n${draft}`).toBe(truth);
    }
  });
  await fc.assert(property, { seed: 44, numRuns: tries(100), endOnFailure: true });
});

it('a reused mapping does not take a written placeholder for a lost write', async () => {
  const mapping = save(
    'zero.ts',
    "export default (row) => ({ ...row, outcome: row.output === 0 ? 'not-found' : 'ok' });",
  );
  const check = async (last: number, options?: CheckOptions) => {
    const rows = [5, last].flatMap((input, at) => [
      { process: 0, op: 'write', input, start: 4 * at, end: 4 * at + 1 },
      { process: 0, op: 'read', output: at === 0 ? 5 : 0, start: 4 * at + 2, end: 4 * at + 3 },
    ]);
    return (await checkRecords(rows, { ...options, mapping })).verdict;
  };
  expect((await check(0)).summary).toContain('use --init 0');
  expect((await check(0, { init: 0 })).valid).toBe('valid');
  expect((await check(0, { init: null })).valid).toBe('invalid');
  expect((await check(6)).valid).toBe('invalid');
});

it('an update that was answered as not applied does not explain a later read', async () => {
  const put = (value: string, ok: boolean, unknown = false) => ({
    op: 'put',
    key: 'k',
    value,
    ok,
    unknown,
  });
  const get = (result: string) => ({ op: 'get', key: 'k', result, ok: true, unknown: false });
  const rows = rounds((n) => [put(`v${n}`, true), put(`w${n}`, false, n % 2 === 0), get(`v${n}`)]);
  const check = async (last: string) =>
    (await checkMapped(sequence(...rows, get(last)), {}, 'assumed-fail')).verdict.valid;
  expect([await check('w24'), await check('w23')]).toEqual(['valid', 'unknown']);
});
