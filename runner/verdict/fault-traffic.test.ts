import { expect, it } from 'vitest';
import type { HistoryEvent, OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import { parseWindow, withoutEffect } from '../testing/circumstances.ts';
import { listOverlapping, measureTraffic, sumTraffic } from './fault-traffic.ts';

/** It lasts from 10 s to 13 s. */
const pause = parseWindow('pause n1 10');

function createRead(
  node: string,
  fromS: number,
  toS: number,
  due: Partial<OpEvent> = {},
): HistoryEvent[] {
  const common = { process: 0, op: 'read', value: null, node, index: 0 } as const;
  return [
    { ...common, phase: 'invoke', timeNs: fromS * 1e9, ...due },
    { ...common, phase: 'ok', timeNs: toS * 1e9 },
  ];
}

/** Without a fault, a read takes 100 ms. */
function measure(read: readonly HistoryEvent[], others: readonly string[], isSimulated = false) {
  const events = [...createRead('n1', 0, 0.1), ...read].map((event, index) => ({
    ...event,
    index,
  }));
  const windows = [pause, ...others.map((text) => parseWindow(text))];
  return measureTraffic(historyOf(events), windows, isSimulated).during(pause);
}

it.each<[string, all: number, own: number, HistoryEvent[], string[], isSimulated?: boolean]>([
  ['ends before the fault', 0, 0, createRead('n2', 9, 9.9), []],
  ['ends as the fault begins', 1, 1, createRead('n2', 9, 10), []],
  ['ends after the fault', 0, 0, createRead('n2', 12, 13.1), []],
  ['ends before another fault', 1, 1, createRead('n2', 10, 11), ['kill n3 12']],
  ['ends as another fault begins', 1, 0, createRead('n2', 10, 12), ['kill n3 12']],
  ['begins as another fault ends', 1, 0, createRead('n2', 11, 12), ['kill n3 8']],
  ['begins after another fault', 1, 1, createRead('n2', 11.5, 12), ['kill n3 8']],
  ['goes to the target of that fault', 1, 0, createRead('n3', 11.5, 12), ['kill n3 8']],
  ['does so in the simulator', 1, 1, createRead('n3', 11.5, 12), ['kill n3 8'], true],
])(
  'a read that %s counts %i times for a fault, and %i times as its own',
  (...[, all, own, read, others, isSimulated]) => {
    const traffic = measure(read, others, isSimulated);
    expect([sumTraffic(traffic.all, 'operations'), sumTraffic(traffic.own, 'operations')]).toEqual([
      all,
      own,
    ]);
  },
);

it.each<[string, slow: number, stalled: number, HistoryEvent[], isSimulated?: boolean]>([
  ['takes twice as long as usual', 0, 0, createRead('n2', 11, 11.2)],
  ['takes half a second', 1, 0, createRead('n2', 11, 11.5)],
  ['takes longer', 1, 1, createRead('n2', 11, 11.6)],
  ['was sent late', 0, 0, createRead('n2', 11, 11.1, { dueNs: 10e9 })],
  ['was sent late in the simulator', 1, 1, createRead('n2', 11, 11.1, { dueNs: 10e9 }), true],
])(
  'a read that %s is slow %i times, and stalled %i times',
  (...[, slow, stalled, read, isSimulated]) => {
    expect(measure(read, [], isSimulated).own).toMatchObject([{ slow, stalled }]);
  },
);

it('the overlapping faults are the injected ones of other kinds that share an instant', () => {
  const overlapping = ['kill n2 7', 'kill n2 13'].map((text) => parseWindow(text));
  const others = ['kill n2 6', 'kill n2 14', 'pause n2 11'].map((text) => parseWindow(text));
  const failed = withoutEffect(parseWindow('kill n2 11'));
  expect(listOverlapping(pause, [pause, ...overlapping, ...others, failed])).toEqual(overlapping);
});
