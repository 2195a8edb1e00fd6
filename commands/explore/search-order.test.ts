import { crc32 } from 'node:zlib';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import type { Statement } from '../../core/system/statement.ts';
import { Agenda } from './agenda.ts';
import { type Switch, formatPin, parsePin } from './cases.ts';
import { Positions } from './positions.ts';
import { Interleavings } from './queues.ts';
import type { CaseRun } from './run-case.ts';
import { Scheduler } from './scheduler.ts';
import type { Site } from './trace.ts';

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

/** Runs requests that have a letter for each statement, and returns who sent each statement. */
async function interleave(
  programs: readonly string[],
  switches: readonly Switch[] = [],
  usualCounts = new Map<string, number>(),
) {
  const scheduler = new Scheduler({
    switches,
    stallMs: 60_000,
    firstStallMs: 60_000,
    usualCounts,
    checkLockWait: () => Promise.resolve(false),
    onStall: () => undefined,
  });
  const driven = scheduler.drive();
  let order = '';
  // The letters a and x are two rows of one table. A write stores all that its request has read.
  const data: Record<string, string> = { a: '', b: '', x: '' };
  const sites: Partial<Site>[] = [];
  const requests = programs.map((program, at) =>
    scheduler.runRequest(async () => {
      let seen = '';
      for (const letter of program) {
        const row = letter.toLowerCase();
        const reads = [row.replace('x', 'a')];
        const writes = row === letter ? [] : reads;
        const access = { verb: '', target: '', condition: '', reads, writes, locks: [] };
        const statement = createStatement(letter, { access });
        const request = await scheduler.admit(statement, letter, false);
        expect(request?.number).toBe(at + 1);
        sites.push({ request, statement, label: letter, moment: 'before' });
        if (row === letter) seen += `${row}=${data[row]}`;
        else data[row] = `${data[row]}(${program} ${seen})`;
        const reply = { checksum: crc32(data[row] ?? ''), transaction: 'idle' } as Site['reply'];
        sites.push({ request, statement, label: letter, moment: 'after', reply });
        order += String(at + 1);
        await scheduler.complete(statement);
      }
    }),
  );
  await Promise.all(requests);
  scheduler.release();
  await driven;
  expect(scheduler.interleaving.hasMadeAllSwitches).toBe(true);
  return {
    order,
    data: JSON.stringify(data),
    sites,
    switches: scheduler.interleaving.madeSwitches,
    alternatives: scheduler.interleaving.alternatives,
  };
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
      const queue = new Interleavings(bound, () => true);
      queue.add([]);
      const found = new Set<string>();
      for (let next = queue.take(); next !== undefined; next = queue.take()) {
        const { order, alternatives } = await interleave(
          lengths.map((length) => 'a'.repeat(length)),
          parsePin(formatPin(next))[0]?.switches,
        );
        found.add(order);
        for (const each of alternatives) queue.add([...next.switches, each]);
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

it('a request gives way only if it repeats a statement more often than usual', async () => {
  const programs = ['aaaaaa', 'b'];
  expect((await interleave(programs, [], new Map([['a', 6]]))).order).toBe('1111112');
  expect((await interleave(programs, [], new Map([['a', 1]]))).order).toBe('1111121');
});

describe('the essential interleavings', () => {
  /** Each letter of a request is a statement: `a` reads the table a, and `A` writes it. */
  async function listEssentialOrders(requests: readonly string[]): Promise<readonly string[]> {
    const agenda = new Agenda({ faults: [], pairs: false, preemptions: 1 });
    agenda.plan([], [], 2);
    const orders: string[] = [];
    for (let [plan] = agenda.listEssential(); plan; [plan] = agenda.listEssential()) {
      const { order, ...run } = await interleave(requests, plan.switches);
      orders.push(order);
      agenda.record(plan, { ...run, id: 1, concurrency: 2, isReached: true } as unknown as CaseRun);
    }
    return orders;
  }

  /** Two orders are equivalent if they agree on every pair of conflicting statements. */
  function classify([first = '', second = '']: readonly string[], order: string): string {
    const [ones = [], twos = []] = [/1/g, /2/g].map((each) => [...order.matchAll(each)]);
    const isConflict = (pair: string) => /(.)\1/i.test(pair) && /[A-Z]/.test(pair);
    return ones
      .map((one, at) =>
        twos.map((two, to) => isConflict(`${first[at]}${second[to]}`) && one.index < two.index),
      )
      .join();
  }

  it('have an equivalent of every order with one preemption', async () => {
    const request = fc.stringMatching(/^[abcAB]{1,4}$/);
    const pairs = fc.uniqueArray(request, { minLength: 2, maxLength: 2 });
    await fc.assert(
      fc.property(pairs, async (requests) => {
        const all = listMerges(requests.map(({ length }) => length)).filter(
          ([, cost]) => cost <= 1,
        );
        const essential = await listEssentialOrders(requests);
        expect(new Set(essential.map((order) => classify(requests, order)))).toEqual(
          new Set(all.map(([order]) => classify(requests, order))),
        );
      }),
    );
  });

  async function listResults(requests: readonly string[], pair?: 'same' | 'different') {
    const agenda = new Agenda({ faults: [], pairs: false, preemptions: 1, pair });
    agenda.plan([], [], 2);
    const results: string[] = [];
    for (let [plan] = agenda.listEssential(); plan; [plan] = agenda.listEssential()) {
      const run = await interleave(requests, plan.switches);
      results.push(run.data);
      agenda.record(plan, { ...run, id: 1, concurrency: 2, isReached: true } as unknown as CaseRun);
    }
    return results;
  }

  it('of a pair leave all the data that those of every conflict leave', async () => {
    const request = fc.stringMatching(/^[abxABX]{1,5}$/);
    await fc.assert(
      fc.property(request, request, fc.boolean(), async (one, other, isSame) => {
        const requests = [one, isSame ? one : other];
        const reduced = await listResults(requests, isSame ? 'same' : 'different');
        expect(new Set(reduced)).toEqual(new Set(await listResults(requests)));
      }),
    );
  });

  it('of a pair leave out reads of other rows, and reads after the last write', async () => {
    const request = ['xx', 'a', 'xx', 'A', 'aa'].join('');
    expect(await listResults([request, request], 'same')).toHaveLength(3);
  });

  it.each([
    ['a read that is no longer sent', 'aB', 1, false],
    ['an ignored read that is no longer sent', 'aB', 0, true],
    ['a write whose text has changed', 'abC', 1, false],
  ])('after %s (%s), count %i as unreached', async (_, later, expected, isIgnored) => {
    const agenda = new Agenda({
      faults: [],
      pairs: false,
      preemptions: 1,
      isIgnored: () => isIgnored,
    });
    agenda.plan([], [], 2);
    const missed = later === 'aB' ? 'sends b' : 'sends B';
    for (let [plan] = agenda.listEssential(); plan; [plan] = agenda.listEssential()) {
      const isReached = !formatPin(plan).endsWith(missed);
      const run = await (isReached
        ? interleave(['abB', 'abB'], plan.switches)
        : interleave([later, later]));
      agenda.record(plan, { ...run, id: 1, concurrency: 2, isReached } as unknown as CaseRun);
    }
    expect(agenda.listUnreached()).toHaveLength(expected);
  });

  it('leave out mirror images, and statements that commute', async () => {
    expect(await listEssentialOrders(['baA', 'baA'])).toEqual([
      '111222',
      '222111',
      '112221',
      '122211',
    ]);
  });
});

describe('a position', () => {
  const create = () => new Positions(1002, (node) => node);

  it('has numbered aliases', () => {
    const statement = createStatement('DELETE FROM jobs j', {
      canonicalShape: 'DELETE FROM jobs _1',
    });
    expect(create().getLabel(statement)).toBe('web>db DELETE FROM jobs _1');
  });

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
      positions.countAfter(createStatement('COMMIT', { transaction: 'open' }), {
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

  it('is not moved by the late work of an earlier case', () => {
    const positions = create();
    const names = ['1001', '1002'].map(
      (id) => positions.countBefore(createStatement('SELECT', { parameters: [id] })).name,
    );
    expect(names).toEqual(['web>db SELECT', 'web>db SELECT for id']);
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
