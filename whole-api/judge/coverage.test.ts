import { expect, it } from 'vitest';
import type { Step } from '../../core/api/script.ts';
import type { Transcript } from '../observations/transcript.ts';
import { hasReachedEnd, listComparisonEntries } from './coverage.ts';

const read = { id: 2, operation: 'GET /cards', args: {} };
const write: Step = { kind: 'write', id: 2, operation: 'POST /cards', args: {} };
const compare: Step = { kind: 'compare', id: 1, reads: [read] };

it.each<[string, boolean, Step[], 'unsent' | 'sent' | 'compared']>([
  ['a write that was sent', true, [write], 'sent'],
  ['a write that was not', false, [write], 'unsent'],
  ['a read that was compared', true, [compare], 'compared'],
  ['a read that was only sent', false, [compare], 'sent'],
  ['a read that was sent for a twin', true, [{ ...compare, pausesMs: [] }], 'sent'],
  ['a pause', false, [{ kind: 'pause', id: 2, durationMs: 1 }], 'compared'],
  ['nothing', false, [], 'compared'],
])('saved steps that end in %s have reached their end: %s', (_, expected, steps, state) => {
  const exchanges = new Map(state === 'unsent' ? [] : [[2, {}]]);
  const compared = new Set(state === 'compared' ? [2] : []);
  expect(hasReachedEnd({ steps, exchanges, compared } as unknown as Transcript)).toBe(expected);
});

it.each([
  ['fault', 0, 'no accepted read was steady'],
  ['replica', 0, 'even without data'],
  ['fault', 1, undefined],
  ['replica', 1, undefined],
])('a run owes a comparison across a %s, and has made %i', (across, reads, reason) => {
  const transcript = {
    steps: [],
    comparisons: new Map([[across, reads]]),
  } as unknown as Transcript;
  const listOwed = (isGenerated: boolean) =>
    listComparisonEntries(transcript, { twin: undefined, crash: undefined }, isGenerated).filter(
      ({ isRequired }) => isRequired,
    );
  const expected =
    reason === undefined ? {} : { reason: expect.stringContaining(reason) as string };
  expect(listOwed(true)).toMatchObject([{ exercised: reads, ...expected }]);
  expect(listOwed(false)).toEqual([]);
});
