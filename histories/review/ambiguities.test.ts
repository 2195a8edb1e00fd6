import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { isThorough } from '../../core/testing/tries.ts';
import type { Json } from '../../core/json.ts';
import { checkOne, checkText } from '../../commands/testing/check-text.ts';
import { toJsonLines } from '../../commands/testing/records.ts';
import type { CheckedFile } from '../../commands/check/check-source.ts';
import { sampleSize } from '../check/check-stream.ts';
import type { CheckOptions } from '../../commands/check/check.ts';

type Row = readonly [f: string, input: Json, output?: Json, type?: string];

/** The events of operations that run one after the other. */
function toEvents(rows: readonly Row[]) {
  return rows.flatMap(([f, input, output = input, type = 'ok'], at) => [
    { process: at % 2, type: 'invoke', f, value: input },
    { process: at % 2, type, f, value: output },
  ]);
}

function checkRows(rows: readonly Row[], options: CheckOptions = {}): Promise<CheckedFile> {
  return checkOne({ ...options, events: toEvents(rows) });
}

/** Checks the same operations in a layout that is not Jepsen's. */
function checkCustomRows(rows: readonly Row[], options?: CheckOptions): Promise<CheckedFile> {
  const events = rows.map(([op, input, output = null], at) => {
    return { client: at % 2, op, input, output, start: at, end: at + 0.5 };
  });
  return checkOne({ ...options, events });
}

const read = (output: Json): Row => ['read', null, output];
const get = (output: Json): Row => ['get', null, output];
const put = (input: Json): Row => ['put', input];
const increment = (amount: Json, sum: Json): Row => ['increment', amount, sum];
const remove: Row = ['delete', null];
const tenToOne = Array.from({ length: 10 }, (_, at) => 10 - at);

describe('a violation that another interpretation explains', () => {
  it.each<[string, readonly Row[], string, string, CheckOptions?]>([
    ['an initial zero', [read(0), ['write', 4], read(4)], 'unknown', '--init 0', { init: 0 }],
    [
      'an initial ""',
      [read(''), ['write', 'a'], read('a')],
      'unknown',
      `--init '""'`,
      { init: '' },
    ],
    ['another initial value', [read(9), ['write', 4], read(4)], 'invalid', '--init 9', { init: 9 }],
    [
      'a priority queue',
      [
        ...tenToOne.map((n): Row => ['enqueue', n]),
        ...tenToOne.map((n): Row => ['dequeue', null, 11 - n]),
      ],
      'unknown',
      '--model priority-queue',
      { model: 'priority-queue' },
    ],
    [
      'a queue with push and pop',
      [...tenToOne.map((n): Row => ['push', n]), ...tenToOne.map((n): Row => ['pop', null, n])],
      'unknown',
      '--rename push=enqueue,pop=dequeue',
      { rename: 'push=enqueue,pop=dequeue' },
    ],
    [
      'a short history of a priority queue',
      [
        ['enqueue', 2],
        ['enqueue', 1],
        ['dequeue', null, 1],
      ],
      'unknown',
      '--model priority-queue',
    ],
    [
      'a short history of a stack',
      [
        ['push', 1],
        ['push', 2],
        ['pop', null, 1],
      ],
      'invalid',
      '--rename',
    ],
    [
      'adds that return true as an acknowledgement',
      [
        ['add', 5, true],
        ['add', 5, true],
        ['contains', 5, true],
      ],
      'unknown',
      '--model set',
      { model: 'set' },
    ],
    [
      'elements dequeued inside an object',
      [
        ['enqueue', 4],
        ['dequeue', null, { item: 4 }],
        ['dequeue', null, { isEmpty: true }],
      ],
      'unknown',
      'only that part of a result',
    ],
    ['a number read as a string', [['write', 4], read('4')], 'invalid', 'as the string "4"'],
    ['a string read as a number', [['write', '4'], read(4)], 'invalid', 'as the number 4'],
    ['a string read in quotes', [['write', 'a'], read('"a"')], 'invalid', 'read as the string'],
    ['elements read as strings', [['add', 4], read(['4'])], 'invalid', 'as the string "4"'],
    [
      'a transaction that reads strings',
      [
        ['txn', [['append', 'x', 4]]],
        ['txn', [['r', 'x', null]], [['r', 'x', ['4']]]],
      ],
      'invalid',
      'as the string "4"',
    ],
    ['a nested result', [['write', 4], read({ n: 1, body: 4 })], 'unknown', 'part of a result'],
    ['a nested input', [['write', { body: 4 }], read(4)], 'unknown', 'part of an input'],
  ])('is never valid, and names it: %s', async (...[, rows, valid, advice, options]) => {
    for (const stream of [false, true]) {
      const { verdict, notes } = await checkRows(rows, { format: 'jepsen-json', stream });
      expect(verdict.valid).toBe(valid);
      expect(valid === 'unknown' ? verdict.summary : notes.join()).toContain(advice);
    }
    if (options !== undefined) expect((await checkRows(rows, options)).verdict.valid).toBe('valid');
  });

  it('stays invalid if the user chose the model', async () => {
    const rows: readonly Row[] = [
      ['add', 5, true],
      ['add', 5, true],
    ];
    expect((await checkRows(rows, { model: 'boolean-set' })).verdict.valid).toBe('invalid');
  });
});

