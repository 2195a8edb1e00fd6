import { describe, expect, it } from 'vitest';
import { checkRecords, checkText, parsePrintedFlags } from '../testing/check-text.ts';
import { type Row, get, put, read, sequence, write } from '../testing/records.ts';
import type { CheckedFile } from './check-source.ts';
import type { CheckOptions } from './check.ts';

/** Jepsen's events for successful operations, one after the other. */
function jepsen(...rows: readonly Row[]): readonly Row[] {
  return rows.flatMap((row, at) => [
    { process: at % 2, ...row, type: 'invoke', value: row.f === 'read' ? null : row.value },
    { process: at % 2, ...row, type: 'ok' },
  ]);
}

describe('input that could change the verdict', () => {
  it.each<[string, readonly Row[], string, string]>([
    [
      'an HTTP error status',
      sequence(put(1, { status: 200 }), put(2, { status: 502 }), get(1, { status: 200 })),
      '--map-value status:502=info',
      'valid',
    ],
    [
      'an outcome with another name',
      sequence(put(1, { how: 'ok' }), put(2, { how: 'fail' }), get(2, { how: 'ok' })),
      '--map outcome=how',
      'invalid',
    ],
    [
      'a constant result beside the zero value of a read',
      sequence(put('x'), get('', { seen: 'x' })),
      '--map output=seen',
      'valid',
    ],
    [
      'a missing outcome',
      sequence(put(1, { status: 'ok' }), put(2), get(1, { status: 'ok' })),
      '--map-value status:null=info',
      'valid',
    ],
    [
      'a read that says no',
      sequence(put(1), get(null, { ok: false })),
      '--map-value ok@get:false=not-found',
      'invalid',
    ],
    [
      'an error that may mean "not found"',
      sequence(put(1), get(null, { error: 'row is missing' })),
      "--map-value 'error:row is missing=not-found'",
      'invalid',
    ],
    [
      'a key with another name',
      jepsen(write(1, { file: 'a' }), read(1, { file: 'b' })),
      '--map key=file',
      'invalid',
    ],
    [
      'a nested key',
      jepsen(write(1, { target: { row: 4 } }), read(1, { target: { row: 5 } })),
      '--map key=target.row',
      'invalid',
    ],
    [
      'an output with another name',
      sequence(put(1), get(undefined, { seen: 1 })),
      '--map output=seen',
      'valid',
    ],
    [
      'a time with another name',
      jepsen(read(3), write(3)).map((row, at) => ({ ...row, clock: [20, 30, 10, 40][at] })),
      '--map time=clock',
      'valid',
    ],
    [
      'two outcomes that disagree',
      sequence(put(2, { outcome: 'ok', status: 'failed' }), get(2)),
      '--ignore-field status',
      'valid',
    ],
    [
      'an outcome in a field that is named like a time',
      sequence(put(1), put(2, { ts: 'fail' }), get(2)),
      '--map outcome=ts',
      'invalid',
    ],
    ['a version', jepsen(write(1, { version: 0 }), read(1)), '--ignore-field version', 'valid'],
    [
      'a returned sum',
      sequence({ op: 'add', value: 2, result: 2 }, { op: 'add', value: 2, result: 9 }),
      '--rename add=add-and-get',
      'invalid',
    ],
    [
      'the output of a write',
      sequence(put(1, { result: 17 }), get(undefined, { result: 1 })),
      '--ignore-field put:result',
      'valid',
    ],
    [
      'a duration in place of the end',
      sequence(put(1, { end: 5 }), put(2, { end: 5 }), get(1, { end: 5 })).map(
        ({ start, end, ...rest }) => ({ ...rest, start_ms: start, response_ms: end }),
      ),
      '--map duration=response_ms',
      'invalid',
    ],
    [
      'a duration without a unit',
      sequence(put(1), put(2), get(1)).map(({ start, end: _, ...rest }) => ({
        ...rest,
        start_ms: start,
        latency: 3,
      })),
      '--duration-unit s',
      'valid',
    ],
    [
      'pairs in only some values',
      [
        ...jepsen(write([2, 5]), write([1, 5])),
        { process: 0, type: 'invoke', f: 'read', value: [1, null] },
        { process: 0, type: 'ok', f: 'read', value: [2, 5] },
      ],
      '--keyed no',
      'invalid',
    ],
    [
      'a field after the first records',
      sequence(...Array.from({ length: 1100 }, () => put(1)), put(2, { lost: true }), get(2)),
      '--ignore-field lost',
      'valid',
    ],
  ])('%s is unknown until it is mapped', async (_, records, option, expected) => {
    const { verdict } = await checkRecords(records);
    expect(verdict).toMatchObject({ checker: 'input', valid: 'unknown' });
    const [choice] = (verdict.details?.choices ?? []) as readonly { flags: string }[];
    expect([[option], ['--write-mapping']]).toContainEqual(
      choice ? [choice.flags] : verdict.details?.advice,
    );
    expect((await checkRecords(records, parsePrintedFlags(option))).verdict.valid).toBe(expected);
  });

  it("includes a key under another name in dtest's own format", async () => {
    const records = jepsen(write(1, { file: 'a' }), read(1, { file: 'b' })).map(
      ({ type, f, ...rest }, index) => ({ index, timeNs: index, phase: type, op: f, ...rest }),
    );
    expect((await checkRecords(records)).verdict.summary).toContain(
      '"file" ("a") could be the key; use --write-mapping',
    );
    const mapped = await checkRecords(records, { format: 'jsonl', map: ['key=file'] });
    expect(mapped.verdict.valid).toBe('invalid');
  });

  it('is found when a stream ends at a violation', async () => {
    const rows = [write(1, { file: 'a' }), write(2, { file: 'b' }), read(1, { file: 'a' })];
    const records = jepsen(...rows, ...Array.from({ length: 6000 }, () => read(2, { file: 'b' })));
    const indexed = records.map((record, index) => ({ ...record, index }));
    expect((await checkRecords(indexed, { stream: true })).verdict.checker).toBe('input');
  });

  it('includes operation numbers that do not fit the guess', async () => {
    const records = sequence(
      { Input: { Op: 0, Key: 'k', Value: 'v' }, Output: { Value: '' } },
      { Input: { Op: 1, Key: 'k', Value: '' }, Output: { Value: 'w' } },
    );
    expect((await checkRecords(records)).verdict.summary).toContain('may not mean 0=get, 1=put');
    const mapped = await checkRecords(records, { mapValue: ['Input.Op:0=put,1=get'] });
    expect(mapped.verdict.valid).toBe('invalid');
  });

  it("includes a new option in etcd's requests", async () => {
    const checkRange = (Range: Row): Promise<CheckedFile> =>
      checkRecords(
        sequence({
          Input: { Type: 'range', Txn: null, LeaseGrant: null, Range },
          Output: { Range: { Count: 0 }, Revision: 1, Error: '' },
        }),
      );
    expect((await checkRange({ Start: 'k', Reverse: true })).verdict.summary).toContain(
      'Input.Range.Reverse',
    );
    expect((await checkRange({ Start: 'k', Reverse: false })).notes).toContain(
      'fields not used: "Input.Range.Reverse"',
    );
  });

  it('includes a placeholder for "not found", if there is a violation', async () => {
    const records = sequence(
      { op: 'dequeue', value: '<empty>' },
      { op: 'enqueue', value: 'a' },
      { op: 'dequeue', value: 'a' },
    );
    const { verdict } = await checkRecords(records);
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toContain("--map-value 'value@dequeue:<empty>=not-found'");
    expect((await checkRecords(records, { mapValue: ['value:<empty>=null'] })).verdict.valid).toBe(
      'valid',
    );
  });
});

