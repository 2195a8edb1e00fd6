import { expect, it } from 'vitest';
import type { HistoryEvent } from '../../core/history/event.ts';
import { createTraits } from '../../core/system/defaults.ts';
import type { Recorder } from '../recorder.ts';
import { findSoleWriter } from './sole-writer.ts';

/** Each word is an event, 200 ms after the last: `n1` accepts a write, `n1>n2` by a redirect, `n1!` refuses it. */
function findIn(words: string): string | undefined {
  const events = words.split(' ').map((word, index): HistoryEvent => {
    const common = { index, timeNs: index * 200e6, value: 1 };
    if (word === 'fault')
      return { ...common, process: 'nemesis', fault: 'kill', faultId: 0, phase: 'begin' };
    const [node = '', answeredBy] = word.replace('!', '').split('>');
    const phase = word.endsWith('!') ? 'fail' : 'ok';
    return {
      ...common,
      process: 0,
      op: 'write',
      key: 0,
      node,
      phase,
      ...(answeredBy && { raw: { request: '', answeredBy } }),
    };
  });
  const recorder = { countEvents: () => events.length, since: (at: number) => events.slice(at) };
  return findSoleWriter(['n1', 'n2', 'n3'], {
    recorder: recorder as unknown as Recorder,
    traits: createTraits(),
  });
}

it.each([
  ['the others refuse', 'n2 n1! n3! n2', 'n2'],
  ['the others redirect', 'n2 n1>n2 n3>n2 n2', 'n2'],
  ['it has taken over', 'n1 fault n2 n1! n3! n2', 'n2'],
  ['the others forward', 'n2 n1 n3 n2', undefined],
  ['a node was never asked', 'n2 n1! n2 n2', undefined],
  ['it has only just begun to respond', 'n1 fault n1! n3! n2', undefined],
  ['a fault may have ended its term', 'n2 n1! n3! n2 fault', undefined],
])('the node that alone accepts writes, if %s (%s), is %s', (_, events, writer) => {
  expect(findIn(events)).toBe(writer);
});
