import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tries } from '../core/testing/tries.ts';
import type { OpEvent } from '../core/history/event.ts';
import { historyOf, operationsOf } from '../core/history/history.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { createBundledModel } from './models/index.ts';
import { anyHistory } from './testing/any-history.ts';
import { brief } from './testing/brief.ts';
import { type QueueOptions, totalQueue } from './total-queue.ts';
import { unorderedQueue } from './unordered-queue.ts';
import { hasCorpus, readCorpusHistory } from './testing/corpus.ts';

const total = (events: readonly OpEvent[], options: QueueOptions = {}) =>
  totalQueue(options).check(historyOf(events)) as Verdict;
const unordered = (events: readonly OpEvent[], options: QueueOptions = {}) =>
  unorderedQueue(options).check(historyOf(events)) as Verdict;

const put = (value: number) => `0 invoke enqueue ${value}\n0 ok enqueue ${value}\n`;
const crashedPut = (value: number) => `5 invoke enqueue ${value}\n5 info enqueue ${value}\n`;
const take = (value: number | null) => `1 invoke dequeue\n1 ok dequeue ${value}\n`;
const crashedTake = '6 invoke dequeue\n6 info dequeue\n';
const drain = (values: string) => `2 invoke drain\n2 ok drain ${values}\n`;

it.each([
  ['all elements came out', put(1) + put(2) + take(2) + take(1), 'valid', 'valid'],
  ['some elements may be left', put(1) + put(2) + take(1), 'unknown', 'valid'],
  ['an element is missing', put(1) + put(2) + take(2) + take(null), 'invalid', 'invalid'],
  ['a drain lacks an element', put(1) + put(2) + drain('[2]'), 'invalid', 'invalid'],
  ['a drain has all elements', put(1) + put(2) + drain('[2,1]'), 'valid', 'valid'],
  [
    'an indeterminate dequeue may have taken it',
    put(1) + put(2) + crashedTake + take(2) + take(null),
    'valid',
    'valid',
  ],
  [
    'an indeterminate drain may have taken anything',
    put(1) + put(2) + take(2) + '6 invoke drain\n6 info drain\n' + take(null),
    'unknown',
    'unknown',
  ],
  [
    'an indeterminate dequeue can have taken one of two',
    put(1) + put(2) + crashedTake + take(null),
    'invalid',
    'invalid',
  ],
  [
    'the indeterminate dequeue began too late',
    put(1) + put(2) + take(2) + take(null) + crashedTake,
    'invalid',
    'invalid',
  ],
  ['an element came out twice', put(1) + take(1) + take(1), 'invalid', 'invalid'],
  ['an element was enqueued twice', put(1) + put(1) + take(1) + take(1), 'valid', 'valid'],
  ['an indeterminate enqueue put it there', crashedPut(1) + take(1), 'valid', 'valid'],
  ['an element was never enqueued', put(1) + take(1) + take(2), 'invalid', 'invalid'],
  ['an element came out before its enqueue', take(1) + put(1) + take(1), 'invalid', 'invalid'],
  [
    'an element of a failed enqueue came out',
    '0 invoke enqueue 1\n0 fail enqueue 1\n' + take(1),
    'invalid',
    'invalid',
  ],
  ['nothing came out', put(1), 'unknown', 'unknown'],
  [
    'an unknown operation may have done anything',
    put(1) + '1 invoke peek\n1 ok peek 1',
    'unknown',
    'unknown',
  ],
] as const)('when %s', (_name, text, asTotal, asUnordered) => {
  expect(total(brief(text)).valid).toBe(asTotal);
  expect(unordered(brief(text)).valid).toBe(asUnordered);
});

it('names the lost element, the process that enqueued it and the one that found the queue empty', () => {
  expect(total(brief(put(1) + put(2) + take(2) + take(null))).summary).toBe(
    'lost or stuck: element 1, enqueued by event 1, never came out, although the queue was empty at event 7 (lost: 1)',
  );
});

it('accepts and counts a duplicate delivery if duplicates are allowed', () => {
  const verdict = total(brief(put(1) + take(1) + take(1)), { delivery: 'at-least-once' });
  expect(verdict).toMatchObject({ valid: 'valid', details: { duplicated: { count: 1 } } });
});

it.each([
  ['a loss', put(1) + put(2) + take(2) + take(null), 'valid'],
  ['elements that are left', put(1) + put(2) + take(2), 'valid'],
  ['a duplicate', put(1) + take(1) + take(1), 'invalid'],
  ['an element that was never enqueued', put(1) + take(1) + take(2), 'invalid'],
  ['no delivery at all', put(1) + take(null), 'unknown'],
])('checks at-most-once delivery in a history with %s', (_, text, expected) => {
  expect(total(brief(text), { delivery: 'at-most-once' }).valid).toBe(expected);
});