describe('a history of push and pop', () => {
  /** Pushes the next number for each true, and pops for each false. */
  function runSteps(steps: readonly boolean[], take: 'shift' | 'pop', empty: Json): readonly Row[] {
    const held: number[] = [];
    return [true, false, ...steps].map((isPush, at): Row => {
      if (!isPush) return ['pop', null, held[take]() ?? empty];
      held.push(at + 1);
      return ['push', at + 1];
    });
  }
  const anySteps = fc.array(fc.boolean(), { maxLength: 40, size: 'max' });
  const anyOptions = fc.record({ stream: fc.boolean() });

  it('is never invalid if it is a valid queue', async () => {
    const anyEmpty = fc.constantFrom(null, -1);
    const property = fc.property(anySteps, anyEmpty, anyOptions, async (steps, empty, call) => {
      const { verdict } = await checkCustomRows(runSteps(steps, 'shift', empty), call);
      expect(verdict.valid, verdict.summary).not.toBe('invalid');
    });
    await fc.assert(property);
  });

  it('is valid if it is a valid stack', async () => {
    const property = fc.property(anySteps, anyOptions, async (steps, call) => {
      const { verdict } = await checkCustomRows(runSteps(steps, 'pop', null), call);
      expect(verdict.valid, verdict.summary).toBe('valid');
    });
    await fc.assert(property);
  });

  it.runIf(isThorough).each([
    ['invalid', 'pop'],
    ['unknown', 'shift'],
  ] as const)(
    'is %s if a stream fails after its sample',
    { tags: 'second-tier' },
    async (valid, take) => {
      // With one element at a time, a queue and a stack behave alike.
      const alike = Array.from({ length: sampleSize / 2 }, (_, at) => at % 2 === 0);
      const telling = take === 'pop' ? [true, true, false, false] : [];
      const rows = runSteps([...telling, ...alike], take, null).concat([
        ['push', -1],
        ['push', -2],
        ['pop', null, -1],
      ]);
      expect((await checkRows(rows, { stream: true })).verdict.valid).toBe(valid);
    },
  );

  it.each([false, true])('names the queue if it is invalid as both, stream: %s', async (stream) => {
    const rows = runSteps([true, true, false, false], 'shift', null).concat([['pop', null, 3]]);
    const { verdict, notes } = await checkRows(rows, { stream });
    expect(verdict).toMatchObject({
      valid: 'invalid',
      details: { sibling: { flags: '--rename push=enqueue,pop=dequeue --model fifo-queue' } },
    });
    expect(notes).toEqual([expect.stringContaining('invalid as fifo-queue too')]);
    expect((await checkRows(rows, { model: 'stack' })).notes).toEqual([]);
  });
});

