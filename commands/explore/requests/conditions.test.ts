import { expect, it } from 'vitest';
import { decide } from '../../../core/verdict/decision.ts';
import type { Validity } from '../../../core/verdict/verdict.ts';
import { type ListFacts, listConditions } from './conditions.ts';

const complete: ListFacts = {
  cases: [],
  failures: [],
  isInterrupted: false,
  harnessError: undefined,
  unrestored: [],
  disagreements: [],
  ineffective: [],
  hasComparedRows: true,
  findings: [],
  unmet: [],
  unfinished: [],
};
const failure = { kind: 'assertion', message: 'no', log: [], pin: 'a pin', steps: [] } as const;
const gap = { id: 'pins-were-reached', status: 'not-established', reason: 'no' } as const;

/** Each change takes the evidence for one condition from a valid list. */
const cases: readonly [string, Validity, Partial<ListFacts>][] = [
  ['search-finished', 'unknown', { isInterrupted: true }],
  ['restore-was-confirmed', 'unknown', { unrestored: ['jobs'] }],
  [
    'serial-runs-agree',
    'unknown',
    { disagreements: [{ order: ['a'], subjects: ['jobs'], statuses: ['200'] }] },
  ],
  [
    'serial-runs-agree',
    'unknown',
    { disagreements: [{ order: ['a'], subjects: [], statuses: ['200', '429'] }] },
  ],
  ['no-case-failed', 'invalid', { failures: [failure] }],
  ['no-case-failed', 'unknown', { failures: [{ ...failure, doubt: 'It did not recur.' }] }],
  [
    'faults-left-no-wrong-rows',
    'unknown',
    { findings: [{ message: 'no charge', finding: { level: 'warning', id: '[pay]' } } as never] },
  ],
  ['requests-took-effect', 'unknown', { ineffective: ['a was refused'] }],
  ['rows-were-compared', 'unknown', { hasComparedRows: false }],
  ['all-pairs-ran', 'unknown', { unfinished: ['[a, b]'] }],
  ['parts-are-valid', 'unknown', { unmet: [gap] }],
  ['parts-are-valid', 'invalid', { unmet: [gap, { ...gap, status: 'violated' }] }],
];

it('a list of requests with all its evidence is valid', () => {
  expect(decide(listConditions, complete).valid).toBe('valid');
});

it.each(cases)('a list without the evidence for %s is %s', (id, expected, change) => {
  const { valid, unmet } = decide(listConditions, { ...complete, ...change });
  expect([valid, unmet[0]?.id]).toEqual([expected, id]);
});

it('every condition has a case above', () => {
  const ids = listConditions.map(({ id }) => id);
  expect([...new Set(cases.map(([id]) => id))]).toEqual(ids);
});
