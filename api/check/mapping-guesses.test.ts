import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { findGaps } from '../../histories/mapping/source-text.ts';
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

/** Checks records with their generated mapping. Each gap for an outcome is about a missing key. */
async function checkMapped(records: readonly Row[], options?: CheckOptions): Promise<CheckedFile> {
  const source = (await generate(records))
    .replaceAll('return TODO', "return 'not-found'")
    .replaceAll(/Perhaps ('\w+')\n +op: TODO/g, '\nop: $1')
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

it.each<[string, (n: number) => Row, string | undefined]>([
  ['an append', (n) => ({ op: 'append', value: '+', result: `v${n}+` }), 'results of append'],
  ['a put', (n) => ({ op: 'put', value: `w${n}`, result: `v${n}` }), 'results of put'],
  ['a delete', (n) => ({ op: 'delete', found: n % 2 === 0 }), 'a delete that found nothing'],
  ['an echo', (n) => ({ op: 'put', value: `w${n}`, result: `w${n}` }), undefined],
  ['an acknowledgement', () => ({ op: 'delete', result: 'OK' }), undefined],
])('the verdict names only unchecked results: %s', async (_, update, note) => {
  const rows = rounds((n) => [...writeAndRead(n), { key: 'a', ...update(n) }]);
  const { verdict, notes } = await checkMapped(sequence(...rows));
  expect(verdict.valid).toBe('valid');
  expect(notes.filter((each) => each.includes('not checked'))).toEqual(
    note === undefined ? [] : [expect.stringContaining(note)],
  );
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
  [0, {}],
  [0, { init: 0 }],
  ['', { model: 'kv-string' }],
])('a read of %j before any write is valid with %j', async (result, options) => {
  const rows = sequence({ op: 'get', key: 'a', result }, ...rounds(writeAndRead));
  const { verdict, notes } = await checkMapped(rows, options);
  expect(verdict.valid, verdict.summary).toBe('valid');
  const isConverted = Object.keys(options).length === 0;
  expect(notes.some((note) => note.includes("get of 0 for 'not-found'"))).toBe(isConverted);
});

it.each<[string, (value: string) => Row]>([
  ['returns the new value', (value) => ({ result: value })],
  ['returns nothing', () => ({})],
])('an unnamed append that %s is not taken for a put', async (_, respond) => {
  const rows = rounds((n) => {
    const append = (value: string, whole: string): readonly Row[] => [
      { op: 7, key: `k${n}`, value, ...respond(whole) },
      ...[1, 2].map(() => ({ op: 8, key: `k${n}`, result: whole })),
    ];
    return [...append(`<${n}>`, `<${n}>`), ...append(`(${n})`, `<${n}>(${n})`)];
  });
  const draft = await generate(sequence(...rows));
  expect(draft).toMatch(/Perhaps 'append'\n +op: TODO,\n +input: record\.value,/);
  expect((await checkMapped(sequence(...rows))).verdict.valid).toBe('valid');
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
  expect(draft.match(/op: TODO/g)).toHaveLength(2);
  expect(draft).toContain("if (kind === 'cut') return null;");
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

  it('is not the process of a mapping if the data show the client', async () => {
    const draft = await generate(record('who'));
    expect(draft).toMatch(/process: call\.who,\n +id: link,/);
  });

  it('remains the process if the operations of that client overlap', async () => {
    const records = record('worker').map((each) => ({ ...each, worker: each.worker && 'one' }));
    expect((await checkRecords(records)).notes.join()).toContain('process=id');
  });
});

describe('an operation that took no time', () => {
  const gap = 'if (record.end === record.start) return TODO;';
  const stopClock = (isInstant: (row: Row, at: number) => boolean, rows: readonly Row[]) =>
    sequence(...rows).map((row, at) => (isInstant(row, at) ? { ...row, end: row.start } : row));

  it('may be a timeout', async () => {
    const timeouts = [
      { op: 'put', key: 'a', value: 'lost' },
      { op: 'get', key: 'a', result: null },
    ];
    const rows = stopClock((_, at) => at >= 48, [...rounds(writeAndRead), ...timeouts]);
    expect(await generate(rows)).toContain(gap);
  });

  it('is complete if such reads have results', async () => {
    const rows = stopClock((_, at) => at % 5 === 0, rounds(writeAndRead));
    expect(findGaps(await generate(rows))).toEqual([]);
  });
});

it.each<[string, (n: number) => unknown, number]>([
  ['a written value', (n) => `v${n}`, 0],
  ['a number among texts', (n) => n, 1],
  ['a text that was never written', (n) => `etag${n}`, 1],
])('a cas may expect a version unless it expects written values: %s', async (_, expected, gaps) => {
  const rows = rounds((n) => [
    ...writeAndRead(n),
    { op: 'cas', key: 'a', expected: expected(n), value: `w${n}` },
  ]);
  const draft = await generate(sequence(...rows));
  expect(findGaps(draft)).toHaveLength(gaps);
  expect(draft.includes('it is a version')).toBe(gaps > 0);
});

it('a flag that a failed put was not applied does not hide a read of its value', async () => {
  const rows = sequence(
    ...rounds(writeAndRead).map((row) => ({ ...row, applied: row.op === 'put', status: 'ok' })),
    { op: 'put', key: 'a', value: 'x', applied: false, status: 'unknown' },
    { op: 'put', key: 'a', value: 'y', applied: false, status: 'failed' },
    { op: 'get', key: 'a', result: 'y', applied: false, status: 'ok' },
  );
  const { verdict, counts } = await checkMapped(rows);
  expect(counts?.put).toEqual({ ok: 24, fail: 1, info: 1 });
  expect(verdict.summary).toContain('invalid with --map-value outcome:assumed-fail=fail');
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
    expect(await generate([split])).toContain('The array "replies" begins with');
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
  const property = fc.asyncProperty(fc.noBias(steps), flagLayouts, async (drawn, layout) => {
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
      const { verdict } = await checkMapped(sequence(...rows), hasInit ? { init: nothing } : {});
      expect(verdict.valid, `${verdict.summary}\n${draft}`).toBe(truth);
    }
  });
  await fc.assert(property, { seed: 44, numRuns: tries(100), endOnFailure: true });
});

