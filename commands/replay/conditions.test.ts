import { expect, it } from 'vitest';
import { decide } from '../../core/verdict/decision.ts';
import { type ReplayFacts, replayConditions } from './conditions.ts';

const passed = { valid: 'valid', reason: '', interrupted: false, unsent: 0 } as const;
const complete: ReplayFacts = {
  times: 1,
  repetitions: [passed],
  losses: [],
  schedulePath: undefined,
  divergedFrom: undefined,
};

const before = { failures: 1, times: 1, source: 'run' } as const;

const cases: readonly (readonly [string, Partial<ReplayFacts>])[] = [
  ['every-repetition-ran', { times: 30 }],
  ['every-repetition-ran', { repetitions: [{ ...passed, interrupted: true }] }],
  ['every-fault-was-carried-over', { losses: [{ fault: 'flood', why: 'it is unknown' }] }],
  ['seed-gave-the-same-run', { divergedFrom: 'dtest 0.1.0' }],
  ['every-run-is-valid', { repetitions: [{ ...passed, valid: 'unknown' }] }],
  ['other-seeds-passed', { confirmation: { before, passes: 29, needed: 30 } }],
  ['other-seeds-passed', { confirmation: { passes: 500 } }],
  ['every-operation-was-sent', { repetitions: [{ ...passed, unsent: 1 }] }],
];

it('a replay with all its evidence is valid', () => {
  expect(decide(replayConditions, complete).valid).toBe('valid');
});

it.each(cases)(
  'without the evidence for %s, a replay is unknown unless it found a violation',
  (id, change) => {
    const facts = { ...complete, ...change };
    expect(decide(replayConditions, facts)).toMatchObject({ valid: 'unknown', unmet: [{ id }] });
    const repetitions = facts.repetitions.map((each) => ({ ...each, valid: 'invalid' as const }));
    expect(decide(replayConditions, { ...facts, repetitions }).valid).toBe('invalid');
  },
);

it('a larger budget is advised only if most runs have counted', () => {
  const explain = (inconclusive: number) => {
    const confirmation = { before, passes: 2, needed: 30, inconclusive, whyInconclusive: 'X' };
    return decide(replayConditions, { ...complete, confirmation }).unmet[0]!.reason;
  };
  expect(explain(1)).toContain('add --budget 36');
  expect(explain(6)).toContain(
    'add --budget 144 (a limit of runs, with some to spare); 6 other runs did not count',
  );
  expect(explain(498)).toContain('498 other runs did not count, most often because X');
  expect(explain(498)).not.toContain('--budget');
});

it('these tests cover every condition of a replay', () => {
  const ids = replayConditions.map(({ id }) => id);
  expect([...new Set(cases.map(([id]) => id))]).toEqual(ids);
});
