import { describe, expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import type { Plan } from '../../core/run/run.ts';
import { createTraits } from '../../core/system/defaults.ts';
import type { Execution } from '../execution.ts';
import { type RecoveryPhase, finishPhase } from '../phases/outcomes.ts';
import { calmPlan, emptyExecution, everyPhasePassed, nemeses } from '../testing/finished-run.ts';
import { checkLiveness } from './liveness.ts';
import { listFaultWindows } from '../faults/fault-windows.ts';

const plan: Plan = { ...calmPlan, world: 'sim', mode: 'liveness', concurrency: 3, timeMs: 60_000 };
const mainEndNs = 60e9;

type Timed = readonly [seconds: number, event: object];

function operations(...seconds: number[]): Timed[] {
  return seconds.flatMap((at): Timed[] => {
    const common = { process: 0, op: 'read', value: null };
    return [
      [at, { ...common, phase: 'invoke' }],
      [at, { ...common, phase: 'ok' }],
    ];
  });
}

function fault(fromSeconds: number, toSeconds: number, kind = 'kill'): Timed[] {
  const common = { process: 'nemesis', fault: kind, faultId: 1, value: { summary: 'n1 killed' } };
  return [
    [fromSeconds, { ...common, phase: 'active' }],
    [toSeconds, { ...common, phase: 'end' }],
  ];
}

function evaluate(
  events: readonly Timed[],
  more: Partial<Execution> = {},
  changed: Partial<Plan> = {},
): ReturnType<typeof checkLiveness> {
  const history = [...events]
    .sort(([one], [other]) => one - other)
    .map(([at, event], index) => ({ ...event, index, timeNs: at * 1e9 }) as HistoryEvent);
  const execution = { ...emptyExecution, history: historyOf(history), mainEndNs, ...more };
  return checkLiveness({ ...plan, ...changed }, execution, {
    plan,
    nemeses,
    system: { traits: createTraits() },
    windows: listFaultWindows(execution.history),
  });
}

function failing(phase: RecoveryPhase): Partial<Execution> {
  return { phases: { ...everyPhasePassed, [phase]: finishPhase('nobody leads') } };
}

const every = (step: number, from: number, to: number): number[] =>
  Array.from({ length: Math.floor((to - from) / step) + 1 }, (_, at) => from + at * step);

const leading = (at: number, term: number): StatusSample => ({
  timeNs: at * 1e9,
  statuses: { n1: { id: 'n1', role: 'leader', term } },
});

describe('liveness', () => {
  it('is not checked in real time', () => {
    expect(evaluate([], failing('healing'), { world: 'local' })).toBeNull();
  });

  it('is violated by a cluster that does not recover, unless its disks were damaged', () => {
    const safety = { mode: 'safety' } as const;
    expect(evaluate([], failing('healing'), safety)).toMatchObject({ valid: 'invalid' });
    expect(evaluate(fault(1, 2, 'wipe'), failing('healing'), safety)).toMatchObject({
      valid: 'unknown',
    });
    expect(evaluate([], failing('catchUp'), safety)?.valid).toBe('invalid');
  });

  it.each([
    ['long after a death', every(2, 11, 49), 'invalid'],
    ['only until it is noticed', every(0.25, 10, 13), 'valid'],
    ['also before any fault', every(2, 1, 49), 'valid'],
  ])('checks operations that get no response %s', (_, seconds, valid) => {
    const unanswered = seconds.map((at): Timed => [at, { process: 1, op: 'write', phase: 'info' }]);
    const events = [...fault(10, 50), ...operations(...every(1, 0, 61)), ...unanswered];
    expect(evaluate(events)?.valid).toBe(valid);
  });

  it('is violated if no final operation succeeds', () => {
    const asked: Timed = [61, { process: 0, op: 'read', value: null, phase: 'invoke' }];
    const safety = { mode: 'safety' } as const;
    expect(evaluate([asked], {}, safety)?.summary).toBe(
      'none of 1 operations succeeded after all faults were healed',
    );
    expect(evaluate([asked, ...operations(62)], {}, safety)?.valid).toBe('valid');
  });

  it('holds if operations continue during a fault', () => {
    const verdict = evaluate([...fault(10, 30), ...operations(...every(1, 0, 59))]);
    expect(verdict).toMatchObject({ valid: 'valid' });
    expect(verdict?.summary).toContain('and during faults (periods: 1)');
  });

  it('is violated if no operation succeeds for longer than the bound', () => {
    const silent = every(1, 0, 59).filter((at) => at < 12 || at > 20);
    expect(evaluate([...fault(10, 30), ...operations(...silent)])?.summary).toBe(
      'from 11.0 s on, no operation succeeded for 10.0 s, although a majority was healthy (n1 killed)',
    );
    // Periods that are shorter than the bound are not checked.
    expect(evaluate([...fault(10, 12), ...fault(13, 15), ...operations(0)])?.valid).toBe('unknown');
  });

  it('is violated if the leader keeps changing while the faults stay the same', () => {
    const events = [...fault(10, 30), ...operations(...every(1, 0, 59))];
    const restless = every(2, 11, 29).map((at) => leading(at, at));
    expect(evaluate(events, { statusSamples: restless })?.summary).toContain(
      'the leader changed 9 times',
    );
    const calm = every(2, 11, 29).map((at) => leading(at, at < 14 ? 2 : 3));
    expect(evaluate(events, { statusSamples: calm })?.valid).toBe('valid');
  });
});

describe('an outage', () => {
  const mistake = 'the client threw TypeError at kv.ts:3: no';
  const failure = (at: number, error: string): Timed => [
    at,
    { process: 0, op: 'read', value: null, phase: 'fail', error },
  ];
  const judgeOutage = (events: readonly Timed[], isDeadlock = false) => {
    const seen = {
      kind: 'outage',
      form: 'after-healing',
      scope: 'cluster',
      wait: 'outlasted',
    } as const;
    const outages = [
      { seen: { ...seen, isDeadlock }, signature: 'down', summary: 'no read succeeded' },
    ];
    return evaluate(events, { outages }, { mode: 'safety', hasOpaqueNodes: true });
  };

  it("is not claimed while the client's own code fails", () => {
    expect(judgeOutage([failure(61, `not connected: ${mistake}`)])).toMatchObject({
      valid: 'unknown',
      summary: `operations kept failing because ${mistake}; correct the client`,
    });
  });

  it('is a violation if the client has got over its error, or a node has a deadlock', () => {
    expect(judgeOutage([failure(5, mistake), failure(61, 'timeout')])?.valid).toBe('invalid');
    expect(judgeOutage([failure(61, mistake)], true)?.valid).toBe('invalid');
  });
});

describe('a period without any success', () => {
  /** A fault from 10 s to 50 s. */
  const hit = (faultId: number, targets: readonly string[], lastPhase = 'end'): Timed[] => {
    const common = {
      process: 'nemesis',
      fault: 'pause',
      faultId,
      value: { summary: 'it', targets },
    };
    return [
      [10, { ...common, phase: 'active' }],
      [50, { ...common, phase: lastPhase }],
    ];
  };
  const scheduled = {
    kind: 'pause',
    variant: 'one',
    draw: 0,
    atMs: 0,
    durationMs: 1,
    isScheduled: true,
  } as const;
  const schedule = { nodes: 4, concurrency: 4, faults: [scheduled] };

  it.each<[string, string, Timed[], Partial<Plan>]>([
    ['each node has a client and a request each second', 'invalid', hit(1, ['n1']), { rate: 3 }],
    ['some node has no client', 'unknown', hit(1, ['n1']), { concurrency: 2 }],
    ['the rate is below that', 'unknown', hit(1, ['n1']), { rate: 2 }],
    ['a schedule has one fault without targets', 'invalid', hit(1, []), schedule],
    [
      'a schedule has two faults on one node',
      'invalid',
      [...hit(1, ['n1']), ...hit(2, ['n1'])],
      schedule,
    ],
    [
      'a schedule has faults on half of the nodes',
      'unknown',
      [...hit(1, ['n1']), ...hit(2, ['n2'])],
      schedule,
    ],
    [
      'a schedule adds a fault without targets',
      'unknown',
      [...hit(1, ['n1']), ...hit(2, [])],
      schedule,
    ],
    ['generated faults overlap like that', 'invalid', [...hit(1, ['n1']), ...hit(2, ['n2'])], {}],
  ])('in which %s is %s', (_, expected, faults, changed) => {
    expect(evaluate([...faults, ...operations(...every(1, 50, 60))], {}, changed)?.valid).toBe(
      expected,
    );
  });

  it.each(['end', 'failed'])('after the phase `%s` of the last fault owes nothing', (phase) => {
    const served = operations(...every(1, 10, 50));
    expect(evaluate([...hit(1, ['n1'], phase), ...served])?.summary).toContain('(periods: 1)');
  });

  it.each([
    [4, 'valid'],
    [4.25, 'invalid'],
  ])('of %d s, with a bound of 4 s, is %s', (step, expected) => {
    expect(evaluate([...hit(1, ['n1']), ...operations(...every(step, 10, 60))])?.valid).toBe(
      expected,
    );
  });

  it('is not judged beyond the main phase', () => {
    const served = operations(...every(1, 10, 21));
    expect(evaluate([...hit(1, ['n1']), ...served], { mainEndNs: 20e9 })?.valid).toBe('valid');
  });
});

it('an outage for which dtest did not wait is missing evidence, and no violation', () => {
  const seen = {
    kind: 'outage',
    form: 'after-healing',
    scope: 'cluster',
    wait: 'cut-short',
  } as const;
  const verdict = evaluate([], { outages: [{ seen, signature: 'down', summary: 'down' }] });
  expect(verdict?.findings).toMatchObject([{ kind: 'incomplete-check', status: 'doubt' }]);
});
