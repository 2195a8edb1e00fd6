import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { historyOf, operationsOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { anyHistory } from './testing/any-history.ts';
import { brief } from './testing/brief.ts';
import { uniqueIds } from './unique-ids.ts';

const check = (text: string) => uniqueIds.check(historyOf(brief(text))) as Verdict;

it('detects an identifier that two processes received, and names both', () => {
  const verdict = check(`
    0 invoke generate
    1 invoke generate
    0 ok generate 7
    1 ok generate 7
  `);
  expect(verdict.valid).toBe('invalid');
  expect(verdict.summary).toBe(
    'duplicate: identifier 7 was handed out twice: to process 0 at event 2 and to process 1 at event 3 (duplicated: 1)',
  );
});

it('distinguishes the number 7 from the string "7", and ignores indeterminate operations', () => {
  const verdict = check(`
    0 invoke generate
    0 ok generate 7
    0 invoke generate
    0 ok generate "7"
    0 invoke generate
    0 info generate 7
  `);
  expect(verdict).toMatchObject({
    valid: 'valid',
    summary: 'all 2 identifiers are different',
    details: { attempted: 3, generated: 2, least: 7, greatest: 7 },
  });
});

it.each(['', '0 invoke generate\n0 ok generate'])('is unknown without any identifier', (text) => {
  expect(check(text).valid).toBe('unknown');
});

it('shows at most 16 examples and counts each identifier once', () => {
  const twenty = Array.from(
    { length: 60 },
    (_, at) => `0 invoke generate\n0 ok generate ${at % 20}`,
  ).join('\n');
  const { details } = check(twenty);
  expect(details?.duplicated).toMatchObject({ count: 20, leftOut: 4 });
});

it('agrees with comparing every pair', async () => {
  const exchange = fc.record({
    op: fc.constant('generate'),
    key: fc.constantFrom('a', 'b'),
    value: fc.constant(null),
    answer: fc.nat(6),
  });
  await fc.assert(
    fc.property(anyHistory(exchange), (events) => {
      const got = operationsOf(historyOf(events)).filter(
        ({ complete }) => complete?.phase === 'ok',
      );
      const twice = got.some((one, place) =>
        got
          .slice(0, place)
          .some(
            (other) =>
              other.complete?.value === one.complete?.value && other.invoke.key === one.invoke.key,
          ),
      );
      const expected = got.length === 0 ? 'unknown' : twice ? 'invalid' : 'valid';
      expect((uniqueIds.check(historyOf(events)) as Verdict).valid).toBe(expected);
    }),
    { numRuns: 1000 },
  );
});
