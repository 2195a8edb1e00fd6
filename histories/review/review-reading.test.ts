import { describe, expect, it } from 'vitest';
import type { MappingFunction } from '../mapping/mapping-function.ts';
import { checkRecords, followChoices } from '../../commands/testing/check-text.ts';
import { type Row, get, put, read, sequence, write } from '../../commands/testing/records.ts';
import type { CheckOptions } from '../../commands/check/check.ts';

describe('an initial value beside the history', () => {
  const rest = [write(1), read(1)];
  const counter = [{ f: 'add', value: 1 }, read(8)];
  const checkDocument = (fields: Row, rows: readonly Row[], options?: CheckOptions) =>
    checkRecords([{ ...fields, operations: sequence(...rows) }], options);

  it.each<[string, readonly Row[], string, string]>([
    ['a read of nothing', [read(null), ...rest], 'invalid', 'valid'],
    ['the sum of a counter', counter, 'valid', 'invalid'],
  ])('needs a decision if it changes the verdict: %s', async (_, rows, ifSo, otherwise) => {
    const fields = { initial_value: 7 };
    expect((await checkDocument(fields, rows)).verdict).toMatchObject({
      valid: 'unknown',
      details: { choices: [{ flags: '--init 7' }, { flags: '--init null' }] },
    });
    expect((await checkDocument(fields, rows, { init: 7 })).verdict.valid).toBe(ifSo);
    expect((await checkDocument(fields, rows, { init: null })).verdict.valid).toBe(otherwise);
  });

  it.each<[string, Row, readonly Row[], string]>([
    ['no read sees it', { initial_value: 7 }, rest, 'valid'],
    ['it is null', { initial_value: null }, [read(null), ...rest], 'valid'],
    ['a later read is stale', { init: 7 }, [...rest, write(2), read(1)], 'invalid'],
    ['reads suggest another value', { initialNodes: 3 }, [read(0), ...rest], 'unknown'],
  ])('leaves the verdict unchanged if %s', async (_, fields, rows, valid) => {
    expect((await checkDocument(fields, rows)).verdict.valid).toBe(valid);
  });
});

describe('a number with any name beside the history', () => {
  const check = (fields: Row) =>
    checkRecords([{ ...fields, operations: sequence({ f: 'add', value: 1 }, read(11)) }]);
  const others = { seed: 1, nodes: 3, clients: 4, seconds: 60 };

  it('is a hint if it makes the history valid', async () => {
    expect((await check({ ...others, start_value: 10, limit: 5 })).verdict).toMatchObject({
      valid: 'invalid',
      details: { choices: [{ flags: '--init 10' }] },
    });
  });

  it('gets no note otherwise', async () => {
    const { verdict, notes } = await check(others);
    expect(verdict.valid).toBe('invalid');
    expect(notes.join()).not.toContain('the initial value');
  });
});

it('says if the evidence comes from another reading', async () => {
  const ok = { status: 'ok' };
  const failed = put(2, { status: 'failed', error: 'no reply' });
  const { notes } = await checkRecords(sequence(put(1, ok), failed, get(3, ok)));
  expect(notes.at(-1)).toContain('the evidence shows it as read with --map-value');
});

describe('advice', () => {
  const findAdvice = async (records: readonly Row[]): Promise<unknown> =>
    (await checkRecords(records)).verdict.details?.advice;
  const rounds = (make: (n: number) => readonly Row[]): readonly Row[] =>
    sequence(...Array.from({ length: 12 }, (_, n) => make(n + 1)).flat());

  it('names the field whose values are read back', async () => {
    const records = rounds((n) => [
      put(undefined, { serial: n, sent: `v${n}` }),
      get(`v${n}`, { serial: -n }),
    ]);
    expect(await findAdvice(records)).toEqual(['--map input=sent']);
  });

  it('names the meaning of 0 and 1 for a cas alone', async () => {
    const cas = (n: number, result: number): Row => ({
      op: 'cas',
      key: 'k',
      old: 0,
      new: n,
      result,
    });
    const records = sequence(put(0), cas(1, 1), cas(7, 0), get(undefined, { result: 1 }));
    expect(await findAdvice(records)).toEqual(['--map-value result@cas:0=fail,1=ok']);
    const mapped = await checkRecords(records, { mapValue: ['result@cas:0=fail,1=ok'] });
    expect(mapped.counts).toMatchObject({ cas: { ok: 1, fail: 1 }, get: { ok: 1 } });
    expect(mapped.verdict.valid).toBe('valid');
  });

  it.each<[string, (n: number) => readonly Row[]]>([
    [
      'a flag that could be an outcome',
      (n) => [put(n, { cached: n % 2 === 0 }), get(n, { cached: true })],
    ],
    [
      'a field that is no key',
      (n) => [write(n, { zone: 'a' }), read(n, { zone: n % 2 ? 'a' : 'b' })],
    ],
    [
      'an outcome that no write survives',
      (n) => [put(n, { status: 503 }), get(n, { status: 200 })],
    ],
  ])('is to write a mapping for %s', async (_, make) => {
    expect(await findAdvice(rounds(make))).toEqual(['--write-mapping']);
  });
});

