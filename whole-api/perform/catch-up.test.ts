import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import type { ObservedDifference } from '../observations/transcript.ts';
import { getCatchUpMs, hasChangedAgain } from './catch-up.ts';

/** One write has sent `sent`, and got `body`. */
function getWaitMs(change: Partial<ObservedDifference>, sent: Json, body: Json, status = 200) {
  const transcript = {
    steps: [{ kind: 'write', id: 1, operation: 'PATCH /cards/{id}', args: { body: sent } }],
    exchanges: new Map([[1, { text: '', command: [], answers: [{ status, body }] }]]),
  } as const;
  const seen = { across: 'fault', field: 'card.done', before: true, after: false, ...change };
  return getCatchUpMs(seen as ObservedDifference, transcript, false);
}

it('gives only the usual time to settle to a value that a write has sent and returned', () => {
  expect(getWaitMs({}, { done: true }, { cards: [{ done: true }] })).toBe(10_000);
});

it('waits for a background job if the value may be its work', () => {
  const done = { done: true };
  expect([
    getWaitMs({}, {}, done),
    getWaitMs({}, done, { done: false }),
    getWaitMs({}, done, done, 409),
    getWaitMs({ after: undefined }, done, done),
    getWaitMs({ across: 'replica' }, done, done),
    getWaitMs({ before: '1', after: '2' }, {}, {}),
  ]).toEqual(Array(6).fill(30_000));
});

it('watches a text for more than a minute', () => {
  expect(getWaitMs({ before: 'ab', after: 'cd' }, {}, {})).toBe(65_000);
});

it('takes only a third text for a sign of renewal', () => {
  const changes = (before: Json, after: Json, later: Json): boolean =>
    hasChangedAgain({ field: 'token', before, after }, { field: 'token', before, after: later });
  expect(changes('a', 'b', 'c')).toBe(true);
  expect([changes('a', 'b', 'b'), changes(50, 60, 59), changes('50', '60', '59')]).toEqual([
    false,
    false,
    false,
  ]);
});
