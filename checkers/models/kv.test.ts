import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { linearizable } from '../linearizability/linearizable.ts';
import { anyHistory } from '../testing/any-history.ts';
import { createModel } from './index.ts';

const call = (op: string, inputs: readonly Json[], outputs: readonly Json[]) =>
  fc.record({
    op: fc.constant(op),
    key: fc.constant('k'),
    value: fc.constantFrom(...inputs),
    answer: fc.constantFrom(...outputs),
  });

it('the optional hooks do not change the verdict if updates have results', async () => {
  const calls = fc.oneof(
    call('put', ['a', 'b'], [null]),
    call('get', [null], [null, 'a', 'ac']),
    call('delete', [null], [{ existed: true }, { existed: false }, { previous: 'a' }]),
    call('append', ['c'], [null, { new: 'ac' }, { previous: 'b' }, { length: 2 }]),
  );
  const seen = new Set<string>();
  const property = fc.property(anyHistory(calls), async (events) => {
    const model = createModel('kv');
    const plain = { ...model };
    for (const hook of ['blind', 'effect', 'unobservable', 'view', 'origin'])
      Reflect.deleteProperty(plain, hook);
    const { valid } = await linearizable(plain, { algorithm: 'porcupine' }).check(
      historyOf(events),
    );
    expect((await linearizable(model).check(historyOf(events))).valid).toBe(valid);
    seen.add(valid);
  });
  await fc.assert(property, { numRuns: 300 });
  expect(seen).toEqual(new Set(['valid', 'invalid']));
});