it('translates a missing outcome only for the operations that have its field', async () => {
  const cas = (more: Row): Row => ({ op: 'cas', key: 'k', old: 1, ...more });
  const records = sequence(put(1), cas({ new: 2, swapped: true }), cas({ new: 3 }), get(2));
  const { verdict, counts } = await checkRecords(records, { mapValue: ['swapped:null=fail'] });
  expect(counts).toMatchObject({ put: { ok: 1 }, cas: { ok: 1, fail: 1 }, get: { ok: 1 } });
  expect(verdict.valid).toBe('valid');
});

describe('two signals that disagree', () => {
  const failed = put(2, { status: 'failed', error: 'no reply' });
  const ok = { status: 'ok' };
  const late = (value: number): readonly Row[] =>
    [
      [0, 'invoke', write(1), 10],
      [0, 'ok', write(1), 20],
      [1, 'invoke', write(2), 30],
      [2, 'invoke', read(null), 50],
      [2, 'ok', read(value), 60],
      [1, 'ok', write(2), 40],
    ].map(([process, type, row, time]) => ({ process, type, ...(row as Row), time }));

  it.each<[readonly Row[], RegExp, readonly Row[], string]>([
    [
      sequence(put(1, ok), failed, get(2, ok)),
      /"status": "failed", but also "error": "no reply"/,
      sequence(put(1, ok), failed, get(3, ok)),
      'invalid',
    ],
    [
      sequence(put(1, ok), put(2, { ...ok, unknown: true }), get(1, ok)),
      /"unknown": true, but also "status": "ok"/,
      sequence(put(1, ok), put(2, { ...ok, unknown: true }), get(2, ok)),
      'valid',
    ],
    [late(1), /lines and the times disagree.*--sort time.*--sort no/, late(2), 'valid'],
    [
      late(1)
        .map((row, index) => ({ ...row, index }))
        .toReversed(),
      /indexes and the times disagree/,
      late(7),
      'invalid',
    ],
  ])('make the verdict unknown only if they change it: %#', async (open, names, settled, valid) => {
    const { verdict } = await checkRecords(open);
    expect(verdict.valid).toBe('unknown');
    expect(verdict.summary).toMatch(names);
    expect((await checkRecords(settled)).verdict.valid).toBe(valid);
  });
});

describe('a failure whose effect is read', () => {
  const cas = (more: Row): Row => ({ op: 'cas', key: 'k', old: 1, new: 2, ...more });
  const ok = { ok: true };
  const done = { status: 'ok' };
  const events = (type: string): readonly Row[] => [
    { client: 0, type: 'invoke', ...put(1) },
    { client: 0, type: 'ok', ...put(1) },
    { client: 0, type: 'invoke', ...put(2) },
    { client: 0, type, ...put(2) },
    { client: 1, type: 'invoke', ...get(null) },
    { client: 1, type: 'ok', ...get(2) },
  ];

  it.each<[string, readonly Row[]]>([
    ['a flag', sequence(put(1, ok), cas({ ok: false }), get(2, ok))],
    ['a result', sequence(put(1), cas({ result: false }), get(undefined, { result: 2 }))],
    ['a status', sequence(put(1, done), put(2, { status: 'FAILED' }), get(2, done))],
    ['a type', events('failed')],
  ])('is a question if only %s denies success', async (_, records) => {
    expect(await followChoices(records)).toEqual(['unknown', 'valid', 'invalid']);
  });

  const earlier = Array.from({ length: 20 }, (_, n) => put(10 + n, done));
  const rejected = [put(2, { status: 'rejected' }), get(2, done)];
  const earlierEvents = earlier.flatMap(() => events('fail').slice(0, 2));

  it.each<[string, readonly Row[]]>([
    ['a status', sequence(...earlier, ...rejected)],
    ['a type', [...earlierEvents, ...events('fail')]],
  ])('is a question if %s of a long history never reports a timeout', async (_, records) => {
    expect(await followChoices(records)).toEqual(['unknown', 'valid', 'invalid']);
  });

  it('is a question if a mapping function assumes it', async () => {
    const mapping: MappingFunction = ({ client, op, value, start, end, lost }) =>
      ({
        process: client as number,
        op: op as string,
        [op === 'put' ? 'input' : 'output']: value as number,
        start: start as number,
        end: end as number,
        outcome: lost === true ? 'assumed-fail' : 'ok',
      }) as const;
    const records = sequence(put(1), put(2, { lost: true }), get(2));
    expect(await followChoices(records, { mapping })).toEqual(['unknown', 'valid', 'invalid']);
  });

  it.each<[string, readonly Row[]]>([
    ["Jepsen's word states it", events('fail')],
    ['it was rejected', sequence(put(1, done), put(2, { status: 'rejected' }), get(2, done))],
    [
      'timeouts have their own word',
      sequence(put(3, { status: 'timeout' }), ...earlier, ...rejected),
    ],
    [
      'timeouts have their own field',
      sequence(put(1, ok), cas({ ok: false }), get(2, ok), cas({ ok: false, error: 'timeout' })),
    ],
    [
      'a stale read remains',
      sequence(put(1, ok), cas({ ok: false }), get(2, ok), put(3, ok), get(1, ok)),
    ],
  ])('is a violation if %s', async (_, records) => {
    expect(await followChoices(records)).toEqual(['invalid']);
  });
});

