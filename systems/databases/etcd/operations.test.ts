import { describe, expect, it } from 'vitest';
import type { Op, Outcome } from '../../../core/event.ts';
import type { Json } from '../../../core/json.ts';
import type { CallResult } from './grpc-call.ts';
import { etcdOperation, classifyResult } from './operations.ts';
import { bytesField, message, numberField } from './protobuf.ts';

const op = (name: string, value: Json = null): Op => ({ op: name, key: 'k', value });
const answer = (...fields: Uint8Array[]): CallResult => ({ kind: 'ok', body: message(...fields) });
const status = (code: number, text: string): CallResult => ({ kind: 'status', code, text });
const found = (text: string): Uint8Array => bytesField(2, bytesField(5, text));

describe('an operation on etcd', () => {
  it.each<[string, Op, CallResult, Outcome]>([
    ['reads', op('read'), answer(found('5')), { phase: 'ok', value: 5 }],
    ['reads a missing key as null', op('read'), answer(), { phase: 'ok', value: null }],
    [
      'exposes a corrupt value',
      op('read'),
      answer(found('{')),
      { phase: 'ok', value: { unreadable: '{' } },
    ],
    ['writes', op('write', 5), answer(), { phase: 'ok', value: 5 }],
    [
      'compares and sets',
      op('cas', [1, 2]),
      answer(numberField(2, 1)),
      { phase: 'ok', value: [1, 2] },
    ],
    [
      'fails on a mismatch',
      op('cas', [1, 2]),
      answer(),
      { phase: 'fail', reason: 'mismatch', error: 'the value is not the expected one' },
    ],
    ['deletes', op('delete'), answer(numberField(2, 1)), { phase: 'ok', value: null }],
    [
      'is indeterminate for a write that etcd timed out',
      op('write', 5),
      status(14, 'etcdserver: request timed out'),
      { phase: 'info', reason: 'timeout', error: 'unavailable: etcdserver: request timed out' },
    ],
    [
      'fails definitely for a read with the same status',
      op('read'),
      status(14, 'etcdserver: leader changed'),
      { phase: 'fail', reason: 'unclear', error: 'unavailable: etcdserver: leader changed' },
    ],
    [
      'fails definitely if it was rejected before the proposal',
      op('write', 5),
      status(8, 'etcdserver: too many requests'),
      {
        phase: 'fail',
        reason: 'refused',
        error: 'resource exhausted: etcdserver: too many requests',
      },
    ],
    [
      'is indeterminate if another resource is exhausted',
      op('write', 5),
      status(8, 'grpc: received message larger than max'),
      {
        phase: 'info',
        reason: 'unclear',
        error: 'resource exhausted: grpc: received message larger than max',
      },
    ],
    [
      'is indeterminate for an unknown code',
      op('write', 5),
      status(99, 'x'),
      { phase: 'info', reason: 'unclear', error: 'code 99: x' },
    ],
    [
      'is indeterminate without a response',
      op('write', 5),
      { kind: 'lost', reason: 'timeout', error: 'r' },
      { phase: 'info', reason: 'timeout', error: 'r' },
    ],
    [
      'fails definitely if it was never sent',
      op('write', 5),
      { kind: 'unsent', error: 'r' },
      { phase: 'fail', reason: 'unreachable', error: 'r' },
    ],
    [
      'is indeterminate after a malformed response',
      op('cas', [1, 2]),
      { kind: 'ok', body: Uint8Array.of(0x0b) },
      {
        phase: 'info',
        reason: 'unclear',
        error: "not an answer of etcd's: expected a field of a known kind at byte 1, got tag 11",
      },
    ],
  ])('%s', (_, asked, result, outcome) => {
    const operation = etcdOperation(asked, false);
    expect(classifyResult(operation!, result)).toEqual(outcome);
  });

  it.each([op('append', 1), op('cas', 1)])('has no call for %j', (asked) => {
    expect(etcdOperation(asked, false)).toBeUndefined();
  });
});
