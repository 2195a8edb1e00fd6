import { expect, it } from 'vitest';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { detectBlindReads } from './blind-reads.ts';

type Ended = readonly [op: string, phase: OpEvent['phase'], value: Json];

const summaryOf = (ended: readonly Ended[], reads?: readonly string[]): string | undefined => {
  const events = ended.map(([op, phase, value], index) => {
    return { index, timeNs: index, process: index, op, phase, value };
  });
  return detectBlindReads(historyOf(events), reads)?.summary;
};

const write: Ended = ['write', 'ok', 7];
const [empty, lost, found]: readonly Ended[] = [
  ['read', 'ok', null],
  ['read', 'fail', null],
  ['read', 'ok', 7],
] as const;

it('are reads that found nothing or failed although writes were acknowledged', () => {
  expect(summaryOf([empty, write, lost, lost])).toBe(
    '1 changes were acknowledged, but no read ever found a value (1 found nothing, 2 failed)',
  );
  const transactions: readonly Ended[] = [
    ['txn', 'ok', [['append', 1, 1]]],
    ['txn', 'fail', [['r', 1, null]]],
  ];
  expect(summaryOf(transactions)).toContain('(0 found nothing, 1 failed)');
  const stock = (phase: OpEvent['phase']): Ended => ['stock', phase, null];
  expect(summaryOf([write, stock('ok'), stock('fail')], ['stock'])).toBeDefined();
});

it.each<[string, readonly Ended[]]>([
  ['one read found a value', [write, lost, lost, lost, found]],
  ['one transaction found a value', [write, lost, ['txn', 'ok', [['r', 1, [2]]]]]],
  ['no read failed, as where all was deleted', [write, ['delete', 'ok', null], empty]],
  ['nothing was written', [empty, lost]],
])('are not reported if %s', (_, ended) => {
  expect(summaryOf(ended)).toBeUndefined();
});
