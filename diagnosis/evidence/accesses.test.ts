import { expect, it } from 'vitest';
import type { Operation } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import {
  type Access,
  countOccurrences,
  isRead,
  listKeys,
  listResults,
  listWrites,
} from './accesses.ts';
import { createLabel } from './witness.ts';

/** An operation on the key `k`. Without a result, it has failed. */
function createOperation(op: string, value: Json, result?: Json): Operation {
  const invoke = { index: 0, timeNs: 0, process: 0, phase: 'invoke', op, key: 'k', value } as const;
  return {
    invoke,
    complete: {
      ...invoke,
      phase: result === undefined ? 'fail' : 'ok',
      value: result === undefined ? value : result,
    },
  };
}

const format = (accesses: readonly Access[]): string =>
  accesses.map(({ key, value }) => `${key}=${JSON.stringify(value)}`).join(' ');
const steps: Json = [
  ['r', 'a', 1],
  ['read', 2, 3],
  ['append', 'b', 4],
  ['poll', { c: [] }],
  ['commit'],
];

it.each<[label: string, writes: string, results: string, Operation]>([
  ['write 5', 'k=5', '', createOperation('write', 5, 5)],
  ['write 6', 'k=6', '', createOperation('write', 6, null)],
  ['add 1 → 7', 'k=1', '', createOperation('add', 1, 7)],
  ['append [1, 2]', 'k=[1,2]', '', createOperation('append', [1, 2], [1, 2])],
  ['read → 5', '', 'k=5', createOperation('read', null, 5)],
  ['read', '', '', createOperation('read', null)],
  ['contains 5 → 5', '', 'k=5', createOperation('contains', 5, 5)],
  ['poll → [1]', '', 'k=[1]', createOperation('poll', { from: 0 }, [1])],
  ['watch → [1]', '', '', createOperation('watch', null, [1])],
  ['dequeue → 5', '', 'k=5', createOperation('dequeue', null, 5)],
  ['cas [1, 2]', 'k=2', 'k=1', createOperation('cas', [1, 2], [1, 2])],
  ['cas [1, 3]', 'k=3', '', createOperation('cas', [1, 3])],
  ['cas 4', 'k=4', '', createOperation('cas', 4, 4)],
  [
    'txn [["r", "a", 1], ["read", 2, 3], ["append", "b", 4], ["poll", {c: []}], ["commit"]]',
    'b=4',
    'a=1 2=3',
    createOperation('txn', steps, steps),
  ],
  [
    'read → [… 1 more, 1, 2, 3, 4, 5, 6, 7, 8]',
    '',
    'k=[0,1,2,3,4,5,6,7,8]',
    createOperation('read', null, [0, 1, 2, 3, 4, 5, 6, 7, 8]),
  ],
  [
    'read → [1, 2, 3, 4, 5, 6, 7, 8]',
    '',
    'k=[1,2,3,4,5,6,7,8]',
    createOperation('read', null, [1, 2, 3, 4, 5, 6, 7, 8]),
  ],
])('%s writes "%s" and shows "%s"', (label, writes, results, operation) => {
  expect(createLabel(operation)).toBe(label);
  expect([format(listWrites(operation)), format(listResults(operation))]).toEqual([
    writes,
    results,
  ]);
});

it('a transaction has the keys of its steps, and is a read only if all of them are', () => {
  const reading = createOperation('txn', [['r', 'a', null]], []);
  const updating = createOperation('txn', steps, steps);
  expect([listKeys(updating), listKeys(createOperation('write', [['r', 'a']]))]).toEqual([
    ['a', '2', 'b'],
    ['k'],
  ]);
  expect([isRead(reading), isRead(updating)]).toEqual([true, false]);
});

it.each<[Json, Access, number | null]>([
  [5, { key: 'k', value: 5 }, 1],
  [6, { key: 'k', value: 5 }, 0],
  [5, { key: 'other', value: 5 }, null],
  [[5, 6, 5], { key: 'k', value: 5 }, 2],
  [[5, 6], { key: 'k', value: [5, 6] }, 1],
  [{ a: 1 }, { key: 'k', value: { a: 2 } }, 0],
])('a read of %j has %j this often: %s', (result, access, expected) => {
  expect(countOccurrences(createOperation('read', null, result), access)).toBe(expected);
});
