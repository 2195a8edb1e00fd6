import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { tries } from '../../../core/testing/tries.ts';
import { historyOf } from '../../../core/history/history.ts';
import { createBundledModel } from '../../models/index.ts';
import { brief } from '../../testing/brief.ts';
import { randomParts } from '../../testing/compare-monitors.ts';
import { createDecider } from '../algorithm.ts';
import type { LinearizabilityEvidence } from '../evidence.ts';
import { linearizable } from '../linearizable.ts';
import { cutAt } from '../minimize.ts';
import { createMonitor } from '../monitors/index.ts';
import { explain, unordered } from './explain.ts';

const context = { operations: [], faults: [], nodes: new Set<string>(), hasFinalReads: false };

const models = [
  'cas-register',
  'append-list',
  'kv',
  'fifo-queue',
  'stack',
  'priority-queue',
  'set',
  'counter',
  'mutex',
] as const;

describe.each(models)('a contradiction on a %s', (model) => {
  const tried = { model, monitor: createMonitor, values: [0, 2, 4] };

  it('is found only if the operation cannot be linearized', async () => {
    let contradicted = 0;
    const property = fc.property(randomParts(tried, 12), ({ model: made, parts }) => {
      for (const part of parts) {
        for (const [at, returnedAt] of part.operations.returns.entries()) {
          if (returnedAt === Infinity) continue;
          const prefix = cutAt(part, at);
          const place = prefix.records().indexOf(part.records()[at]!);
          const culprit = { at: place, isShown: (each: number) => each % 2 === 0 };
          if (explain(made, prefix, culprit, context).violation === unordered) continue;
          contradicted++;
          const decider = createDecider(made, prefix.operations, 'porcupine');
          expect(decider.run(Infinity)).toBe('invalid');
        }
      }
    });
    await fc.assert(property, { numRuns: tries(1500) });
    expect(contradicted).toBeGreaterThan(tries(model === 'kv' ? 5 : 50));
  });
});

const done = (process: number, op: string, asked: string, answer = asked): string =>
  `${process} invoke ${op} ${asked} \n ${process} ok ${op} ${answer}`;

const push = (process: number, value: number) => done(process, 'push', `${value}`);
const pop = (process: number, answer: number | null) => done(process, 'pop', 'null', `${answer}`);
const enqueue = (process: number, value: number) => done(process, 'enqueue', `${value}`);
const dequeue = (process: number, answer: number) => done(process, 'dequeue', 'null', `${answer}`);
const contains = (process: number, present: boolean) =>
  done(process, 'contains', '7', `[7, ${present}]`);

describe('explain', () => {
  it.each([
    [
      'stack',
      [push(0, 1), push(1, 2), pop(2, 1)],
      'the system returned a value out of order: pop → 1 ended at event 5, ' +
        'but 2, pushed after 1, was still there',
    ],
    [
      'stack',
      [push(0, 1), pop(2, null)],
      'the system returned nothing although there was an element: pop → empty began at event 2, ' +
        'but push 1 by process 0 had been acknowledged at event 1, and 1 was still there',
    ],
    [
      'stack',
      [pop(2, 5), push(0, 6)],
      'the system returned a value that was never pushed: pop → 5 ended at event 1, ' +
        'but no push of 5 had begun',
    ],
    [
      'priority-queue',
      [enqueue(0, 1), enqueue(1, 2), dequeue(2, 2)],
      'the system returned a value out of order: dequeue → 2 ended at event 5, ' +
        'but 1, which is smaller, was still there',
    ],
    [
      'set',
      [done(0, 'add', '7'), contains(1, false)],
      'stale read or lost write: contains 7 → false began at event 2, ' +
        'but add 7 by process 0 had been acknowledged at event 1, and it had not been removed since',
    ],
    [
      'set',
      [contains(1, true)],
      'the system reported an element that was never added: contains 7 → true ended at event 1, ' +
        'but no add of it had begun',
    ],
    [
      'counter',
      [done(0, 'add', '2'), done(0, 'add', '1'), done(1, 'read', 'null', '2')],
      'stale read or lost write: read → 2 began at event 4, ' +
        'but the additions acknowledged by then sum to at least 3',
    ],
    [
      'counter',
      [done(0, 'add', '2'), done(1, 'read', 'null', '5')],
      'the system returned a sum that is too large: read → 5 ended at event 3, ' +
        'but all additions that had begun sum to at most 2',
    ],
    [
      'mutex',
      [done(0, 'acquire', 'null'), done(1, 'acquire', 'null')],
      'the system granted a lock that was held: acquire began at event 2, ' +
        'but acquire by process 0 had been acknowledged at event 1, and no release had begun since',
    ],
    [
      'mutex',
      [done(1, 'release', 'null')],
      'the system released a lock that was not held: release ended at event 1, ' +
        'but no acquire had begun',
    ],
  ])('names the contradiction for an operation on a %s', async (name, lines, sentence) => {
    const history = historyOf(brief(lines.join('\n')));
    const { summary } = await linearizable(createBundledModel(name)).check(history);
    expect(summary).toContain(sentence);
  });

  const read = (process: number, value: string) => done(process, 'read', 'null', value);

  it.each([
    [
      'one that the evidence has anyway, if it contradicts',
      [done(0, 'write', '1'), done(1, 'write', '2'), read(2, '2'), read(3, '1')],
      ['write 1', 'write 2', 'read → 1'],
      'write 2 by process 1',
    ],
    [
      'else another one, which joins the evidence',
      [
        '0 invoke write 1',
        '1 invoke write 2',
        '0 ok write 1',
        read(2, '1'),
        '1 ok write 2',
        read(2, '2'),
        read(3, '1'),
      ],
      ['write 1', 'write 2', 'read → 2', 'read → 1'],
      'read → 2 by process 2',
    ],
  ])('names an operation that the evidence shows: %s', async (_, lines, labels, named) => {
    const history = historyOf(brief(lines.join('\n')));
    const { details } = await linearizable(createBundledModel('register')).check(history);
    const [failure] = (details as unknown as LinearizabilityEvidence).failures;
    expect(failure?.operations.map(({ label }) => label)).toEqual(labels);
    expect(failure?.summary).toContain(`, but ${named} had `);
  });
});

it('infers the order of two overlapping writes from the reads', async () => {
  const reads = ['1', '2', '1'].map((value) => done(2, 'read', 'null', value));
  const text = ['0 invoke write 1', '1 invoke write 2', ...reads, '0 ok write 1', '1 ok write 2'];
  const checker = linearizable(createBundledModel('cas-register'));
  const { details } = await checker.check(historyOf(brief(text.join('\n'))));
  expect((details as unknown as LinearizabilityEvidence).failures[0]?.proof).toContain(
    '2 is the newer value, because read → 2 began after read → 1 had ended',
  );
});
