import { expect, it } from 'vitest';
import type { JsonObject } from '../../core/json.ts';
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
