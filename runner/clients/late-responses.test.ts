import { describe, expect, it } from 'vitest';
import type { Outcome } from '../../core/history/event.ts';
import { createManualClock } from '../../systems/custom/testing/manual-clock.ts';
import { createLateResponses, mayCompleteLate, missedDeadline } from './late-responses.ts';

describe('a late completion', () => {
  it.each([
    ['write', true, {}, true],
    ['acquire', false, {}, true],
    ['acquire', true, {}, false],
    ['dequeue', true, {}, false],
    ['txn', true, {}, false],
    ['book', true, {}, false],
    ['seats', true, { reads: ['seats'], hasCustomGenerator: true }, true],
    ['write', false, { hasCustomGenerator: true }, false],
    ['open-accounts', false, { setup: ['open-accounts'] }, false],
  ])('of %s (session: %s, workload: %j) is allowed: %s', (op, hasSession, workload, expected) => {
    expect(mayCompleteLate({ op: { op, value: null }, hasSession }, workload)).toBe(expected);
  });

  it('is indeterminate if the client ignores the abort', async () => {
    const clock = createManualClock();
    const late = createLateResponses(clock);
    const recorded = Promise.withResolvers<Outcome>();
    late.listen({
      outcome: new Promise(() => undefined),
      abort: () => undefined,
      complete: (outcome) => Promise.resolve(outcome).then(recorded.resolve),
    });
    clock.fireTimers();
    clock.fireTimers();
    expect(await recorded.promise).toBe(missedDeadline);
  });

  it('fails the run if it cannot be recorded', async () => {
    const late = createLateResponses(createManualClock());
    late.listen({
      outcome: Promise.resolve({ phase: 'ok', value: 1 }),
      abort: () => undefined,
      complete: () => Promise.reject(new Error('disk full')),
    });
    await expect(late.finish(0)).rejects.toThrow('disk full');
  });
});
