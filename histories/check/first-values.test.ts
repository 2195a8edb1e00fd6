import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { checkOne } from '../../commands/testing/check-text.ts';
import { check } from '../../commands/check/check.ts';

type Row = readonly [process: number, type: string, f: string, value: unknown];

const eventsOf = (rows: readonly Row[], more: object = {}): readonly object[] =>
  rows.map(([process, type, f, value]) => ({ process, type, f, value, ...more }));

const validityOf = async (rows: readonly Row[], more?: object): Promise<string> =>
  (await check({ events: eventsOf(rows, more), firstValues: 'unknown' })).valid;

const listNotes = async (events: readonly object[]): Promise<string> =>
  (await checkOne({ events })).notes.join();

it('infers the initial value from any operation that observed it', async () => {
  const replaced: readonly Row[] = [
    [0, 'invoke', 'cas', [41, 52]],
    [0, 'ok', 'cas', [41, 52]],
    [0, 'invoke', 'read', null],
    [0, 'ok', 'read', 52],
  ];
  const late: readonly Row[] = [
    [0, 'invoke', 'read', null],
    [1, 'invoke', 'write', 52],
    [1, 'ok', 'write', 52],
    [0, 'ok', 'read', 41],
  ];
  const lists: readonly Row[] = [
    [0, 'invoke', 'read', null],
    [0, 'ok', 'read', [41, 52]],
    [1, 'invoke', 'write', [63]],
    [1, 'ok', 'write', [63]],
  ];
  for (const rows of [replaced, late, lists]) expect(await validityOf(rows)).toBe('valid');
});

it.each([
  ['cas', [7, 41]],
  ['write', 41],
])('infers nothing from a %s that fails, even after the read', async (f, value) => {
  const rows: readonly Row[] = [
    [0, 'invoke', f, value],
    [1, 'invoke', 'read', null],
    [1, 'ok', 'read', 41],
    [0, 'fail', f, value],
    [0, 'invoke', 'write', 52],
    [0, 'ok', 'write', 52],
  ];
  expect(await validityOf(rows)).toBe('valid');
  expect(await listNotes(eventsOf(rows))).toMatch(/disappears with --init 41/);
});

it('does not suggest --init if another key started empty', async () => {
  const readThenWrite = (key: string, seen: number | null): readonly object[] =>
    eventsOf(
      [
        [0, 'invoke', 'read', null],
        [0, 'ok', 'read', seen],
        [0, 'invoke', 'write', 52],
        [0, 'ok', 'write', 52],
      ],
      { key },
    );
  const events = [...readThenWrite('a', 41), ...readThenWrite('b', null)];
  expect(await listNotes(events)).toMatch(/disappears with --first-values unknown/);
  expect((await check({ events, init: 41 })).valid).toBe('invalid');
  expect((await check({ events, firstValues: 'unknown' })).valid).toBe('valid');
});

it('ignores sets and counters, which are not registers', async () => {
  const counted: readonly Row[] = [
    [0, 'invoke', 'read', null],
    [0, 'ok', 'read', 41],
    [0, 'invoke', 'add', 1],
    [0, 'ok', 'add', 1],
  ];
  expect(await validityOf(counted)).toBe('invalid');
});

it('reports no violation if an append hides the initial value', async () => {
  const appended = (seen: string): readonly Row[] => [
    [0, 'invoke', 'append', 'x'],
    [0, 'ok', 'append', 'x'],
    [0, 'invoke', 'get', null],
    [0, 'ok', 'get', seen],
    [0, 'invoke', 'get', null],
    [0, 'ok', 'get', seen],
  ];
  expect(await validityOf(appended('x'), { key: 'a' })).toBe('valid');
  expect(await validityOf(appended('old x'), { key: 'a' })).toBe('unknown');
});

it('infers the initial values of registers in transactions', async () => {
  const rows: readonly Row[] = [
    [0, 'invoke', 'txn', [['w', 'x', 41]]],
    [
      1,
      'invoke',
      'txn',
      [
        ['r', 'x', null],
        ['r', 'y', null],
      ],
    ],
    [
      1,
      'ok',
      'txn',
      [
        ['r', 'x', 30],
        ['r', 'y', 30],
      ],
    ],
    [0, 'ok', 'txn', [['w', 'x', 41]]],
  ];
  const summarize = async (firstValues?: string) => {
    const { files } = await check({ events: eventsOf(rows), model: 'multi-register', firstValues });
    return files.map(
      (file) => 'verdict' in file && [file.verdict.summary, ...file.notes].join(),
    )[0];
  };
  expect(await summarize()).toMatch(/disappears with --first-values unknown/);
  expect(await summarize('unknown')).toMatch(/^all /);
  expect(await summarize('{"x": 30, "y": 30}')).toMatch(/^all /);
  expect(await summarize('{"x": 30, "y": 31}')).toMatch(/^not linearizable/);
});

const first = 100;
/** Three clients use one register. Each step starts or completes an operation. */
const turns = fc.array(
  fc.record({
    process: fc.nat(2),
    f: fc.constantFrom('read', 'write', 'cas'),
    seen: fc.nat(12),
    end: fc.constantFrom('ok', 'ok', 'ok', 'info'),
  }),
  { maxLength: 12 },
);

it('agrees with trying the only unwritten value as the initial one', async () => {
  const reached = { valid: 0, invalid: 0 };
  await fc.assert(
    fc.property(turns, async (all) => {
      const rows = historyOf(all);
      const events = eventsOf(rows);
      const ofEach: string[] = [];
      for (const init of [null, first]) {
        ofEach.push((await check({ events, model: 'cas-register', init })).valid);
      }
      const { valid } = await check({ events, model: 'cas-register', firstValues: 'unknown' });
      const isExplained = ofEach.some((each) => each !== 'invalid');
      expect(valid !== 'invalid').toBe(isExplained);
      reached[isExplained ? 'valid' : 'invalid']++;
    }),
    { numRuns: 60, seed: 1 },
  );
  expect(Math.min(reached.valid, reached.invalid)).toBeGreaterThan(2);
});

/** Each value is written once. Reads and cas observe any earlier value, or the initial one. */
function historyOf(all: readonly { process: number; f: string; seen: number; end: string }[]) {
  const rows: Row[] = [];
  const open = new Map<number, Row>();
  const written = [first];
  let client = 3;
  const names = [0, 1, 2];
  for (const { process, f, seen, end } of all) {
    const name = names[process] ?? 0;
    const known = written[seen % written.length];
    const asked = open.get(name);
    if (asked === undefined) {
      const next = first + written.length;
      const value = f === 'read' ? null : f === 'write' ? next : [known, next];
      if (f !== 'read') written.push(next);
      const row: Row = [name, 'invoke', f, value];
      open.set(name, row);
      rows.push(row);
      continue;
    }
    open.delete(name);
    const [, , op, value] = asked;
    rows.push([name, end, op, op === 'read' && end === 'ok' ? known : value]);
    if (end === 'info') names[process] = client++;
  }
  return rows;
}
