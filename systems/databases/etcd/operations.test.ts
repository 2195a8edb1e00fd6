import { describe, expect, it } from 'vitest';
import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Json } from '../../../core/json.ts';
import type { CallResult } from './grpc-call.ts';
import { etcdOperation, classifyResult } from './operations.ts';
import { bytesField, message, numberField } from './protobuf.ts';

const op = (name: string, value: Json = null): Op => ({ op: name, key: 'k', value });
const answer = (...fields: Uint8Array[]): CallResult => ({ kind: 'ok', body: message(...fields) });
const status = (code: number, text: string): CallResult => ({ kind: 'status', code, text });
const found = (text: string): Uint8Array => bytesField(2, bytesField(5, text));
const ok = (value: Json): Outcome => ({ phase: 'ok', value });
const fail = (reason: string, error: string) => ({ phase: 'fail', reason, error }) as Outcome;
const info = (reason: string, error: string) => ({ phase: 'info', reason, error }) as Outcome;

describe('an operation on etcd', () => {
  it.each<[string, Op, CallResult, Outcome]>([
    ['reads', op('read'), answer(found('5')), ok(5)],
    ['reads a missing key as null', op('read'), answer(), ok(null)],
    ['exposes a corrupt value', op('read'), answer(found('{')), ok({ unreadable: '{' })],
    ['writes', op('write', 5), answer(), ok(5)],
    ['compares and sets', op('cas', [1, 2]), answer(numberField(2, 1)), ok([1, 2])],
    [
      'fails on a mismatch',
      op('cas', [1, 2]),
      answer(),
      fail('mismatch', 'the value is not the expected one'),
    ],
    ['deletes', op('delete'), answer(numberField(2, 1)), ok(null)],
    [
      'is indeterminate for a write that etcd timed out',
      op('write', 5),
      status(14, 'etcdserver: request timed out'),
      info('timeout', 'unavailable: etcdserver: request timed out'),
    ],
    [
      'fails definitely for a read with the same status',
      op('read'),
      status(14, 'etcdserver: leader changed'),
      fail('unclear', 'unavailable: etcdserver: leader changed'),
    ],
    [
      'fails definitely if it was rejected before the proposal',
      op('write', 5),
      status(8, 'etcdserver: too many requests'),
      fail('refused', 'resource exhausted: etcdserver: too many requests'),
    ],
    [
      'is indeterminate if another resource is exhausted',
      op('write', 5),
      status(8, 'grpc: received message larger than max'),
      info('unclear', 'resource exhausted: grpc: received message larger than max'),
    ],
    [
      'is indeterminate for an unknown code',
      op('write', 5),
      status(99, 'x'),
      info('unclear', 'code 99: x'),
    ],
    [
      'is indeterminate without a response',
      op('write', 5),
      { kind: 'lost', reason: 'timeout', error: 'r' },
      info('timeout', 'r'),
    ],
    [
      'fails definitely if it was never sent',
      op('write', 5),
      { kind: 'unsent', error: 'r' },
      fail('unreachable', 'r'),
    ],
    [
      'is indeterminate after a malformed response',
      op('cas', [1, 2]),
      { kind: 'ok', body: Uint8Array.of(0x0b) },
      info(
        'unclear',
        "not an answer of etcd's: expected a field of a known kind at byte 1, got tag 11",
      ),
    ],
  ])('%s', (_, asked, result, outcome) => {
    const operation = etcdOperation(asked, false);
    expect(classifyResult(operation!, result)).toEqual(outcome);
  });

  it.each([op('append', 1), op('cas', 1)])('has no call for %j', (asked) => {
    expect(etcdOperation(asked, false)).toBeUndefined();
  });
});