it('a damaged line does not hide an earlier violation in a stream whose order is known', async () => {
  const rows: Row[] = [['write', 4], ['write', 5], read(4), ...Array<Row>(20_000).fill(read(5))];
  const text = `${toJsonLines(toEvents(rows))}\n{"process":\n${toJsonLines(toEvents([read(5)]))}`;
  const call = { stream: true, model: 'register', sort: 'no' } as const;
  expect((await checkText('h.jsonl', text, call)).verdict.valid).toBe('invalid');
});

it('gives no advice that would leave the history invalid', async () => {
  const { verdict, notes } = await checkRows([['write', 4], ['write', 5], read('4')]);
  expect(verdict.summary).toMatch(/^not linearizable/);
  expect(notes).toEqual([]);
});

it.each<[string, readonly Row[], string, string]>([
  ['an initial value', [read(9), ['write', 4], read(4)], 'unknown', '--init 9'],
  ['an initial value that only a cas saw', [['cas', [0, 4]], read(4)], 'unknown', '--init 0'],
  ['an omitted zero', [read(0), ['cas', [null, 4]], read(4)], 'unknown', 'read as 0'],
  ['a zero for an absent key', [read(null), ['cas', [0, 4]], read(4)], 'unknown', 'absent key'],
  ['a value from the future', [read(9), ['write', 9]], 'invalid', '--init 9'],
  ['a marker for an error', [['write', 4], read(-1), read(4)], 'invalid', ':-1=info'],
  [
    'encoded results',
    [['write', 'a1'], read('YTE='), read('YTE9')],
    'unknown',
    'no read returned a written value',
  ],
  ['one wrong result', [['write', 'a1'], read('YTE=')], 'invalid', 'no read returned a written'],
  ['an early value', [put(1), get(2), put(2)], 'invalid', 'different clocks'],
  [
    'a marker for an empty queue',
    [
      ['enqueue', 4],
      ['dequeue', null, 4],
      ['dequeue', null, 'VOID'],
    ],
    'unknown',
    'VOID=not-found',
  ],
  ['a value like the written ones', [['write', 4], read(4), read(7)], 'invalid', ''],
  ['increments', [put(4), increment(null, 5), remove, increment(2, '2'), get(2)], 'valid', ''],
  ['a lost increment', [put(4), increment(null, 5), get(4)], 'invalid', ''],
  ['a repeated sum', [put(4), increment(null, 5), increment(null, 5)], 'invalid', ''],
  ['increments without results', [put(4), increment(3, null), get(7)], 'valid', ''],
  ['the value before an increment', [put(4), increment(3, 4), get(7)], 'unknown', 'previous value'],
  ['a sum in place of an amount', [put(4), increment(5, 5), get(5)], 'unknown', 'increment=input'],
  ['a zero after a deletion', [put(0), put(4), remove, get(0)], 'unknown', '--init 0'],
  ['a number read as a string', [put(4), get('4')], 'unknown', 'as the string'],
  [
    'the initial value of transactions',
    [
      [
        'txn',
        [
          ['r', 'x', null],
          ['w', 'x', 4],
        ],
        [
          ['r', 'x', 0],
          ['w', 'x', 4],
        ],
      ],
      ['txn', [['r', 'x', null]], [['r', 'x', 4]]],
    ],
    'unknown',
    '--first-values unknown',
  ],
])('in a custom layout, judges %s', async (_, rows, valid, advice) => {
  for (const stream of [false, true]) {
    const { verdict, notes } = await checkCustomRows(rows, { stream });
    expect(verdict.valid, verdict.summary).toBe(valid);
    expect(valid === 'unknown' ? verdict.summary : notes.join()).toContain(advice);
  }
});