describe('a result that was never written', () => {
  it.each<[unknown, CheckOptions, readonly string[]]>([
    ['timeout', {}, ['unknown', 'valid', 'invalid', 'invalid']],
    ['E_GONE', {}, ['invalid', 'valid']],
    [-1, { model: 'kv' }, ['invalid', 'valid']],
    [99, {}, ['invalid']],
  ])(
    'is a question if it names an error, and a hint if it may be a marker: %s',
    async (result, call, verdicts) => {
      const records = sequence(put(1), get(1), get(result), put(2), get(2));
      expect(await followChoices(records, call)).toEqual(verdicts);
    },
  );

  it('does not turn a read that timed out into one that found nothing', async () => {
    const records = sequence(get(-1), put(1), get(-1, { error: 'timeout' }), get(1));
    const { verdict } = await checkRecords(records, { mapValue: ['value@get:-1=not-found'] });
    expect(verdict.valid).toBe('valid');
  });
});

it.each<[string, (row: Row, at: number) => unknown]>([
  ['constant for one operation', ({ op }) => (op === 'get' ? 'quorum' : undefined)],
  ['determined by the client', ({ client }) => `region ${client as number}`],
  ['a measurement', (_, at) => 1000 + ((at * 7919) % 997)],
])('only lists a field that is %s', async (_, make) => {
  const rows = sequence(...Array.from({ length: 15 }, (__, n) => [put(n), get(n), get(n)]).flat());
  const { verdict, notes } = await checkRecords(
    rows.map((row, at) => ({ ...row, extra: make(row, at) })),
  );
  expect(verdict.valid).toBe('valid');
  expect(notes).toContain('fields not used: "extra"');
});

describe('events with one field for starts and another for ends', () => {
  /** The last read is logged before the completion of a write, and misses that write. */
  function record(stamp: (id: number, time: number) => number, [start, end]: readonly string[]) {
    const events = Array.from({ length: 20 }, (_, id) => {
      const [client, op] = [id % 2, id % 2 === 0 ? 'write' : 'read'];
      const result = id - (id === 19 ? 2 : 0);
      return [
        {
          client,
          op,
          phase: 'invoke',
          ...(op === 'write' && { value: id + 1 }),
          [start!]: stamp(id, 10 * id),
        },
        {
          client,
          op,
          phase: 'ok',
          ...(op === 'read' && { result }),
          [end!]: stamp(id, 10 * id + 5),
        },
      ];
    }).flat();
    return events.with(-3, events.at(-2)!).with(-2, events.at(-3)!);
  }

  it('are not valid if their times show a violation', async () => {
    const events = record((_, time) => time, ['started', 'finished']);
    expect((await checkRecords(events)).verdict.summary).toContain('the times disagree');
    expect((await checkRecords(events, { sort: 'time' })).verdict.valid).toBe('invalid');
    expect((await checkRecords(events, { sort: 'no' })).verdict.valid).toBe('valid');
  });

  it('have no times if the fields hold IDs', async () => {
    const { notes } = await checkRecords(record((id) => id, ['invocation', 'completion']));
    expect(notes.join()).not.toContain('time=');
  });
});

