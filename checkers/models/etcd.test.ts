import { expect, it } from 'vitest';
import type { JsonObject } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import { createDecider } from '../linearizability/algorithm.ts';
import { type TimedOperation, operationsFrom } from '../linearizability/operations.ts';
import { applyEtcdRequest, emptyStore } from './etcd-store.ts';
import { createBundledModel } from './index.ts';

const pair = { Key: 'k', Value: { Value: 'v' } };
const { state } = applyEtcdRequest(emptyStore, {
  Type: 'txn',
  Txn: { OperationsOnSuccess: [{ Type: 'put-operation', Put: pair }] },
});

it.each<[JsonObject, boolean]>([
  [{ ModRevision: 2, Version: 1 }, true],
  [{ ModRevision: 2 }, true],
  [{ Version: 1 }, true],
  [{ ModRevision: 2, Version: 0 }, false],
  [{ ModRevision: 1 }, false],
])('compares only the numbers that a response has: %j', (numbers, isAllowed) => {
  const next = createBundledModel('etcd').step(state, {
    process: 0,
    op: 'request',
    key: null,
    input: { Type: 'range', Range: { Start: 'k' } },
    output: { Range: { KVs: [{ ...pair, ...numbers }], Count: 1 }, Revision: 2 },
    phase: 'ok',
  });
  expect(next).toEqual(isAllowed ? [state] : []);
});

it('hides the value of a single key under KeysOnly', () => {
  const request = { Type: 'range', Range: { Start: 'k', KeysOnly: true } };
  const { Range: range } = applyEtcdRequest(state, request).response;
  expect(range).toEqual({ KVs: [{ Key: 'k', Value: {}, ModRevision: 2, Version: 1 }], Count: 1 });
});

/** Transactions on 8 keys all time out, half of them without an effect. One read then shows the store. */
function generateOutage(seed: number, length: number): readonly TimedOperation[] {
  const rng = rngOf(seed, 'outage');
  const requests = Array.from({ length }, (_, at) => {
    const keys = rng.shuffle(['a', 'b', 'c', 'd', 'e', 'f', 'g', 'h']).slice(0, rng.int(1, 2));
    const puts = keys.map((Key) => ({
      Type: 'put-operation',
      Put: { Key, Value: { Hash: at + 1 } },
    }));
    return { Type: 'txn', Txn: { OperationsOnSuccess: puts } };
  });
  const last = rng
    .shuffle(requests)
    .slice(length / 2)
    .reduce((store, request) => applyEtcdRequest(store, request).state, emptyStore);
  const read = { Type: 'range', Range: { Start: 'a', End: 'z' } };
  return [...requests, read].map((input, at) => {
    const isRead = input === read;
    const output = isRead ? applyEtcdRequest(last, read).response : null;
    return {
      operation: {
        process: at,
        op: 'request',
        key: null,
        input,
        output,
        phase: isRead ? 'ok' : 'info',
      },
      calledAt: at,
      returnedAt: isRead ? at + 1 : Infinity,
    };
  });
}

it('finds out from one read which of 30 indeterminate transactions took effect', () => {
  for (let seed = 0; seed < 20; seed++) {
    const decider = createDecider(
      createBundledModel('etcd'),
      operationsFrom(generateOutage(seed, 30)),
      'auto',
    );
    expect(decider.run(100_000), `seed ${seed}`).toBe('valid');
  }
});