it('takes a read of "" during the first append for the initial value', async () => {
  const events = [
    { process: 0, type: 'invoke', f: 'append', value: 'a' },
    { process: 1, type: 'invoke', f: 'read', value: null },
    { process: 1, type: 'ok', f: 'read', value: '' },
    { process: 0, type: 'ok', f: 'append', value: 'a' },
  ];
  const { verdict } = await checkOne({ events });
  expect(verdict).toMatchObject({
    valid: 'unknown',
    details: { choices: [{ flags: `--init '""'` }, { flags: '--init null' }] },
  });
});

it('does not take a given initial value for a marker', async () => {
  const { verdict } = await checkCustomRows([read(0), ['write', 'a'], read(0)], { init: 0 });
  expect(verdict.valid).toBe('invalid');
});

it('asks what the key of a transaction means', async () => {
  const events = [0, 1].flatMap((key) =>
    ['invoke', 'ok'].map((type) => ({ process: 0, type, f: 'txn', key, value: [['w', 'x', key]] })),
  );
  await expect(checkOne({ events })).rejects.toThrow('--model multi-register');
});

it('shows the violation that remains if the registers start as zero', async () => {
  const { verdict, notes } = await checkRows([read(0), ['write', 4], ['write', 5], read(4)]);
  expect(verdict.valid).toBe('invalid');
  expect(verdict.summary).toContain('stale read');
  expect(notes).toEqual([
    expect.stringContaining('either way; the evidence shows it as read with --init 0'),
  ]);
});

it.each<[string, readonly Row[], string, string | null]>([
  ['a cas from null', [['cas', [null, 'a']], get('a')], 'valid', 'kv'],
  [
    'boolean results',
    [
      ['add', 5, true],
      ['add', 5, false],
      ['remove', 5, true],
    ],
    'valid',
    'boolean-set',
  ],
  [
    'a wrong boolean result',
    [
      ['add', 5, true],
      ['remove', 5, false],
    ],
    'invalid',
    'boolean-set',
  ],
  ['boolean results and a read', [['add', 5, false], read([5])], 'invalid', 'boolean-whole-set'],
  [
    'boolean elements',
    [
      ['add', false],
      ['contains', false, [false, true]],
    ],
    'valid',
    'set',
  ],
  ['reads of empty lists', [['txn', [['r', 1, null]], [['r', 1, []]]]], 'unknown', null],
])('guesses the model of a history with %s', async (_, rows, valid, model) => {
  expect(await checkRows(rows)).toMatchObject({ model, verdict: { valid } });
});

it('gives a history of a key-value store the verdict of the model kv', async () => {
  const value = fc.constantFrom('a', 'b');
  const row = fc.oneof(
    fc.tuple(fc.constant('put'), value),
    fc.tuple(fc.constant('cas'), fc.tuple(fc.option(value, { freq: 2 }), value)),
    fc.tuple(fc.constant('get'), fc.constant(null), fc.option(value)),
  );
  await fc.assert(
    fc.property(fc.array(row, { minLength: 2, maxLength: 4 }), async (rows) => {
      const { verdict } = await checkRows(rows, { model: 'kv' });
      expect((await checkRows(rows)).verdict.valid).toBe(verdict.valid);
    }),
    { numRuns: 60 },
  );
});

