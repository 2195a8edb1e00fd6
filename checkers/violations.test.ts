import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { createTally, maxExamples, createVerdict } from './violations.ts';

const violation = (severity: number, place = 0) => ({
  severity,
  message: `violation ${severity}`,
  evidence: { severity, place },
});

it('keeps the most severe violations in order, and the earliest of equal ones', async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(9), { maxLength: 60 }), (severities) => {
      const tally = createTally();
      const all = severities.map(violation);
      for (const each of all) tally.add(each);
      const expected = all.toSorted((one, other) => other.severity - one.severity);
      expect(tally.details()).toEqual({
        count: all.length,
        examples: expected
          .slice(0, maxExamples)
          .map(({ message, evidence }) => ({ words: message, ...evidence })),
        leftOut: Math.max(0, all.length - maxExamples),
      });
    }),
  );
});

it('is invalid with a violation, otherwise unknown with an inconclusive reason, otherwise valid', () => {
  const none = createTally();
  const some = createTally();
  some.add(violation(1));
  const buildVerdict = (
    kinds: Parameters<typeof createVerdict>[0]['violations'],
    inconclusiveReasons: string[],
  ) =>
    createVerdict({ checker: 'x', violations: kinds, inconclusiveReasons, validSummary: 'fine' });
  expect(buildVerdict({ none, some }, ['unsure'])).toMatchObject({
    valid: 'invalid',
    summary: 'violation 1 (some: 1)',
  });
  expect(buildVerdict({ none }, ['unsure'])).toMatchObject({ valid: 'unknown', summary: 'unsure' });
  expect(buildVerdict({ none }, [])).toMatchObject({ valid: 'valid', summary: 'fine' });
});
