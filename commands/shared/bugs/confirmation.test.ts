import { expect, it } from 'vitest';
import { type RateSource, createConfirmation, describeConfirmation } from './confirmation.ts';

/** The bug has failed only the run that was saved for failing, and its fix needs 30 passes. */
function describePasses(passes: number, source: RateSource): string {
  const before = { failures: 1, times: 10, isSelected: true, source } as const;
  return describeConfirmation(createConfirmation(before, { passes, needed: 30 }));
}

it('after too few passes, advises to remember only a bug that has no file', () => {
  expect(describePasses(2, 'campaign')).toContain('with some to spare), or run dtest remember');
  expect(describePasses(2, 'bug-file')).toMatch(/; add --budget 36 \([^)]+\)$/u);
});

it('says how to measure a rate that the bug file lacks', () => {
  expect(describePasses(30, 'campaign')).toContain('and dtest remember measures that');
  expect(describePasses(30, 'bug-file')).toContain('dtest remember with a larger --budget');
});