describe('a field that is the outcome of some kinds and holds data in others', () => {
  const create = (...results: readonly string[]): readonly Row[] =>
    sequence(
      ...rounds((n) => [
        { op: 'put', key: 'a', value: `v${n}`, result: `put_ok:${n * 7}` },
        { op: 'get', key: 'a', result: `v${n}` },
        { op: 'delete', key: 'a', result: n % 8 === 0 ? 'error' : 'ok' },
      ]),
      ...results.map((result) => ({ op: 'put', key: 'a', value: 'lost', result })),
    );

  it('reports errors in all of them', async () => {
    expect((await checkMapped(create('error'))).counts?.put).toMatchObject({ ok: 24, info: 1 });
  });

  it('gets a gap for an unexplained value', async () => {
    expect(await generate(create('over_quota'))).toContain(
      "if (kind === 'put' && record.result === 'over_quota') return TODO;",
    );
  });

  it('gets a guard for a failure that only the other kinds have in this file', async () => {
    expect(await generate(create())).toContain(
      "if (kind === 'put' && ['error'].includes(record.result ?? null)) throw",
    );
  });

  it('is listed as unused only for the kinds that do not use it', async () => {
    expect(await generate(create())).toContain("//   record.result in 'put': ");
  });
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
  expect((await check(0)).summary).toContain('valid with --init 0');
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
    (await checkMapped(sequence(...rows, get(last)))).verdict.valid;
  expect([await check('w24'), await check('w23')]).toEqual(['valid', 'unknown']);
});
