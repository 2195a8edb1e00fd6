import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type History, historyOf, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import { linearizable } from './linearizability/index.ts';
import { createBundledModel } from './models/index.ts';
import { omitOperations } from './stale-reads.ts';
import { type Exchange, anyHistory } from './testing/any-history.ts';
import { isLinearizable } from './testing/brute-force.ts';
import { type Step, createHistory, read } from './testing/steps.ts';
import { checkAsCache, checkAsRegular } from './weak-registers.ts';

const model = createBundledModel('cas-register');
const regular = checkAsRegular(linearizable(model), null);
const cache = checkAsCache(linearizable(model), null);
const write = (value: Json, phase: Step['phase'] = 'ok'): Step => ({ op: 'write', value, phase });

it.each<[string, string, string, Step[]]>([
  [
    'reads that disagree about an open write',
    'valid',
    'valid',
    [write(1), write(2, 'info'), read(2), read(1)],
  ],
  ['a read of a replaced value', 'invalid', 'valid', [write(1), write(2), read(1)]],
  [
    'a lost value',
    'invalid',
    'valid',
    [write(1), read(null), { op: 'cas', value: [null, 2] }, read(2)],
  ],
  ['a read of a failed write', 'invalid', 'invalid', [write(1, 'fail'), read(1)]],
  ['a value that is written only later', 'invalid', 'invalid', [read(1), write(1)]],
])('%s: a regular register is %s, and a cache %s', async (_, asRegular, asCache, steps) => {
  const history = createHistory(steps);
  expect((await regular.check(history)).valid).toBe(asRegular);
  expect((await cache.check(history)).valid).toBe(asCache);
});

const value = fc.integer({ min: 1, max: 3 });
const key = fc.constantFrom('a', 'b');
const exchange = fc.oneof(
  fc.record({ key, value }).map((each): Exchange => ({ op: 'write', ...each, answer: each.value })),
  fc.record({ op: fc.constant('read'), key, value: fc.constant(null), answer: fc.option(value) }),
);

function listReads(history: History) {
  return operationsOf(history).filter(
    ({ invoke, complete }) => invoke.op === 'read' && complete?.phase === 'ok',
  );
}

it('a register is regular if each read alone is linearizable with the writes', async () => {
  await fc.assert(
    fc.property(anyHistory(exchange, 14), async (events) => {
      const history = historyOf(events);
      const reads = listReads(history);
      const isRegular = reads.every((own) =>
        isLinearizable(
          omitOperations(
            history,
            reads.filter((other) => other !== own),
          ),
          model,
        ),
      );
      expect((await regular.check(history)).valid === 'invalid').toBe(!isRegular);
    }),
  );
});

it('a cache is correct if each value that it returns had been sent in a write that did not fail', async () => {
  await fc.assert(
    fc.property(anyHistory(exchange), async (events) => {
      const history = historyOf(events);
      const writes = operationsOf(history).filter(
        ({ invoke, complete }) => invoke.op === 'write' && complete?.phase !== 'fail',
      );
      const isCorrect = listReads(history).every(
        ({ complete: result }) =>
          result?.value === null ||
          writes.some(
            ({ invoke }) =>
              invoke.key === result?.key &&
              invoke.value === result?.value &&
              invoke.index < result.index,
          ),
      );
      expect((await cache.check(history)).valid).toBe(isCorrect ? 'valid' : 'invalid');
    }),
  );
});
