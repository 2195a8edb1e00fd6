import { describe, expect, it } from 'vitest';
import { historyOf } from '../../../core/history/history.ts';
import { createBundledModel } from '../../models/index.ts';
import { brief } from '../../testing/brief.ts';
import { type MonitorResult, assertAgreement } from '../../testing/compare-monitors.ts';
import { linearizable } from '../linearizable.ts';
import { partitionHistory } from '../partition.ts';
import { createUniqueQueue } from './unique-queue.ts';

const model = createBundledModel('fifo-queue');

const applies = (text: string, init?: readonly number[]): boolean => {
  const of = init === undefined ? model : createBundledModel('fifo-queue', { init });
  const part = partitionHistory(historyOf(brief(text)), of)[0]!;
  return createUniqueQueue(of, part.operations) !== null;
};

const verdictOn = (text: string): MonitorResult => {
  const { operations } = partitionHistory(historyOf(brief(text)), model)[0]!;
  return assertAgreement({ monitor: createUniqueQueue }, model, operations);
};

describe('createUniqueQueue', () => {
  it('does not apply if a value is enqueued twice, is null, or was there at the start', () => {
    const enqueue = (value: string): string => `0 invoke enqueue ${value} \n 0 ok enqueue ${value}`;
    expect(applies(enqueue('1'))).toBe(true);
    expect(applies(enqueue('1'), [2])).toBe(false);
    expect(applies(enqueue('null'))).toBe(false);
    expect(applies(`${enqueue('1')} \n ${enqueue('1')}`)).toBe(false);
  });

  it('detects that two overlapping values keep a queue non-empty', () => {
    const inTurns = (secondReturnsFirst: boolean): string => {
      const events = ['1 ok enqueue 2', '2 invoke dequeue'];
      const [first, second] = secondReturnsFirst ? events : events.toReversed();
      return `
        0 invoke enqueue 1
        0 ok enqueue 1
        3 invoke dequeue
        1 invoke enqueue 2
        ${first}
        ${second}
        2 ok dequeue 1
        3 ok dequeue null
      `;
    };
    expect(verdictOn(inTurns(true))).toBe('invalid');
    expect(verdictOn(inTurns(false))).toBe('valid');
  });

  it('lets an indeterminate dequeue take one value, but not two', () => {
    const lost = (values: number): string => {
      const all = Array.from({ length: values }, (_, at) => at);
      return `
        ${all.map((each) => `0 invoke enqueue ${each} \n 0 ok enqueue ${each}`).join('\n')}
        1 invoke dequeue
        1 info dequeue
        2 invoke dequeue
        2 ok dequeue null
      `;
    };
    expect(verdictOn(lost(1))).toBe('valid');
    expect(verdictOn(lost(2))).toBe('invalid');
  });
});

describe('the counterexample for a queue of unique values', () => {
  const summaryOf = async (text: string): Promise<string> =>
    (await linearizable(model).check(historyOf(brief(text)))).summary;
  const enqueue = (process: number, value: number): string =>
    `${process} invoke enqueue ${value} \n ${process} ok enqueue ${value}`;
  const dequeue = (process: number, value: number | null): string =>
    `${process} invoke dequeue \n ${process} ok dequeue ${value}`;

  it('names the value that was overtaken', async () => {
    const text = [enqueue(0, 1), enqueue(1, 2), dequeue(2, 2), dequeue(3, 1)].join('\n');
    expect(await summaryOf(text)).toBe(
      'not linearizable: the system returned a value out of order: dequeue → 2 ended at event 5, ' +
        'but 1, enqueued before 2, was still there',
    );
  });

  it('names an element that was in a queue reported as empty', async () => {
    expect(await summaryOf([enqueue(0, 1), dequeue(1, null)].join('\n'))).toBe(
      'not linearizable: the system returned nothing although there was an element: ' +
        'dequeue → empty began at event 2, but enqueue 1 by process 0 had been acknowledged ' +
        'at event 1, and 1 was still there',
    );
  });

  it('names the other dequeue of a value, or says that nothing enqueued it', async () => {
    const twice = [enqueue(0, 1), dequeue(1, 1), dequeue(2, 1)].join('\n');
    expect(await summaryOf(twice)).toBe(
      'not linearizable: duplicate: dequeue → 1 ended at event 5, ' +
        'but dequeue → 1 by process 1 had returned at event 3, and 1 had been enqueued only once',
    );
    expect(await summaryOf([dequeue(1, 7), enqueue(0, 8)].join('\n'))).toBe(
      'not linearizable: the system returned a value that was never enqueued: ' +
        'dequeue → 7 ended at event 1, but no enqueue of 7 had begun',
    );
  });
});
