import type { Grouping } from './grouping.ts';
import type { PreparedProblem } from './order-problem.ts';
import { type OrderState, keysWritten, phase, readersLeft } from './order-state.ts';
import { initial } from './registers.ts';

/**
 * Appends a transaction to the order under construction and, in a search for a serial order,
 * commits it at once. Under snapshot isolation, this performs only its reads.
 */
export function beginTransaction(state: OrderState, at: number): void {
  const { next, previous, status, prepared } = state;
  next[previous[at] ?? 0] = next[at] ?? 0;
  previous[next[at] ?? 0] = previous[at] ?? 0;
  countReaders(state, at, -1);
  status[at] = phase.begun;
  toggleHash(state, 2 * at);
  state.trail.push(2 * at);
  if (prepared.problem.moments === 'serial') commit(state, at);
  else setBegun(state, at, true);
}

/**
 * Returns whether a started transaction can commit: no other transaction still has to read a
 * version that it overwrites.
 */
export function canCommit(state: OrderState, at: number): boolean {
  return keysWritten(state.prepared, at).every((key) => readersLeft(state, key) === 0);
}

/** Commits all transactions that can commit. That never prevents another order. */
export function commitAll(state: OrderState): void {
  for (const at of [...state.begun]) if (canCommit(state, at)) commit(state, at);
}

function commit(state: OrderState, at: number): void {
  for (const version of versionsOf(state.prepared, at)) {
    const key = keyOf(state.prepared, version);
    state.replaced.push(state.current[key] ?? initial);
    setVersion(state, key, version);
  }
  countWaits(state, at, -1);
  if (state.prepared.problem.moments === 'snapshot') setBegun(state, at, false);
  state.status[at] = phase.over;
  state.done++;
  toggleHash(state, 2 * at + 1);
  state.trail.push(2 * at + 1);
}

/** Undoes all steps after the first `depth` ones. */
export function backtrackTo(state: OrderState, depth: number): void {
  while (state.trail.length > depth) {
    const step = state.trail.pop() ?? 0;
    const at = Math.floor(step / 2);
    if (step % 2 === 1) undoCommit(state, at);
    else undoBegin(state, at);
    toggleHash(state, step);
  }
}

function undoCommit(state: OrderState, at: number): void {
  const { prepared, status, rank } = state;
  for (const version of versionsOf(prepared, at).toReversed()) {
    setVersion(state, keyOf(prepared, version), state.replaced.pop() ?? initial);
  }
  countWaits(state, at, 1);
  if (prepared.problem.moments === 'snapshot') setBegun(state, at, true);
  status[at] = phase.begun;
  state.done--;
  state.returned = Math.min(state.returned, rank[at] ?? 0);
}

function undoBegin(state: OrderState, at: number): void {
  const { next, previous, status, prepared } = state;
  if (prepared.problem.moments === 'snapshot') setBegun(state, at, false);
  countReaders(state, at, 1);
  status[at] = phase.waiting;
  next[previous[at] ?? 0] = at;
  previous[next[at] ?? 0] = at;
}

/** Locks the keys that a transaction writes from its beginning to its commit. */
function setBegun(state: OrderState, at: number, open: boolean): void {
  if (open) state.begun.add(at);
  else state.begun.delete(at);
  for (const key of keysWritten(state.prepared, at)) state.locked[key] = open ? 1 : 0;
}

function countReaders({ prepared, left, leftOfInitial }: OrderState, at: number, by: number): void {
  const { readStart, readKey, readVersion } = prepared;
  const end = readStart[at + 1] ?? 0;
  for (let each = readStart[at] ?? 0; each < end; each++) {
    const key = readKey[each] ?? 0;
    const version = readVersion[each] ?? initial;
    if (version === initial) leftOfInitial[key] = (leftOfInitial[key] ?? 0) + by;
    else left[version] = (left[version] ?? 0) + by;
  }
}

function countWaits({ prepared, waits, hinted }: OrderState, at: number, by: number): void {
  count(prepared.needs.later, waits, { at, by });
  count(prepared.hints.later, hinted, { at, by });
}

function count(
  { start, rows }: Grouping,
  waits: Uint32Array,
  { at, by }: { readonly at: number; readonly by: number },
): void {
  const end = start[at + 1] ?? 0;
  for (let each = start[at] ?? 0; each < end; each++) {
    const after = rows[each] ?? 0;
    waits[after] = (waits[after] ?? 0) + by;
  }
}

function setVersion(state: OrderState, key: number, version: number): void {
  const steps = 2 * state.status.length;
  const before = state.current[key] ?? initial;
  if (before !== initial) toggleHash(state, steps + before);
  if (version !== initial) toggleHash(state, steps + version);
  state.current[key] = version;
}

function versionsOf({ problem }: PreparedProblem, at: number): Uint32Array {
  const { start, rows } = problem.accesses.writes.byWriter;
  return rows.subarray(start[at], start[at + 1]);
}

function keyOf({ problem }: PreparedProblem, version: number): number {
  return problem.accesses.registers.keyOf[version] ?? 0;
}

/**
 * Adds a fact to the hash, or removes it (Zobrist 1970). The hash has 96 bits, so that a collision
 * among a billion states has a probability of less than one in ten billion.
 */
function toggleHash({ hash }: OrderState, fact: number): void {
  for (let lane = 0; lane < hash.length; lane++) {
    let mixed = Math.imul(fact ^ (lane * 0x9e3779b9), 0x85ebca6b) + lane;
    mixed = Math.imul(mixed ^ (mixed >>> 13), 0xc2b2ae35);
    mixed = Math.imul(mixed ^ (mixed >>> 16), 0x27d4eb2f);
    hash[lane] = (hash[lane] ?? 0) ^ mixed ^ (mixed >>> 15);
  }
}
