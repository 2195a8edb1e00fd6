import { expect, it } from 'vitest';
import type { Json } from '../../core/json.ts';
import type { ObservedDifference } from '../observations/transcript.ts';
import { getCatchUpMs, isRenewed } from './catch-up.ts';

const writes = {
  steps: [{ kind: 'write', id: 1, operation: 'PUT /jobs/a', args: { body: { state: 'mine' } } }],
  exchanges: new Map([[1, { text: '', command: [], answers: [{ status: 200, body: null }] }]]),
} as const;

function see(before: Json, after: Json, across = 'fault') {
  return { across, field: 'job.state', before, after } as ObservedDifference;
}

it('waits for a background job, even if a write has sent the value', () => {
  const seen = [see('mine', 'b'), see(true, false), see('1', '2'), see('a', 'b', 'replica')];
  expect(seen.map((each) => getCatchUpMs(each, writes, false))).toEqual(Array(4).fill(30_000));
});

it('watches a text that no write has sent for more than a minute', () => {
  expect(getCatchUpMs(see('a', 'b'), writes, false)).toBe(65_000);
});

it.for<[before: Json, after: Json, later: Json, expected: boolean]>([
  ['a', 'b', 'c', true],
  ['a', 'b', 'b', false],
  ['mine', 'loading', 'lost', false],
  [50, 60, 59, false],
  ['50', '60', '59', false],
])('whether %s, %s and then %s is a renewal: %s', ([before, after, later, expected]) => {
  expect(isRenewed(see(before, after), see(before, later), writes)).toBe(expected);
});
