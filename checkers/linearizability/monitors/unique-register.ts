import type { Model } from '../../models/model.ts';
import type { Decider } from '../decider.ts';
import type { Operations } from '../operations.ts';
import { findFirstViolation } from './first-violation.ts';
import { type RegisterColumns, buildRegisterColumns } from './register-columns.ts';
import { type Zones, findZoneConflict, createZones } from './zones.ts';

/**
 * Decides a register whose written values are all different, as far as they were observed, in O(n
 * log n) for any number of overlapping or indeterminate operations. Null if the operations are not of
 * that kind.
 *
 * If the values are different, a read names the write that it saw. A *chain* has the write of a
 * value (or the initial value), the reads of it, the cas that replaced it, the reads of the new
 * value, and so on. No other chain can come in between, because its writes would hide the value for
 * good. Let f be the first return and s the last call in a chain. If f < s, the chain holds the
 * register at least from f to s: a *forward zone*. Otherwise the whole chain can happen at any one
 * moment from s to f: a *backward zone*. The history is linearizable exactly if
 * - every value that was read or expected was written, no value is replaced twice, and no chain is
 *   a cycle;
 * - no operation returns before an earlier one of its chain was called;
 * - forward zones do not overlap, and no backward zone lies within a forward one.
 *
 * The zones are from Gibbons and Korach, "Testing shared memories" (1997, section 4); the chains
 * extend them to cas. An operation of unknown outcome is known to have happened if an operation
 * that definitely happened observed its value, or one that follows from it. Any other can be left
 * out.
 */
export function createUniqueRegister(model: Model, operations: Operations): Decider | null {
  const columns = buildRegisterColumns(model, operations);
  if (columns === null) return null;
  const checkPrefix = (each: Operations): number | null => {
    const prefix = buildRegisterColumns(model, each);
    return prefix === null ? null : findViolation(prefix);
  };
  let steps = 0;
  let isValid = true;
  return {
    name: 'unique-register',
    steps: () => steps,
    stuck: () => (isValid ? null : findFirstViolation(operations, checkPrefix)),
    run() {
      steps = operations.length;
      isValid = findViolation(columns) === null;
      return isValid ? 'valid' : 'invalid';
    },
  };
}

/**
 * Returns null if the history is linearizable, or else an estimate of the first return that cannot
 * be linearized.
 */
function findViolation(columns: RegisterColumns): number | null {
  const { operations, observed, producers, values } = columns;
  const happened = markEffective(columns);
  if (typeof happened === 'number') return happened;
  const links = buildLinks(columns, happened);
  if (typeof links === 'number') return links;

  // Each chain begins with a different value.
  const zones = createZones(operations, values);
  let changesLeft = links.changes;
  for (let value = 0; value < values; value++) {
    const producer = producers[value] ?? -1;
    const isRoot = value === 0 || (happened[producer] === 1 && observed[producer] === -1);
    if (!isRoot) continue;
    const changes = followChain(columns, links, { root: value, zones });
    if (changes < 0) return zones.end();
    changesLeft -= changes;
  }
  // A change that is in no chain belongs to a cycle of cas.
  return changesLeft > 0 ? Infinity : findZoneConflict(zones);
}

/**
 * Marks the completed operations and, transitively, the writes that they observed. If one observed
 * a value that was never written, returns its return time instead.
 */
function markEffective({ operations, observed, producers }: RegisterColumns): Uint8Array | number {
  const happened = new Uint8Array(operations.length);
  for (let at = 0; at < operations.length; at++) {
    const returnedAt = operations.returns[at] as number;
    if (returnedAt === Infinity) continue;
    // If an operation that returned is marked, all that it needs is marked too.
    for (let needed = at; happened[needed] !== 1;) {
      happened[needed] = 1;
      const value = observed[needed] ?? -1;
      if (value <= 0) break;
      needed = producers[value] ?? -1;
      if (needed < 0) return returnedAt;
    }
  }
  return happened;
}

/** For each value, the operations that observed it; -1 for none. */
interface Links {
  /** The read that returned first, and the read that was called last. */
  readonly firstRead: Int32Array;
  readonly lastRead: Int32Array;
  /** The cas that replaced the value. */
  readonly replacer: Int32Array;
  /** The number of writes and cas that happened. */
  readonly changes: number;
}

/**
 * Links each value to its readers and its cas. If a value is replaced twice, returns the later
 * return time instead.
 */
function buildLinks(columns: RegisterColumns, happened: Uint8Array): Links | number {
  const { operations, observed, produced, values } = columns;
  const firstRead = new Int32Array(values).fill(-1);
  const lastRead = new Int32Array(values).fill(-1);
  const replacer = new Int32Array(values).fill(-1);
  let changes = 0;
  for (let at = 0; at < operations.length; at++) {
    if (happened[at] !== 1) continue;
    const value = observed[at] ?? -1;
    const returnedAt = operations.returns[at] as number;
    if (produced[at] !== -1) {
      changes++;
      if (value === -1) continue;
      const other = operations.returns[replacer[value] ?? -1];
      if (other !== undefined) return Math.max(returnedAt, other);
      replacer[value] = at;
      continue;
    }
    const first = operations.returns[firstRead[value] ?? -1];
    if (first === undefined || returnedAt < first) firstRead[value] = at;
    // Operations are in the order of their calls.
    lastRead[value] = at;
  }
  return { firstRead, lastRead, replacer, changes };
}

/**
 * Adds the zone of a chain, and returns the length of the chain; -1 if its order contradicts real
 * time.
 */
function followChain(
  { produced, producers }: RegisterColumns,
  { firstRead, lastRead, replacer }: Links,
  { root, zones }: { readonly root: number; readonly zones: Zones },
): number {
  zones.begin(root === 0);
  let changes = 0;
  for (let value = root; value >= 0;) {
    const producer = producers[value] ?? -1;
    if (producer >= 0) {
      changes++;
      if (!zones.add(producer, producer)) return -1;
    }
    const first = firstRead[value] ?? -1;
    const last = lastRead[value] ?? -1;
    if (first >= 0 && !zones.add(first, last)) return -1;
    value = produced[replacer[value] ?? -1] ?? -1;
  }
  return changes;
}
