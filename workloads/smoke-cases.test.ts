import { describe, expect, it } from 'vitest';
import type { Outcome } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import type { SmokeStep } from '../core/workload/smoke-test.ts';
import { fails, findDeviation, reads, succeeds } from './smoke-cases.ts';

const ok = (value: Json): Outcome => ({ phase: 'ok', value });
const fail = (reason: 'mismatch' | 'refused'): Outcome => ({ phase: 'fail', reason, error: 'no' });
const info: Outcome = { phase: 'info', reason: 'unclear', error: '500' };
const lost: Outcome = { phase: 'fail', reason: 'refused', error: 'PUT /kv/1: 404 no such path' };
const write = succeeds('write', 1);
const cas = fails('cas', [1, 2]);
const readsSet: SmokeStep = { ...reads(null), wanted: { result: [1, 2], isUnordered: true } };

describe('an expected response', () => {
  it.each([
    [reads(1), ok(1)],
    [reads([1, 2]), ok([1, 2])],
    [readsSet, ok([2, 1])],
    [cas, fail('mismatch')],
    [cas, fail('refused')],
  ])('matches: %j and %j', (wanted, outcome) => {
    expect(findDeviation(wanted, outcome)).toBeNull();
  });

  it.each([
    [reads(1), ok({ data: { value: 1 } }), 'at `data.value`'],
    [reads(null), ok({ value: null }), 'at `value`'],
    [reads(2), ok(1), 'does not know'],
    [reads(1), ok('1'), 'as a string'],
    [reads(1), ok(null), 'does not know'],
    [reads([1, 2]), ok([2, 1]), 'does not know'],
    [cas, ok([1, 2]), 'does not know whether'],
    [cas, info, 'Only if an operation never takes effect'],
    [write, lost, 'does not know'],
  ])(
    'does not match, and the advice names no cause without evidence: %j and %j',
    (wanted, outcome, advice) => {
      expect(findDeviation(wanted, outcome)?.advice).toContain(advice);
    },
  );
});
