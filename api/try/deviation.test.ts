import { describe, expect, it } from 'vitest';
import type { Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import { findDeviation } from './deviation.ts';
import type { ProbeStep, Expected } from './probe-cases.ts';

const ok = (value: Json): Outcome => ({ phase: 'ok', value });
const fail = (reason: 'mismatch' | 'refused'): Outcome => ({ phase: 'fail', reason, error: 'no' });
const info: Outcome = { phase: 'info', reason: 'unclear', error: '500' };
const lost: Outcome = { phase: 'fail', reason: 'refused', error: 'PUT /kv/1: 404 no such path' };
const write: ProbeStep = { op: 'write', value: 1, wanted: { kind: 'done' } };
const read = (wanted: Expected): ProbeStep => ({ op: 'read', value: null, wanted });
const cas: ProbeStep = { op: 'cas', value: [1, 2], wanted: { kind: 'refused' } };

describe('an expected response', () => {
  it.each([
    [read({ kind: 'answer', value: 1 }), ok(1)],
    [read({ kind: 'answer', value: [1, 2] }), ok([1, 2])],
    [read({ kind: 'elements', values: [1, 2] }), ok([2, 1])],
    [cas, fail('mismatch')],
    [cas, fail('refused')],
  ])('matches: %j and %j', (wanted, outcome) => {
    expect(findDeviation(wanted, outcome)).toBeNull();
  });

  it.each([
    [read({ kind: 'answer', value: 1 }), ok({ data: { value: 1 } }), 'at `data.value`'],
    [read({ kind: 'answer', value: null }), ok({ value: null }), 'at `value`'],
    [read({ kind: 'answer', value: 2 }), ok(1), 'does not know'],
    [read({ kind: 'answer', value: 1 }), ok('1'), 'as a string'],
    [read({ kind: 'answer', value: 1 }), ok(null), 'does not know'],
    [read({ kind: 'answer', value: [1, 2] }), ok([2, 1]), 'does not know'],
    [cas, ok([1, 2]), 'does not know whether'],
    [cas, info, 'Only if an operation never takes effect'],
    [write, lost, 'does not know'],
  ])(
    'does not match, and the advice names no cause without evidence: %j and %j',
    (wanted, outcome, advice) => {
      expect(findDeviation(wanted, outcome)?.next).toContain(advice);
    },
  );
});
