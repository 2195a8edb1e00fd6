import type { Op } from '../core/history/event.ts';
import type { Json } from '../core/json.ts';
import type { Probe } from '../core/workload/workload.ts';

type CreateProbe = (key: number, value: number) => Probe;

function read(key: number): Op {
  return { op: 'read', key, value: null };
}

/** Creates a smoke test for a register: a write, and the expected reads before and after it. */
export function probeRegister(key: number, value: number): Probe {
  return { write: { op: 'write', key, value }, read: read(key), before: [null], after: value };
}

/** Creates a register smoke test with a compare-and-set that must be rejected. */
export function probeCasRegister(key: number, value: number): Probe {
  const rejected = { op: 'cas', key, value: [value + 1, value + 2] };
  return { ...probeRegister(key, value), rejected };
}

/** Creates a smoke test for a counter: an increment, and the expected reads before and after it. */
export function probeCounter(key: number): Probe {
  const write = { op: 'add-and-get', key, value: 1 };
  return { write, read: read(key), before: [null, 0], after: 1 };
}

/**
 * Returns a factory of smoke tests for a set or list: `op` adds one element, and reads must show
 * the collection empty before and with that element after.
 */
export function probeCollection(op: 'add' | 'append'): CreateProbe {
  return (key, value) => ({
    write: { op, key, value },
    read: read(key),
    before: [null, []],
    after: [value],
  });
}

/**
 * Returns a factory of smoke tests that write a register (`w`) or append to a list (`append`) in a
 * transaction, with the expected reads before and after it.
 */
export function probeTransaction(action: 'w' | 'append'): CreateProbe {
  return (key, value) => {
    const found = (result: Json): Json => [['r', key, result]];
    return {
      write: { op: 'txn', value: [[action, key, value]] },
      read: { op: 'txn', value: found(null) },
      before: action === 'w' ? [found(null)] : [found(null), found([])],
      after: found(action === 'w' ? value : [value]),
    };
  };
}
