import type { OpName } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';

/** Sequential operations on a new key, with their expected responses. */
export interface ProbeCase {
  readonly did: string;
  readonly steps: readonly ProbeStep[];
}

export interface ProbeStep {
  readonly op: OpName;
  readonly value: Json;
  readonly wanted: Expected;
}

export type Expected =
  | { readonly kind: 'done' }
  | { readonly kind: 'refused' }
  | { readonly kind: 'answer'; readonly value: Json }
  /** A set may be returned in any order. */
  | { readonly kind: 'elements'; readonly values: readonly Json[] };

const done = (op: OpName, value: Json): ProbeStep => ({ op, value, wanted: { kind: 'done' } });
const answer = (op: OpName, asked: Json, value: Json): ProbeStep => ({
  op,
  value: asked,
  wanted: { kind: 'answer', value },
});
const read = (value: Json): ProbeStep => answer('read', null, value);
const sum = (value: number): ProbeStep => answer('add-and-get', 1, value);
const append = ['append', 0, 1];

const increments = 'increment, increment again, then read';
/** The result of an increment is only one replica's view, or no sum at all if it is queued. */
const convergentIncrements: ProbeCase = {
  did: increments,
  steps: [done('add-and-get', 1), done('add-and-get', 1), read(2)],
};

const cases: readonly ProbeCase[] = [
  { did: 'write 1, then read', steps: [done('write', 1), read(1)] },
  { did: 'write 1, write 2, then read', steps: [done('write', 1), done('write', 2), read(2)] },
  {
    did: 'cas from 1 to 2 when the value is 1, then read',
    steps: [done('write', 1), done('cas', [1, 2]), read(2)],
  },
  {
    did: 'cas from 1 to 2 when the value is 3, then read',
    steps: [done('write', 3), { op: 'cas', value: [1, 2], wanted: { kind: 'refused' } }, read(3)],
  },
  {
    did: 'write 1, delete it, then read',
    steps: [done('write', 1), done('delete', null), read(null)],
  },
  {
    did: 'append 1, append 2, then read',
    steps: [done('append', 1), done('append', 2), read([1, 2])],
  },
  {
    did: 'add 1, add 2, then read',
    steps: [
      done('add', 1),
      done('add', 2),
      { op: 'read', value: null, wanted: { kind: 'elements', values: [1, 2] } },
    ],
  },
  { did: increments, steps: [sum(1), sum(2), read(2)] },
  {
    did: 'append 1 and read, in one transaction',
    steps: [answer('txn', [append, ['r', 0, null]], [append, ['r', 0, [1]]])],
  },
  {
    did: 'transfer 9 from an account with 5, then read it',
    steps: [
      done('open-accounts', { 0: 5 }),
      { op: 'transfer', value: { from: 0, to: 1, amount: 9 }, wanted: { kind: 'refused' } },
      answer('read-accounts', [0], { 0: 5 }),
    ],
  },
];

/**
 * Lists the smoke tests of `dtest try` that use only these operations. If they include `write`, a
 * new key must read as absent.
 */
export function listProbeCases(
  operations: readonly OpName[],
  { hasConvergentCounters = false } = {},
): readonly ProbeCase[] {
  const unwritten = { did: 'read a key that was never written', steps: [read(null)] };
  const promised = cases.map((each) =>
    hasConvergentCounters && each.did === increments ? convergentIncrements : each,
  );
  const all = operations.includes('write') ? [unwritten, ...promised] : promised;
  return all.filter(({ steps }) => steps.every(({ op }) => operations.includes(op)));
}