describe('input that cannot change the verdict', () => {
  it("includes most additions to Jepsen's events, which are listed", async () => {
    const records = jepsen(write(1), read(2)).map((row, at) =>
      row.type === 'ok'
        ? { ...row, debug: { at }, 'read-ts': 40 + at }
        : { ...row, 'fresh?': true },
    );
    const { verdict, notes } = await checkRecords(records);
    expect(verdict.valid).toBe('invalid');
    expect(notes).toEqual(['fields not used: "debug", "fresh?", "read-ts"']);
  });

  it('includes diagnostics, ids and constants in whole operations', async () => {
    const records = sequence(put(1), get(1)).map((row, id) => ({
      ...row,
      id,
      latency_us: 7 + id,
      build: 'v2',
    }));
    expect((await checkRecords(records)).verdict.valid).toBe('valid');
  });
});

describe('conventions', () => {
  it.each<[string, readonly Row[], string, string]>([
    [
      '"error": false is no error',
      sequence(put(1), put(2, { error: false }), get(1)),
      'invalid',
      'start=start',
    ],
    [
      'an error leaves a write open',
      sequence(put(1), put(2, { err: 'EOF' }), get(1)),
      'valid',
      'err:EOF=info',
    ],
    [
      '"no such host" is not "no such key"',
      sequence(put(1), get(null, { error: 'no such host' })),
      'unknown',
      'error:no such host',
    ],
    [
      'a missing key is read as null',
      sequence(put(1), get('', { error: 'ErrNoKey' })),
      'invalid',
      'error:ErrNoKey=not-found',
    ],
    [
      'a cas has its parts beside it',
      sequence(put(1), { op: 'cas', key: 'k', old: 1, new: 2 }, get(2)),
      'valid',
      'expected=old',
    ],
    [
      'an error field may first appear late',
      sequence(...Array.from({ length: 1100 }, () => put(1)), put(2, { err: 'EOF' }), get(1)),
      'valid',
      'error=err',
    ],
    [
      'times may be negative',
      sequence(put(1), put(2), get(1)).map((row, at) => ({
        ...row,
        start: at - 8.75,
        end: at - 8.5,
      })),
      'invalid',
      '--time-unit s',
    ],
    [
      'parameters may be an object',
      sequence(
        { op: 'put', args: { key: 'a', value: 1 } },
        { op: 'get', args: { key: 'b' }, result: 1 },
      ),
      'invalid',
      'key=args.key',
    ],
  ])('%s, and the guess is printed', async (_, records, expected, guess) => {
    const { verdict, notes } = await checkRecords(records);
    expect(verdict.valid).toBe(expected);
    expect(notes.join('\n')).toContain(guess);
  });

  it("match Porcupine's returns with their calls by id", async () => {
    const records = [
      { Kind: false, Id: 0, ClientId: 0, Value: { Op: 0, Key: 'k' } },
      { Kind: false, Id: 1, ClientId: 0, Value: { Op: 1, Key: 'k', Value: 'v' } },
      { Kind: true, Id: 0, ClientId: 0, Value: { Value: 'v' } },
      { Kind: true, Id: 1, ClientId: 0, Value: { Value: '' } },
    ];
    expect((await checkRecords(records)).verdict.valid).toBe('valid');
    await expect(checkRecords(records.slice(1))).rejects.toThrow(
      'an earlier call with the same id',
    );
  });

  it('keep the order of each client on a coarse clock, but not of different clients', async () => {
    const stale = (client: number, key: string, last: number): readonly Row[] =>
      [put(1), put(2), get(last)].map((row, at) => ({
        ...row,
        client,
        key,
        start: at,
        end: at + 1,
      }));
    expect((await checkRecords([...stale(0, 'a', 2), ...stale(1, 'b', 1)])).verdict.valid).toBe(
      'invalid',
    );
    const separate = stale(0, 'a', 1).map((row, client) => ({ ...row, client }));
    expect((await checkRecords(separate)).verdict.valid).toBe('valid');
  });

  it('keep the outcome of a failed operation without an end', async () => {
    const records = sequence(put(1), put(2, { status: 'fail', end: null }), get(2));
    expect((await checkRecords(records)).verdict.valid).toBe('invalid');
  });

  it('report a number that is read as a string', async () => {
    const { notes } = await checkRecords(jepsen(write(12), read('12')));
    expect(notes.at(-1)).toMatch(/^12 was written as a number and read as the string "12"/);
  });
});

