import { describe, expect, it } from 'vitest';
import { rngOf } from '../../../core/math/rng.ts';
import type { Row, Table } from '../snapshot/dialect.ts';
import type { RowChange } from '../snapshot/sql.ts';
import { type Outcome, Specification } from './specification.ts';

const defineTable = (name: string, foreignKeys: Table['foreignKeys'] = []): Table => ({
  name,
  path: name,
  columns: [],
  primaryKey: ['id'],
  foreignKeys,
});
const users = defineTable('users');
const orders = defineTable('orders');
const update = (before: Row, after: Row): RowChange => ({
  table: users,
  before: { id: '1', ...before },
  after: { id: '1', ...after },
});
const insert = (table: Table, after: Row): RowChange => ({ table, after });

/** Each letter is a request, and a capital one was refused. */
function outcomeOf(letters: string, ...changes: RowChange[]): Outcome {
  const responses = letters.split('').map((letter) => {
    const isRefused = letter < 'a';
    return {
      request: letter.toLowerCase(),
      isRefused,
      status: isRefused ? '409' : '200',
      body: null,
    };
  });
  return { responses, changes, atMs: Date.now() };
}

describe('with requests that add 1 and 10,', () => {
  const add = (letters: string, sum: number) =>
    outcomeOf(letters, update({ sum: '0' }, { sum: `${sum}` }));
  const specification = new Specification(
    [add('a', 1), add('b', 10), add('aa', 2), add('ab', 11), add('ba', 11)],
    [],
  );

  it.each([
    ['ab', 11, undefined],
    ['ab', 1, 'race'],
    ['aB', 1, 'response'],
    ['aB', 10, 'race'],
    ['aB', 11, 'race'],
    ['aB', 0, 'race'],
    ['AB', 0, 'response'],
    ['aa', 1, 'race'],
    ['Aa', 1, 'response'],
  ])('a race of %s with the sum %i deviates by %s', (letters, sum, kind) => {
    expect(specification.judgeRace(add(letters, sum))?.kind).toBe(kind);
  });

  it.each([
    [undefined, add('a', 1), undefined],
    ['success', add('a', 0), undefined],
    [undefined, add('A', 7), add('a', 1)],
    [undefined, add('A', 0), add('A', 0)],
    ['retry', add('A', 0), add('a', 0)],
    ['retry', add('A', 7), add('a', 2)],
    ['repeated', add('A', 1), add('a', 2)],
  ])('a fault deviates by %s (%#)', (kind, outcome, retried) => {
    expect(specification.judgeFault(outcome, retried)?.kind).toBe(kind);
  });
});

it.each([
  ['/thanks', '9', 'a violation'],
  ['/again', '9', 'a doubt'],
  ['/again', '10', 'a violation'],
])(
  'a race of two orders in which one redirects to %s and that leaves %s units is %s',
  (location, units, verdict) => {
    const order = (left: string, ...locations: string[]): Outcome => ({
      responses: locations.map((each) => ({
        request: 'order',
        isRefused: false,
        status: '303',
        location: each,
        body: null,
      })),
      changes: left === '10' ? [] : [update({ units: '10' }, { units: left })],
      atMs: Date.now(),
    });
    const specification = new Specification(
      [order('9', '/thanks'), order('8', '/thanks', '/thanks')],
      [],
    );
    const { kind, doubt } = specification.judgeRace(order(units, '/thanks', location)) ?? {};
    expect([kind, doubt === undefined ? 'a violation' : 'a doubt']).toEqual(['race', verdict]);
  },
);

const now = () => new Date().toISOString();
const inDays = (days: number, plusMs = 0) =>
  new Date(Date.now() + days * 86_400_000 + plusMs).toISOString();

