import { expect, it } from 'vitest';
import type { OpEvent } from '../core/history/event.ts';
import { type History, historyOf } from '../core/history/history.ts';
import { checkMismatches } from './cas-mismatches.ts';
import { checkers } from './index.ts';

const asserting = checkers.linearizable!.create({ model: 'cas-register', failedCas: 'assert' });
const checker = checkMismatches(
  checkers.linearizable!.create({ model: 'cas-register' }),
  asserting,
);

/** Writes 4, and then records these operations, by default a cas from 4 that reports a mismatch. */
function createHistory(...operations: readonly Partial<OpEvent>[]): History {
  const events = [{ op: 'write', value: 4, phase: 'ok' } as const, ...operations].flatMap(
    (each, process) => {
      const complete = {
        process,
        key: 0,
        op: 'cas',
        value: [4, 9],
        phase: 'fail',
        reason: 'mismatch',
        ...each,
      } as const;
      return [{ ...complete, phase: 'invoke' as const }, complete];
    },
  );
  return historyOf(events.map((event, index) => ({ ...event, index, timeNs: index })));
}

it.each<[string, Partial<OpEvent>[], string, boolean]>([
  ['a false mismatch', [{}], 'invalid', false],
  ['a true mismatch', [{ value: [3, 9] }], 'valid', false],
  [
    'a mismatch that an indeterminate write explains',
    [{ op: 'write', value: 5, phase: 'info' }, {}],
    'valid',
    false,
  ],
  ['a refusal', [{ reason: 'refused' }, { value: [3, 8] }], 'valid', false],
  [
    'a response that may mean contention',
    [{ mayBeRefusal: true }, { value: [3, 8] }],
    'valid',
    true,
  ],
  ['a false mismatch after such a response', [{ mayBeRefusal: true }, {}], 'invalid', false],
  ['a mismatch on an absent key', [{ key: 1, value: [null, 9] }], 'valid', true],
])('%s', async (_, operations, expected, hasCaveat) => {
  const { valid, details } = await checker.check(createHistory(...operations));
  expect(valid).toBe(expected);
  expect(details?.caveat).toEqual(
    hasCaveat ? expect.stringContaining('--failed-cas assert') : undefined,
  );
});

it('a mismatch that the search cannot decide leaves the verdict unknown', async () => {
  const history = createHistory(
    { op: 'write', value: 5, phase: 'info' },
    {},
    {},
    { value: [5, 6] },
  );
  const limited = checkMismatches(checkers.linearizable!.create({ model: 'cas-register' }), {
    ...asserting,
    check: (events) => asserting.check(events, { maxSteps: 1 }),
  });
  const { valid, summary } = await limited.check(history);
  expect(valid).toBe('unknown');
  expect(summary).toContain('--failed-cas drop');
});

it('--failed-cas assert checks a doubtful mismatch, but not a cas that never reached a node', async () => {
  expect((await asserting.check(createHistory({ mayBeRefusal: true }))).valid).toBe('invalid');
  const unsent = createHistory({ reason: 'unreachable' });
  expect((await asserting.check(unsent)).valid).toBe('valid');
  const stream = asserting.stream!();
  for (const event of unsent.events()) stream.next(event);
  expect(stream.end().valid).toBe('valid');
});
