import { describe, expect, it } from 'vitest';
import type { HistoryEvent, OpEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import type { Json } from '../../../core/json.ts';
import { createBundledModel } from '../../models/index.ts';
import type { LinearizabilityEvidence } from '../evidence.ts';
import { linearizable } from '../linearizable.ts';

/**
 * Builds a sequential history. A step is `NODE OP VALUE [fail|info]`, `cut n1 n2,n3`, `kill` or `heal`.
 * `n1>n2` is a request to n1 that n2 answered, `x:` before a step sets its key, and `final` is a final read.
 */
function parseHistory(script: string): HistoryEvent[] {
  const events = script.split(';').flatMap((step, process): object[] => {
    const [, key = 'k', text = ''] = /^\s*(?:(\w+): )?(.*)$/u.exec(step) ?? [];
    const [first = '', op = '', json = '', phase = 'ok'] = text.split(' ');
    if (['cut', 'kill', 'heal'].includes(first)) return createFaultEvents(first, op, json);
    const [node, answeredBy] = first.split('>');
    const value = JSON.parse(json) as Json;
    const call = {
      process,
      key,
      node,
      ...(op === 'final' ? { op: 'read', stage: 'recovery' } : { op }),
    };
    const isRead = ['read', 'get', 'final'].includes(op);
    return [
      { ...call, phase: 'invoke', value: isRead ? null : value },
      { ...call, phase, value, raw: { request: text, ...(answeredBy && { answeredBy }) } },
    ];
  });
  return events.map((event, index) => ({ ...event, index, timeNs: index }) as HistoryEvent);
}

function createFaultEvents(action: string, node: string, others: string): object[] {
  const cut = (action === 'cut' ? others.split(',') : []).flatMap((other) => [
    { from: node, to: other },
    { from: other, to: node },
  ]);
  const fault = {
    process: 'nemesis',
    fault: action,
    faultId: 0,
    value: { data: { cut }, targets: [node] },
  };
  const phases = action === 'heal' ? ['heal', 'end'] : ['begin', 'active'];
  return phases.map((phase) => ({ ...fault, phase }));
}

async function check(model: string, script: string, edit = (events: HistoryEvent[]) => events) {
  const verdict = await linearizable(createBundledModel(model)).check(
    historyOf(edit(parseHistory(script))),
  );
  const { failures } = verdict.details as unknown as LinearizabilityEvidence;
  return { summary: verdict.summary, failures };
}

const twoWrites = 'n1 write 1; n1 write 2';

describe('the name of an anomaly', () => {
  const comesBack = `${twoWrites}; n1 read 2; n1 read 1; n1 final 1`;

  it('is not "lost write" if an overlapping write may have come last, or taken effect twice', async () => {
    const { failures } = await check('register', comesBack, (events) =>
      events
        .toSpliced(1, 2, events[2]!, events[1]!)
        .map((event, index) => ({ ...event, index, timeNs: index })),
    );
    expect(failures).toHaveLength(1);
    expect(failures[0]?.anomaly).toBe('not linearizable');
    expect(failures[0]?.summary).toContain('k: stale read, lost write or duplicate');
    expect(failures[0]?.proof).toContain('write 1 on n1 was still open when write 2 on n1 began');
    expect((await check('register', comesBack)).summary).toContain('k: lost write');
  });

  /** Delays the response to the first step, so that it overlaps this many further steps. */
  const overlapFirst = (steps: number) => (events: HistoryEvent[]) =>
    events
      .toSpliced(1, 1)
      .toSpliced(1 + 2 * steps, 0, events[1]!)
      .map((event, index) => ({ ...event, index, timeNs: index }));

  it.each([
    ['not linearizable', 'it overlaps every update', 2, 'n1 write 2; n1 cas [2,3]; n1 read 3'],
    ['lost write', 'a later cas builds on another write', 1, 'n1 write 2; n1 cas [2,3]'],
    ['lost write', 'a cas has replaced its value', 1, 'n1 cas [1,2]; n1 read 2'],
    ['lost write', 'it was read before another began', 2, 'n1 read 1; n1 write 2; n1 read 2'],
  ])('is "%s" if a long write has the last value, and %s', async (anomaly, _, steps, rest) => {
    const script = `n1 write 1; ${rest}; n1 final 1`;
    const { failures } = await check('cas-register', script, overlapFirst(steps));
    expect(failures.map((each) => each.anomaly)).toEqual([anomaly]);
  });

  it.each([
    ['duplicate', 'n1'],
    ['not linearizable', 'n2'],
  ])('is "%s" if n1 returns 2 and then 1, after %s has returned 1', async (anomaly, node) => {
    const script = `n1 write 2; n1 write 1 info; ${node} read 1; n1 read 2; n1 read 1`;
    const { failures } = await check('register', script, overlapFirst(2));
    expect(failures.map((each) => each.anomaly)).toEqual([anomaly]);
  });

  it('blames the later write if the first one was returned again and then overwritten', async () => {
    const script = `${twoWrites}; n1 read 1; n1 read 2; n1 write 3; n1 read 3; n1 final null`;
    expect((await check('register', script)).summary).toMatch(/lost write: .* but write 3 on n1/);
  });

  it('names the read that returned a lost write after its first miss', async () => {
    const { failures } = await check('register', `${twoWrites}; n1 read 1; n1 read 2; n1 final 1`);
    expect(JSON.stringify(failures)).toMatch(/seen again at .*, but was missing at /);
    expect(failures[0]?.related?.map(({ note }) => note)).toContain('last sees the write');
  });

  it('is "duplicate" if the value of a write with a late response comes back', async () => {
    const { failures } = await check('register', comesBack, (events) =>
      events.with(1, { ...(events[1] as OpEvent), timedOutNs: 1 }),
    );
    expect(failures).toMatchObject([{ anomaly: 'duplicate' }]);
  });

  it('is "duplicate" if the value of an unusually slow write comes back', async () => {
    const { failures } = await check('register', comesBack, (events) =>
      events.map((event, index) => ({ ...event, timeNs: index === 0 ? 0 : 300e6 + index * 1e6 })),
    );
    expect(failures).toMatchObject([{ anomaly: 'duplicate' }]);
  });

  it.each([
    ['stale read', 'the write is returned later', `${twoWrites}; n2 read 1; n1 read 2`],
    ['stale read', 'a cas builds on the write', `${twoWrites}; n2 read 1; n1 cas [2,3]`],
    ['lost write', 'every node misses it in the end', `${twoWrites}; n2 read 1; n1 read 1`],
    [
      'lost write',
      'it is returned for a while, and then by no node',
      `${twoWrites}; n2 read 1; n1 read 2; n1 read 1; n2 read 1`,
    ],
    [
      'lost write',
      'only the leader serves the last reads',
      `${twoWrites}; n2 read 1; n1 read null fail`,
    ],
    ['lost write', 'a cas replaces the older value', `${twoWrites}; n2 cas [1,3]`],
    ['not linearizable', 'a node was not read', `${twoWrites}; n2 read 1; n3 read 1`],
    ['not linearizable', 'only one read misses it', `${twoWrites}; n1 read 1`],
    [
      'not linearizable',
      'it is overwritten before anything shows its fate',
      `${twoWrites}; n2 read 1; n1 write 3; n1 read 3; n2 read 3`,
    ],
    [
      'not linearizable',
      'the node that has it is still down',
      `${twoWrites}; kill; n2 read 1; n1 read null fail; n2 read 1`,
    ],
    [
      'not linearizable',
      'the older value is written again',
      `${twoWrites}; n2 read 1; n1 write 1; n1 read 1; n2 read 1`,
    ],
    [
      'not linearizable',
      'the vanished write was never acknowledged',
      'n1 write 1; n1 write 2 info; n1 read 2; n2 read 1; n1 read 1',
    ],
    [
      'not linearizable',
      'the final reads all fail',
      `${twoWrites}; n2 read 1; n1 read 1; n1 final null fail; n2 final null fail`,
    ],
    [
      'stale read',
      "another node's final read has the write",
      `${twoWrites}; n1 final 2; n2 final 1`,
    ],
    [
      'lost write',
      'a stale read precedes the loss of another write',
      `${twoWrites}; n2 read 1; n2 read 2; n1 write 3; n1 final 2; n2 final 2`,
    ],
    [
      'lost write',
      'the nodes end with different older values',
      `${twoWrites}; n2 read 1; n1 read 2; n1 final 1; n2 final null`,
    ],
    ['dirty read', 'only a failed write has the value', 'n1 write 1 fail; n2 read 1'],
    ['read from the future', 'the only write begins after the read', 'n2 read 1; n1 write 1'],
    [
      'not linearizable',
      'several writes begin after the read',
      'n2 read 1; n1 write 1; n1 write 1',
    ],
    [
      'split brain',
      'both sides of a partition replace the same value',
      'n1 write 1; cut n1 n2,n3; n1 cas [1,2]; n2 cas [1,3]; heal',
    ],
    [
      'split brain',
      'each side keeps its own write',
      'cut n1 n2,n3; n1 write 1; n2 write 2; n1 read 1; heal',
    ],
    [
      'not linearizable',
      'a third node connects the two',
      'n3 write 1; cut n1 n2; n1 cas [1,2]; n2 cas [1,3]; heal',
    ],
    [
      'not linearizable',
      'one node answered both writes after a redirect',
      'n1 write 1; cut n1 n2,n3; n1>n2 cas [1,2]; n2 cas [1,3]; heal',
    ],
    [
      'lost write',
      'the second write follows the partition',
      'n1 write 1; cut n1 n2,n3; n1 cas [1,2]; heal; n2 cas [1,3]',
    ],
  ])('on a register is "%s" if %s', async (anomaly, _, script) => {
    const { failures, summary } = await check('cas-register', script);
    expect(failures.map((each) => each.anomaly)).toEqual([anomaly]);
    expect(summary).toContain(anomaly);
  });

  it.each([
    ['append-list', 'stale read', 'n1 append 1; n2 read []; n1 read [1]'],
    ['append-list', 'lost write', 'n1 append 1; n1 append 2; n1 read [2]'],
    ['append-list', 'duplicate', 'n1 append 1; n1 read [1,1]'],
    ['append-list', 'dirty read', 'n1 append 1 fail; n1 read [1]'],
    ['append-list', 'split brain', 'cut n1 n2; n1 append 1; n2 append 2; n2 read [2]'],
    ['append-list', 'not linearizable', 'n1 append 1; n1 append 2; n1 read [2,1]'],
    ['kv', 'stale read', 'n1 put "a"; n1 put "b"; n2 get "a"; n1 get "b"'],
    ['kv', 'lost write', 'n1 put "a"; n1 append "b"; n2 get "a"; n1 get "a"'],
    [
      'kv',
      'not linearizable',
      'n1 put "a"; n1 put "b"; n2 get "a"; n1 put "c"; n1 get "c"; n2 get "c"',
    ],
    ['counter', 'stale read', 'n1 add 1; n2 read 0; n1 read 1'],
    ['counter', 'lost write', 'n1 add 1; n2 read 0; n1 read 0'],
    ['fifo-queue', 'duplicate', 'n1 enqueue 1; n1 dequeue 1; n2 dequeue 1'],
  ])('on a %s is "%s" for: %s', async (model, anomaly, script) => {
    const { failures } = await check(model, script);
    expect(failures.map((each) => each.anomaly)).toEqual([anomaly]);
  });
});

describe('a failure', () => {
  it('shows the operations that justify its name, with their raw exchanges', async () => {
    const { summary, failures } = await check('register', `${twoWrites}; n3>n2 read 1; n1 read 2`);
    expect(summary).toBe(
      'not linearizable: key k: stale read on n2: read → 1 began at event 4, but write 2 on n1 had ' +
        'been acknowledged at event 3',
    );
    const raw: OpEvent['raw'] = { request: 'n3>n2 read 1', answeredBy: 'n2' };
    expect(failures[0]).toMatchObject({
      operations: [{ label: 'write 1' }, { label: 'write 2' }, { node: 'n3', raw }],
      proof: 'read → 2 on n1 saw that write at event 7',
      contradictedBy: 1,
      related: [{ label: 'read → 2', raw: { request: 'n1 read 2' } }],
    });
  });

  it('is named in the headline if it lost a write, although many keys had stale reads before', async () => {
    const stale = Array.from(
      { length: 12 },
      (_, at) => `k${at}: n1 write 1; k${at}: n2 read null; k${at}: n2 final 1`,
    );
    const script = `${stale.join('; ')}; z: n1 write 1; z: n1 final null; z: n2 final null`;
    expect((await check('register', script)).summary).toMatch(
      /^not linearizable: key k0: stale read .*; later, key z: lost write$/u,
    );
  });

  it('shows a lost write at the first read that misses it for good', async () => {
    const stale = 'n1 write 1; n2 read null; n2 read 1';
    const script = `${stale}; n1 write 2; n2 read 1; kill; heal; n2 final 1; n1 final 1`;
    const { summary } = await check('register', script);
    expect(summary).toContain('lost write: read → 1 on n2 began at event 8,');
  });

  it('is the headline if it is the earliest, whatever its anomaly', async () => {
    const stale = 'a: n1 write 1; a: n2 read null; a: n1 read 1';
    const lose = (key: string): string => `${key}: n2 read null; ${key}: n1 read null`;
    const script = `${stale}; b: n1 write 1; c: n1 write 1; ${lose('c')}; ${lose('b')}`;
    const { summary, failures } = await check('register', script);
    expect(failures.map(({ key }) => key)).toEqual(['a', 'c', 'b']);
    expect(summary).toMatch(/^not linearizable: key a: stale read .*; later, key c: lost write$/u);
  });
});

it.each([
  ['n1 put 1; n1 put 2; n2 get 1; n2 get 2', /stale read on n2: get → 1 began/u],
  ['n1 put "a"; n1 delete null; n2 get "a"', /get → "a".* began .*, but delete on n1/u],
  ['n1 put 1; n1 put 2 fail; n2 get 2', /dirty read on n2/u],
  ['n1 put 1; n2 get 3', /no write of 3 had begun/u],
])('explains a key without appends as a register: %s', async (script, expected) => {
  expect((await check('kv', script)).summary).toMatch(expected);
});

describe('a history that admits several culprits', () => {
  const repeated = 'n1 write 1 info; n1 read 1; n1 write 2; n1 read 1';

  it.each([
    ['duplicate', 'n1 read 2; n1 read 1'],
    ['not linearizable', 'n1 read 2; n2 read 1'],
    ['not linearizable', 'n3>n1 read 2; n3>n2 read 1'],
    ['duplicate', 'n2>n1 read 2; n3>n1 read 1'],
    ['stale read', 'n2 read 1; n2 read 2'],
  ])('is "%s" if an overwritten indeterminate write is followed by %s', async (anomaly, reads) => {
    const { failures } = await check(
      'register',
      `n1 write 1 info; n1 read 1; n1 write 2; ${reads}`,
    );
    expect(failures.map((each) => each.anomaly)).toEqual([anomaly]);
  });

  it('names a repeated write if an indeterminate value comes back, also after a fault', async () => {
    expect((await check('register', repeated)).summary).toContain('write applied twice');
    const withFault = repeated.replace('write 2;', 'write 2; kill; heal;');
    expect((await check('register', withFault)).summary).toContain('write applied twice');
  });
});

it.each([
  [1e6, 'stale read or lost write'],
  [6e9, 'key k: lost write'],
])('without final reads, misses %d ns after a write are named "%s"', async (gapNs, name) => {
  const events = parseHistory(`${twoWrites}; n2 read 1; n1 read 1`);
  const history = historyOf(events.map((event) => ({ ...event, timeNs: event.index * gapNs })));
  expect((await linearizable(createBundledModel('register')).check(history)).summary).toContain(
    name,
  );
});