describe('an error of a read', () => {
  const lose = (more: Row): readonly Row[] => sequence(put(1), get(1), get(null, more));

  it.each<Row>([
    { error: 'mongo: no documents in result' },
    { exception: "KeyError: 'k'" },
    { err: { code: 5, text: 'code=5, request 8f3a21' } },
    { error: 100 },
    { status: 'error', error: 'zero rows' },
    { status: 'error' },
    { ok: false },
    { ok: false, error: 'cache miss' },
  ])('is a question if it may be the only sign of a lost write: %j', async (more) => {
    expect(await followChoices(lose(more))).toEqual(['unknown', 'invalid', 'valid']);
    expect(await followChoices(sequence(get(null, more), put(1), get(1)))).toEqual(['valid']);
    expect(await followChoices(sequence(put(1), get(null, more), put(2), get(1)))).toEqual([
      'invalid',
    ]);
  });

  it.each<[string, readonly Row[]]>([
    ['says that no answer came', lose({ error: 'read tcp: i/o timeout' })],
    ['comes with such a status', lose({ status: 'timeout', error: 'gave up' })],
    [
      'also ends a write',
      sequence(put(1), get(1), get(null, { error: 'shed' }), put(2, { error: 'shed' })),
    ],
  ])('is no question if it %s', async (_, records) => {
    expect(await followChoices(records)).toEqual(['valid']);
  });

  it("is a question in a file that only borrows Jepsen's field names", async () => {
    const rows = [write(1), read(1), read(null, { type: 'fail', error: 'NoNode' })];
    const events = rows.flatMap((row) => [
      { process: 0, type: 'invoke', f: row.f, value: row.f === 'write' ? 1 : null },
      { process: 0, type: 'ok', ...row },
    ]);
    expect(await followChoices(events)).toEqual(['unknown', 'invalid', 'valid']);
  });

  it('differs from the error of a write by its code', async () => {
    const rows = [put(1), get(1), get(null, { error: 'DB-01403' }), put(2, { error: 'DB-00060' })];
    expect(await followChoices(sequence(...rows))).toEqual(['unknown', 'invalid', 'valid']);
  });

  it('may be matched by a pattern, which spares the words for no error', async () => {
    const records = sequence(put(1), put(2), get(1, { error: 'OK' }));
    expect(await followChoices(records, { mapValue: ['error:*=info'] })).toEqual(['invalid']);
  });

  it('is one question for all keys that it names, and the one that matters', async () => {
    const rows = Array.from({ length: 150 }, (_, n) => {
      const key = `user/${n}`;
      return [
        get(null, { key, error: 'warming up' }),
        put(n, { key }),
        get(n, { key }),
        get(null, { key, error: `${key} is gone` }),
      ];
    });
    expect(await followChoices(sequence(...rows.flat()))).toEqual(['unknown', 'invalid', 'valid']);
  });

  it('is not taken for an answer together with the flag that it sets', async () => {
    const rows = [
      get(null, { ok: false }),
      put(1),
      get(null, { ok: false, error: 'timeout' }),
      get(1, { ok: true }),
    ];
    expect(await followChoices(sequence(...rows))).toEqual(['valid']);
  });
});

it('asks about a flag that is false in every successful write', async () => {
  const more = { status: 'ok', applied: false };
  const records = sequence(put(1, more), put(2, more), get(1, { status: 'ok' }));
  expect(await followChoices(records)).toEqual(['unknown', 'invalid', 'invalid', 'valid']);
});

it.each<[string, Row]>([
  ['an unknown status', put(9, { status: 'wobbly' })],
  ['an unknown result of a write', put(9, { result: 'E_SHED' })],
])('%s prevents a valid verdict, but hides no violation', async (_, odd) => {
  const record = (result: number) => sequence(put(1), put(2), odd, get(undefined, { result }));
  for (const stream of [false, true]) {
    expect(await followChoices(record(2), { stream })).toEqual(['unknown']);
    expect(await followChoices(record(1), { stream })).toEqual(['invalid']);
  }
});

/** The two events of an operation, with Jepsen's fields. */
function exchange(f: string, request: unknown, response: unknown): Row[] {
  return [
    { process: 0, type: 'invoke', f, value: request },
    { process: 0, type: 'ok', f, value: response },
  ];
}

it('names the field of a response that a model can check', async () => {
  const records = [12, 11].flatMap((lease) => [
    ...exchange('acquire', null, { owner: 'worker', lease }),
    ...exchange('release', null, null),
  ]);
  const { verdict } = await checkRecords(records);
  expect(verdict.valid).toBe('unknown');
  expect(verdict.summary).toMatch(/use --map output=value\.lease$/u);
  expect((await checkRecords(records, { map: ['output=value.lease'] })).verdict.valid).toBe(
    'invalid',
  );
});

it.each([
  ['held data before the history', [30, 30], 'expected an etcd that is empty'],
  ['was empty in a later response', [30, 1], 'not linearizable'],
  ['was empty at first', [1, 30], 'not linearizable'],
])('judges an etcd that %s', async (_, revisions, summary) => {
  const request = { Type: 'range', Range: { Start: 'k' } };
  const records = revisions.flatMap((Revision) =>
    exchange('request', request, { Range: { KVs: [], Count: 0 }, Revision }),
  );
  expect((await checkRecords(records)).verdict.summary).toContain(summary);
});
