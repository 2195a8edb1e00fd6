import { expect, it } from 'vitest';
import { type Assessment, decide, met, notEstablished, violated } from './decision.ts';

const decideOn = (assessments: readonly Assessment[]) =>
  decide(
    assessments.map((assessment, at) => ({ id: `c${at}`, assess: () => assessment })),
    null,
  );

it.each([
  ['valid if every condition is met', [met, met], 'valid', []],
  ['unknown if one is not established', [met, notEstablished('a')], 'unknown', ['c1']],
  ['invalid if one is violated', [notEstablished('a'), violated('b')], 'invalid', ['c1', 'c0']],
])('a result is %s', (_claim, assessments, valid, unmet) => {
  expect(decideOn(assessments)).toMatchObject({ valid, unmet: unmet.map((id) => ({ id })) });
});

it('an empty list of conditions gives no verdict', () => {
  expect(() => decideOn([])).toThrow('expected at least one condition');
});