describe('a mapping', () => {
  const records = [
    { who: 'a', req: ['S', '/x', 1], t0: 1.0, took: 100, res: { code: 0 } },
    { who: 'b', req: ['S', '/x', 2], t0: 1.2, took: 100, res: { code: 14 } },
    { who: 'a', req: ['G', '/x'], t0: 1.4, took: 100, res: { code: 0, body: 2 } },
  ];
  const mapping = {
    fields: {
      process: 'who',
      operation: 'req.0',
      key: 'req.1',
      input: 'req.2',
      output: 'res.body',
      outcome: 'res.code',
      start: 't0',
      duration: 'took',
    },
    values: { 'req.0': { S: 'put', G: 'get' }, 'res.code': { 0: 'ok', 14: 'info' } },
    timeUnit: 's',
    durationUnit: 'ms',
  } as const;

  it('describes records without any conventional name, and flags override it', async () => {
    await expect(checkRecords(records)).rejects.toThrow('use --write-mapping');
    const { verdict, notes } = await checkRecords(records, { mapping });
    expect(verdict.valid).toBe('valid');
    expect(notes.join()).not.toContain('guessed');
    const failed = await checkRecords(records, { mapping, mapValue: ['res.code:14=fail'] });
    expect(failed.verdict.valid).toBe('invalid');
  });

  it.each<[CheckOptions, string]>([
    [{ map: ['path'] }, 'expected --map as ROLE=FIELD'],
    [{ map: ['object=path'] }, 'expected a role in --map, one of process,'],
    [{ mapValue: ['504=info'] }, 'expected --map-value as FIELD:VALUE=MEANING'],
    [{ mapping: 'missing.json' }, 'expected a JSON file with a mapping at missing.json'],
    [{ mapping: { key: 'path' } as object }, 'expected only fields, values,'],
    [{ mapping: { ignore: 'zone' } as object }, 'expected "ignore" in the mapping to be an array'],
  ])('is rejected if it is malformed: %j', async (call, message) => {
    await expect(checkRecords(records, call)).rejects.toThrow(message);
  });
});