describe('a valid verdict', () => {
  it.each([false, true])('counts the operations by outcome, with stream: %s', async (stream) => {
    const rows: readonly Row[] = [
      ['write', 4],
      ['cas', [1, 2], null, 'fail'],
      read(4),
      ['write', 5, 5, 'info'],
    ];
    const { counts, assumed } = await checkRows(rows, { stream });
    expect(counts).toEqual({
      write: { ok: 1, fail: 0, info: 1 },
      cas: { ok: 0, fail: 1, info: 0 },
      read: { ok: 1, fail: 0, info: 0 },
    });
    expect(assumed).toEqual({ init: 'null', 'failed-cas': 'drop' });
  });

  it('names the total of a bank, unless it was given', async () => {
    const rows: readonly Row[] = [
      ['transfer', { from: 'a', to: 'b', amount: 1 }],
      read({ a: 3, b: 4 }),
      read({ a: 3, b: 4 }),
    ];
    expect((await checkRows(rows)).assumed).toEqual({ total: '7', 'negative-balances': 'forbid' });
    expect((await checkRows(rows, { total: 7 })).assumed).not.toHaveProperty('total');
    expect((await checkRows([...rows, read({})], { total: 7 })).verdict.valid).toBe('invalid');
  });

  it.each<[string, readonly Row[], string]>([
    [
      'only a cas succeeded',
      [
        ['cas', [null, 4]],
        ['read', null, null, 'info'],
      ],
      'unknown',
    ],
    [
      'a cas counts if there are no reads',
      [
        ['write', 3],
        ['cas', [3, 4]],
      ],
      'valid',
    ],
    ['or no attempt to read', [['write', 4]], 'valid'],
    ['the only read came first', [read(null), ['write', 4]], 'unknown'],
    [
      'the later read timed out',
      [read(null), ['write', 4], ['read', null, null, 'info']],
      'unknown',
    ],
    ['a read saw a deletion', [put(4), remove, get(null)], 'valid'],
  ])('needs a read that saw a write: %s', async (_, rows, valid) => {
    expect((await checkRows(rows)).verdict.valid).toBe(valid);
  });
});

describe('results that match no write', () => {
  const stamped: readonly Row[] = [['write', [null, 'red']], read([31, 'red'])];

  it.each<[string, readonly Row[], CheckOptions]>([
    ['a structure', stamped, { model: 'register' }],
    ['scaled numbers', [put(1), get(100), put(2), get(200)], { model: 'kv' }],
    ['elements', [['append', 1], ['append', 2], read(['e1', 'e2'])], { model: 'append-list' }],
  ])('are a violation only if the model was not guessed: %s', async (_, rows, options) => {
    expect((await checkRows(rows)).verdict.summary).toMatch(/^no read returned a written value/);
    expect((await checkRows(rows, options)).verdict.valid).toBe('invalid');
  });

  it('are a violation only if the fields were not guessed', async () => {
    const events = [put(1), get(100), put(2), get(200)].map(([op, input, res = null], at) => {
      return { client: at % 2, op, input, res, start: at, end: at + 0.5 };
    });
    const guessed = await checkOne({ events, model: 'kv' });
    expect(guessed.verdict.summary).toMatch(/use --write-mapping or --map output=res/);
    const stated = await checkOne({ events, model: 'kv', map: ['output=res'] });
    expect(stated.verdict.valid).toBe('invalid');
  });

  it('do not hide a lost write', async () => {
    expect((await checkRows([...stamped, read(null)])).verdict.valid).toBe('invalid');
  });
});

describe.each(['session', 'thread_id', 'endpoint', 'run'])('an unused field named %s', (name) => {
  const check = async (values: string, options?: CheckOptions) => {
    const rows = [put('x1'), put('x2'), get('x1'), get('x2')];
    const events = rows.map(([op, input, output = null], at) => {
      return {
        process: at % 2,
        op,
        [name]: `s${values[at]}`,
        input,
        output,
        start: at,
        end: at + 0.5,
      };
    });
    return (await checkOne({ ...options, events })).verdict;
  };

  it('is proposed as the key if that removes the violation', async () => {
    expect((await check('1212')).summary).toContain(`--map key=${name} or --ignore-field ${name}`);
    expect((await check('1212', { map: [`key=${name}`] })).valid).toBe('valid');
    expect((await check('1212', { ignoreField: [name] })).valid).toBe('invalid');
  });

  it.each(['1112', '1234', '1111'])('leaves the violation if its values are %s', async (values) => {
    expect((await check(values)).valid).toBe('invalid');
  });
});
