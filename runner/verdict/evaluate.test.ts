import { describe, expect, it } from 'vitest';
import type { Checker } from '../../core/verdict/checker.ts';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import { type PhaseOutcomes, unfinished } from '../phases/outcomes.ts';
import { calmPlan, emptyExecution, everyPhasePassed, nemeses } from '../testing/finished-run.ts';
import { evaluateRun } from './evaluate.ts';

const content: Checker = {
  name: 'content',
  summary: 'finds no fault with anything',
  check: () => ({ checker: 'content', valid: 'valid', summary: 'all is well' }),
};

function evaluate(
  events: readonly HistoryEvent[],
  more: Partial<Plan> = {},
  { log, phases = everyPhasePassed }: { log?: string; phases?: PhaseOutcomes } = {},
): Promise<Results> {
  const execution = { ...emptyExecution, history: historyOf(events), phases };
  return evaluateRun({ ...calmPlan, ...more }, execution, content, {
    nemeses,
    logs: log === undefined ? [] : [{ node: 'n1', lines: [log] }],
  });
}

function operation(op: string, phase: OpEvent['phase'], at: number): HistoryEvent[] {
  const common = { process: at, op, value: null };
  return [
    { ...common, index: 2 * at, timeNs: 2 * at, phase: 'invoke' },
    { ...common, index: 2 * at + 1, timeNs: 2 * at + 1, phase },
  ];
}

/** Evaluates a run that requested kills and pauses, and had one kill during these operations. */
function evaluateKill(operations: readonly HistoryEvent[]): Promise<Results> {
  const fault = { atMs: 0.000_001, durationMs: 1, kind: 'kill', variant: 'one', draw: 0 };
  const common = { process: 'nemesis' as const, fault: 'kill', faultId: 0, value: null };
  const end = operations.length + 2;
  return evaluate(
    [
      { ...common, index: 0, timeNs: 1, phase: 'active' },
      ...operations,
      { ...common, index: end, timeNs: end, phase: 'end' },
    ],
    { nemesis: ['kill', 'pause'], faults: [fault] },
  );
}

describe('a log checker', () => {
  it('invalidates a run whose history is valid', async () => {
    const results = await evaluate(operation('read', 'ok', 0), {}, { log: 'WARNING: DATA RACE' });
    expect(results).toMatchObject({
      valid: 'invalid',
      exitCode: 1,
      reason: 'node n1 logged a data race in line 1: WARNING: DATA RACE (data race: 1)',
    });
    expect(results.verdict.parts?.map(({ checker }) => checker)).toEqual([
      'content',
      'log-patterns',
      'vacuity',
    ]);
  });

  it('does not change the reason of a valid run', async () => {
    const results = await evaluate(operation('read', 'ok', 0), {}, { log: 'serving' });
    expect(results).toMatchObject({ valid: 'valid', exitCode: 0, reason: 'all is well' });
  });
});

describe('a run is unknown', () => {
  it.for(Object.keys(everyPhasePassed))('if the phase %s did not finish', async (phase) => {
    const phases = { ...everyPhasePassed, [phase]: unfinished };
    for (const world of ['local', 'sim'] as const) {
      const results = await evaluate(operation('read', 'ok', 0), { world }, { phases });
      expect([results.valid, results.exitCode]).toEqual(['unknown', 2]);
      expect(results.reason).toContain('phase is not known to have finished');
    }
  });

  it('without any operation', async () => {
    expect(await evaluate([])).toMatchObject({ valid: 'unknown', exitCode: 2 });
  });

  it('when a kind of operation never succeeded', async () => {
    const results = await evaluate([
      ...operation('read', 'ok', 0),
      ...operation('write', 'info', 1),
    ]);
    expect(results).toMatchObject({
      valid: 'unknown',
      reason: 'no write ever succeeded (0 failed, 1 unknown)',
    });
  });

  it('with the most common error if a kind of operation never succeeded', async () => {
    const lost = operation('write', 'fail', 0).map((event) => ({ ...event, error: 'no route' }));
    expect((await evaluate(lost)).reason).toBe(
      'no write ever succeeded (1 failed, 0 unknown); most common error: no route',
    );
  });

  it('when reads failed and none found what was written', async () => {
    const lost = operation('read', 'fail', 2).map((event) => ({
      ...event,
      error: 'no such field',
    }));
    const blind = [...operation('read', 'ok', 0), ...operation('write', 'ok', 1), ...lost];
    const { valid, exitCode, reason } = await evaluate(blind);
    expect([valid, exitCode]).toEqual(['unknown', 2]);
    expect(reason).toMatch(/no read ever found a value .*; most common error: no such field$/);
  });

  it('when a requested fault was never applied', async () => {
    const fault = { atMs: 900, durationMs: 100, kind: 'kill', variant: 'one', draw: 0 };
    const results = await evaluate(operation('read', 'ok', 0), {
      nemesis: ['kill:one'],
      faults: [fault],
    });
    expect(results.reason).toBe('the fault "kill" was never applied');
  });

  it('when it was too short for a requested fault', async () => {
    const results = await evaluate(operation('read', 'ok', 0), { nemesis: ['kill:one'] });
    expect(results.reason).toContain('the fault "kill" was never scheduled: --time is too short');
  });

  it('only because of the kinds of faults that were scheduled and had no effect', async () => {
    const results = await evaluateKill(operation('read', 'ok', 1));
    expect(results.reason).toBe('the fault "kill" was injected once, but never had any effect');
  });
});

it('a kind of fault that was never scheduled is named, and does not invalidate the effect of others', async () => {
  const results = await evaluateKill([
    ...operation('read', 'ok', 1),
    ...operation('read', 'info', 2),
  ]);
  expect(results.valid).toBe('valid');
  const vacuity = results.verdict.parts?.find(({ checker }) => checker === 'vacuity');
  expect(vacuity?.summary).toBe('faults that had an effect: kill 1 of 1; never scheduled: pause');
});

it("a run in which everything succeeded gets its checker's verdict", async () => {
  const results = await evaluate([...operation('read', 'ok', 0), ...operation('write', 'ok', 1)]);
  expect(results).toMatchObject({ valid: 'valid', reason: 'all is well', exitCode: 0 });
});
