import { describe, expect, it } from 'vitest';
import type { Statement } from '../core/statement.ts';
import { type Switch, formatPin, parsePin } from './cases.ts';
import { Positions } from './positions.ts';
import { Interleavings } from './queues.ts';
import { Scheduler } from './scheduler.ts';

function createStatement(text: string, fields: Partial<Statement> = {}): Statement {
  return {
    id: 0,
    connection: 1,
    protocol: 'postgres',
    caller: 'web',
    callee: 'db',
    text,
    shape: text.replaceAll(/\d+/g, '?'),
    parameters: [],
    access: { verb: '', target: '', condition: '', reads: [], writes: [], locks: [] },
    transaction: 'idle',
    failures: { before: [], after: [] },
    canDuplicate: false,
    ...fields,
  };
}

/** Runs requests of the given numbers of statements, and returns who sent each statement. */
async function interleave(lengths: readonly number[], switches: readonly Switch[] | undefined) {
  const scheduler = new Scheduler({
    switches,
    stallMs: 60_000,
    checkLockWait: () => Promise.resolve(false),
    onStall: () => undefined,
  });
  const driven = scheduler.drive();
  let order = '';
  const requests = lengths.map((length, at) =>
    scheduler.runRequest(async () => {
      for (let step = 0; step < length; step++) {
        const statement = createStatement('SELECT');
        expect(await scheduler.admit(statement, `step ${step}`, false)).toBe(at + 1);
        order += String(at + 1);
        await scheduler.complete(statement);
      }
    }),
  );
  await Promise.all(requests);
  scheduler.release();
  await driven;
  expect(scheduler.hasMadeAllSwitches).toBe(true);
  return { order, alternatives: scheduler.alternatives };
}

/** The reference: all merges of the requests, each with its number of preemptions. */
function listMerges(left: readonly number[], last = -1): [order: string, preemptions: number][] {
  if (left.every((count) => count === 0)) return [['', 0]];
  return left.flatMap((count, at) => {
    const cost = at !== last && (left[last] ?? 0) > 0 ? 1 : 0;
    const rest = count === 0 ? [] : listMerges(left.with(at, count - 1), at);
    return rest.map(([order, more]): [string, number] => [`${at + 1}${order}`, cost + more]);
  });
}

describe('interleavings', () => {
  it.for([
    { lengths: [3, 2], bound: 0 },
    { lengths: [3, 3], bound: 2 },
    { lengths: [2, 2], bound: 9 },
    { lengths: [2, 1, 2], bound: 1 },
  ])(
    'of $lengths statements are all those with up to $bound preemptions',
    async ({ lengths, bound }) => {
      const queue = new Interleavings(bound);
      const found = new Set<string>();
      for (let next = queue.take(); next !== undefined; next = queue.take()) {
        const { order, alternatives } = await interleave(
          lengths,
          parsePin(formatPin(next))[0]?.switches,
        );
        found.add(order);
        queue.extend(alternatives);
      }
      const expected = new Map(
        listMerges(lengths).filter(([, preemptions]) => preemptions <= bound),
      );
      expect([...found].sort()).toEqual([...expected.keys()].sort());
      const costs = [...found].map((order) => expected.get(order) ?? NaN);
      if (lengths.length === 2) expect(costs).toEqual(costs.toSorted((one, other) => one - other));
    },
  );
});

describe('a position', () => {
  const create = () => new Positions({ first: 1000, current: 1002 }, (node) => node);

  it.for([0, 1, 7])('is the same after %i empty polls', (polls) => {
    const positions = create();
    const poll = (rows: number): readonly string[] => [
      positions.countAfter(createStatement('DELETE FROM jobs'), {
        hasChanged: false,
        isCommitPoint: false,
        summary: '',
        rows,
        transaction: 'open',
      }).name,
      positions.countAfter(createStatement('COMMIT'), {
        hasChanged: false,
        isCommitPoint: false,
        summary: '',
        transaction: 'idle',
      }).name,
    ];
    for (let count = 0; count < polls; count++) poll(0);
    expect(poll(1)).toEqual([
      'web>db DELETE FROM jobs with rows',
      'web>db COMMIT of DELETE FROM jobs',
    ]);
  });

  it('is not given to the late work of an earlier case', () => {
    const late = ['1001', '1002', '999'].map((id) =>
      create().isLate(createStatement('SELECT', { parameters: [id] })),
    );
    expect(late).toEqual([true, false, false]);
  });

  it('fits into single quotes and a pin, and still tells long statements apart', () => {
    const names = ['a', 'b'].map(
      (last) =>
        create().countBefore(
          createStatement(`UPDATE "t" SET n = n + 'x'; ${'x '.repeat(50)}${last}`),
        ).name,
    );
    expect(new Set(names).size).toBe(2);
    for (const name of names) {
      expect(name).not.toMatch(/['"\\]/);
      expect(parsePin(`kill before ${name}`)).toMatchObject([{ faults: [{ position: name }] }]);
    }
  });
});

it('a pin that dtest did not print is refused', () => {
  expect(() => parsePin('conflict after web>db COMMIT')).toThrow(
    'expected a pin as a failure prints it',
  );
});