it('counts delivered elements of indeterminate enqueues', () => {
  const { details } = total(brief(crashedPut(1) + crashedPut(2) + take(1)));
  expect(details).toMatchObject({ recovered: 1, delivered: 1 });
});

const exchange = fc
  .record({ put: fc.boolean(), value: fc.nat(2), answer: fc.constantFrom(null, 0, 1, 2) })
  .map(({ put: putting, value, answer }) =>
    putting ? { op: 'enqueue', value, answer: value } : { op: 'dequeue', value: null, answer },
  );

/** Tries every one-to-one assignment of missing elements to indeterminate dequeues. */
function canBeTaken(deadlines: readonly number[], takers: readonly number[]): boolean {
  const [first, ...others] = deadlines;
  if (first === undefined) return true;
  return takers.some(
    (taker, place) => taker < first && canBeTaken(others, takers.toSpliced(place, 1)),
  );
}

/** Reference implementation that visits each value and each event. */
function reference(events: readonly OpEvent[]) {
  const operations = operationsOf(historyOf(events));
  const ok = operations.filter(({ complete }) => complete?.phase === 'ok');
  const empties = ok.filter(
    ({ complete }) => complete!.op === 'dequeue' && complete!.value === null,
  );
  const deadlines: number[] = [];
  let odd = 0;
  for (const value of [0, 1, 2]) {
    const puts = operations.filter(
      ({ invoke, complete }) =>
        invoke.op === 'enqueue' && invoke.value === value && complete?.phase !== 'fail',
    );
    let delivered = 0;
    for (const event of events) {
      if (event.op !== 'dequeue' || event.phase !== 'ok' || event.value !== value) continue;
      const begun = puts.filter(({ invoke }) => invoke.index < event.index).length;
      if (delivered < begun) delivered++;
      else odd++;
    }
    const acknowledged = puts
      .flatMap(({ complete }) => (complete?.phase === 'ok' ? [complete.index] : []))
      .sort((one, other) => one - other);
    for (const index of acknowledged.slice(delivered)) {
      const ends = empties.filter(({ invoke }) => invoke.index > index);
      const deadline = Math.min(...ends.map(({ complete }) => complete!.index));
      if (deadline < Infinity) deadlines.push(deadline);
    }
  }
  const takers = operations
    .filter(
      ({ invoke, complete }) =>
        invoke.op === 'dequeue' && (complete === undefined || complete.phase === 'info'),
    )
    .map(({ invoke }) => invoke.index);
  return odd > 0 || !canBeTaken(deadlines, takers) ? 'invalid' : 'not invalid';
}

it('agrees with trying every assignment of missing elements to indeterminate dequeues', async () => {
  await fc.assert(
    fc.property(anyHistory(exchange), (events) => {
      const expected = reference(events);
      for (const { valid } of [total(events), unordered(events)]) {
        expect(valid === 'invalid' ? valid : 'not invalid').toBe(expected);
      }
    }),
    { numRuns: tries(2000) },
  );
});

it('accepts every linearizable history', async () => {
  const model = createBundledModel('fifo-queue');
  let violations = 0;
  await fc.assert(
    fc.property(anyHistory(exchange, 14), (events) => {
      if (unordered(events).valid !== 'invalid') return;
      violations++;
      expect(isLinearizable(historyOf(events), model)).toBe(false);
    }),
    { numRuns: tries(500) },
  );
  expect(violations).toBeGreaterThan(tries(10));
});

describe.skipIf(!hasCorpus)('recorded queues (skipped without the corpus)', () => {
  it.each([
    ['adversarial/queue-crashed-dequeue-once.jsonl', 'invalid'],
    ['adversarial/queue-empty-lie.jsonl', 'valid'],
    ['adversarial/queue-crashed-enqueue.jsonl', 'valid'],
    ['adversarial/queue-concurrent-enqueues.jsonl', 'valid'],
    ['synthetic/queue-n1000-c10-dup-deq.jsonl', 'invalid'],
    ['synthetic/queue-n300-c5-dup-deq.jsonl', 'invalid'],
    ['synthetic/queue-n1000-c10-x3.jsonl', 'valid'],
    ['synthetic/queue-n1000-c10-fifo.jsonl', 'valid'],
  ] as const)('%s is %s', (file, expected) => {
    const history = readCorpusHistory({ file, format: 'jsonl' });
    expect(unorderedQueue().check(history)).toMatchObject({ valid: expected });
  });
});