describe('integers beyond 2^53', () => {
  const files: Readonly<Record<string, (key: string, value: string) => string>> = {
    'h.jsonl': (key, value) =>
      `{"op":"get","key":${key},"value":${value},"start":1,"end":2}\n{"op":"put","key":7,"value":1,"start":3,"end":4}\n`,
    'h.edn': (key, value) =>
      `{:op :get :key ${key} :value ${value} :start 1 :end 2}\n{:op :put :key 7 :value 1 :start 3 :end 4}\n`,
    'h.csv': (key, value) => `op,key,value,start,end\nget,${key},${value},1,2\nput,7,1,3,4\n`,
  };
  const [even, odd] = ['9007199254740992', '9007199254740993'];

  it.each(Object.entries(files))('stay exact in %s', async (name, format) => {
    const call = { model: 'kv', firstValues: `{"${even}": ${even}}` };
    const findVerdict = async (key: string, value: string): Promise<string> =>
      (await checkText(name, format(key, value), call)).verdict.valid;
    expect(await findVerdict(even, even)).toBe('valid');
    expect(await findVerdict(even, odd)).toBe('invalid');
    expect(await findVerdict(odd, even)).toBe('invalid');
  });
});

it('lists the guessed meanings of operations and outcomes in one note', async () => {
  const { notes } = await checkRecords(
    sequence({ Input: { Op: 1, Key: 'k', Value: 'v' }, Output: { Err: 'EOF' } }),
  );
  expect(notes.filter((note) => note.startsWith('guessed values'))).toEqual([
    'guessed values (change with --map-value): Input.Op:0=get,1=put,2=append, Output.Err:EOF=info',
  ]);
});

it('names a misspelled field of --map-value', async () => {
  const { notes } = await checkRecords(sequence(put(1), get(1)), { mapValue: ['val:none=null'] });
  expect(notes).toContain('none of the first records has the mapped field "val"');
});

it('states the times of a very short history in microseconds', async () => {
  const rows = [put(1), put(2), get(1)].map((row, at) => ({
    ...row,
    start: 2500 * at,
    end: 2500 * at + 2000,
  }));
  const { verdict } = await checkRecords(sequence(...rows));
  expect(verdict.summary).toMatch(/get → 1 \w+ at [57] µs/);
});

it('reads whole operations in any order from several blocks of its table', async () => {
  const rows = sequence(...Array.from({ length: 5000 }, (_, at) => [put(at), get(at)]).flat());
  const pending = put(-1, { client: 2, start: 70, end: null });
  const { verdict, operations } = await checkRecords([pending, ...rows.toReversed()]);
  expect([verdict.valid, operations]).toEqual(['valid', 10_001]);
});

it('reads the concatenated arrays of several clients as one history', async () => {
  const text = sequence(put(1), get(1)).map((row) => JSON.stringify([row], null, 2));
  const { verdict, notes } = await checkText('h.json', text.toReversed().join(''));
  expect(verdict.valid).toBe('valid');
  expect(notes).toContain('the file has 2 lists, which were read as one history');
});