it.each<[string, string | null, string[], string | null, boolean]>([
  ['a random value', 'old', ['x1', 'x2'], 'x3', true],
  ['a random value that was overwritten with the old one', 'old', ['x1', 'x2'], 'old', false],
  ['a random value that is null', 'old', ['x1', 'x2'], null, false],
  ['a random part of JSON', null, ['{"n":2,"r":1}', '{"n":2,"r":2}'], '{"r":3,"n":2}', true],
  ['a count beside it', null, ['{"n":2,"r":1}', '{"n":2,"r":2}'], '{"n":1,"r":3}', false],
  ['random keys of JSON', '{}', ['{"p":1}', '{"q":1}'], '{"r":1}', true],
  ['a lost entry with a random key', '{}', ['{"p":1,"q":1}', '{"r":1,"s":1}'], '{"t":1}', false],
  [
    'a count below a random key',
    '{}',
    ['{"p":{"n":2,"r":1}}', '{"q":{"n":2,"r":2}}'],
    '{"s":{"n":1,"r":3}}',
    false,
  ],
  ['a random number of entries', '{}', ['{"p":1}', '{"q":1,"r":1}'], '{"s":1,"t":1,"u":1}', true],
  ['random items of a text', '', ['n:2;p;q', 'n:2;r;s'], 'n:2;t;u', true],
  ['a lost item of a text', '', ['p,q', 'r,s'], 't', false],
  ['a count within a text', '', ['n:2;p', 'n:2;q'], 'n:1;r', false],
  ['an expiry', null, [inDays(60), inDays(60, 900)], inDays(60, 5000), true],
  ['an expiry that is too early', null, [inDays(60), inDays(60, 900)], inDays(30), false],
  ['a lost extension', inDays(-9), [inDays(60), inDays(60, 900)], inDays(30), false],
  ['a random expiry', null, [inDays(60), inDays(61)], inDays(62), true],
  ['a lost element of a list', '[]', ['[1,2]'], '[1]', false],
  ['a time that moved', '2020-01-01 10:00:00', ['2020-01-01 10:00:00'], now(), true],
  ['a time that was not set', null, [now()], null, false],
  ['a Unix time that was not set', '0', [`${Date.now()}`], '0', false],
  ['a date that the request chose', null, ['2020-01-01 10:00:00'], '2020-01-02 10:00:00', false],
  [
    'a time of today that the request chose',
    null,
    [new Date(Date.now() + 4e6).toISOString()],
    new Date(Date.now() + 76e5).toISOString(),
    false,
  ],
])('%s is judged correctly', (_, ...[before, serial, seen, isSerial]) => {
  const set = (value: string | null) => outcomeOf('aa', update({ value: before }, { value }));
  const specification = new Specification(serial.map(set), []);
  expect(specification.findDisagreement()).toBeUndefined();
  expect(specification.judgeRace(set(seen)) === undefined).toBe(isSerial);
});

it.each([
  [['id'], true],
  [['id', 'tag'], false],
])('with the key %j, a new row replaces an equal one: %s', (primaryKey, isReplaced) => {
  const table = { ...defineTable('tags'), primaryKey };
  const replace = (id: string) =>
    outcomeOf('aa', { table, before: { id: '1', tag: 'x' } }, insert(table, { id, tag: 'x' }));
  const specification = new Specification([replace('2'), replace('3')], []);
  expect(specification.judgeRace(outcomeOf('aa')) === undefined).toBe(isReplaced);
});

it('two winners are a finding although their rows are serial', () => {
  const book = (letters: string) => outcomeOf(letters, update({ seat: null }, { seat: '7' }));
  const specification = new Specification([book('a'), book('aA')], []);
  expect(specification.judgeRace(book('Aa'))).toBeUndefined();
  expect(specification.judgeRace(book('aa'))?.differences).toEqual([
    { name: 'both succeeded', details: [] },
  ]);
});

describe('a refusal that no serial run has', () => {
  const paid = insert(orders, { state: 'paid' });
  const meter = (sum: number) => update({ sum: '0' }, { sum: `${sum}` });
  const runs = [outcomeOf('a', paid, meter(1)), outcomeOf('aa', paid, paid, meter(2))];

  it.each([
    ['an inserted row', true, [paid, meter(1), insert(orders, { state: 'declined' })]],
    ['an updated row', true, [paid, meter(2)]],
    ['a lost row of the winner', false, [meter(2)]],
  ])('makes %s doubtful: %s', (_, isDoubtful, changes) => {
    const { kind, doubt } =
      new Specification(runs, []).judgeRace(outcomeOf('aA', ...changes)) ?? {};
    expect([kind, doubt !== undefined]).toEqual(['race', isDoubtful]);
  });
});

it.each([
  [undefined, true],
  ['{"p":"new"}', true],
  ['{"p":"new","q":"new","r":"new"}', true],
  ['{"p":"old"}', false],
])('a cache with the hash %s agrees with serial runs: %s', (value, isSerial) => {
  const load = (fields?: string) =>
    fields ? [insert(defineTable('cache:c'), { key: 'c', type: 'hash', value: fields })] : [];
  const runs = [outcomeOf('ab'), outcomeOf('ba', ...load('{"p":"new","q":"new"}'))];
  const specification = new Specification(runs, [], new Set(['cache:c']));
  expect(specification.judgeRace(outcomeOf('ab', ...load(value))) === undefined).toBe(isSerial);
});

it('runs of one order with different statuses disagree', () => {
  const specification = new Specification([outcomeOf('a'), outcomeOf('A')], []);
  expect(specification.findDisagreement()).toMatchObject({ statuses: ['200', '409'] });
});

it.each([
  ['a foreign key', '', [{ column: 'order', parent: 'orders', parentColumn: 'id' }]],
  ['long keys', 'abcdef-abcdef-ab-', []],
])(
  'with %s, rows are equal exactly if a renaming of the generated keys makes them so',
  (_, prefix, keys) => {
    const rng = rngOf(3);
    const items = defineTable('items', keys);
    const permutations = ['012', '021', '102', '120', '201', '210'];
    const create = (parents: number[], first: number) =>
      outcomeOf(
        'aa',
        ...[0, 1, 2].map((at) => insert(orders, { id: `${prefix}${first + at}` })),
        ...parents.map((parent, at) =>
          insert(items, {
            id: `${first + at}`,
            order: `${prefix}${first + parent}`,
            kind: `${at % 2}`,
          }),
        ),
      );
    const draw = () => [0, 1, 2, 3].map(() => rng.pick([0, 1, 2]));
    const rename = (parents: number[], names: string) =>
      parents
        .map((parent, at) => `${names[parent]}${at % 2}`)
        .sort()
        .join();
    const results = new Set<boolean>();
    for (let round = 0; round < 150; round++) {
      const serial = draw();
      const seen = draw();
      const expected = permutations.some((names) => rename(seen, names) === rename(serial, '012'));
      const specification = new Specification([create(serial, 10), create(serial, 20)], []);
      expect(specification.judgeRace(create(seen, 30)) === undefined).toBe(expected);
      results.add(expected);
    }
    expect(results.size).toBe(2);
  },
);

it('secrets are compared, but not shown', () => {
  const create = (secret: string) =>
    outcomeOf(
      'aa',
      update({ password_hash: '' }, { password_hash: secret }),
      insert(defineTable('sessions'), { id: secret }),
      insert(defineTable('settings'), { name: 'api_key', value: secret }),
      insert(orders, {
        data: JSON.stringify({ token: secret }),
        hook: `https://shop:${secret}@localhost/`,
      }),
    );
  const deviation = new Specification([create('hidden-one-hidden')], []).judgeRace(
    create('hidden-two-hidden'),
  );
  expect(deviation?.subjects).toEqual(['orders', 'sessions', 'settings', 'users.password_hash']);
  expect(JSON.stringify(deviation)).not.toContain('hidden');
});
