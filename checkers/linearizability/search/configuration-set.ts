import { growArray, getRowStride } from './configuration.ts';
import { type Dominance, createDominance } from './dominance.ts';
import type { SearchTables } from './search-tables.ts';
import { type RowKeys, createRowKeys } from './row-keys.ts';
import type { Window } from './window.ts';
import type { Work } from './work.ts';

/** A set of configurations that rejects duplicates and dominated configurations. */
export interface ConfigurationSet {
  /** The number of rows, with those that a later one dominates. */
  count(): number;
  rows(): Int32Array;
  bytes(): number;
  /** Adds a configuration; false if it is not needed. The window must be at the same level. */
  offer(row: Int32Array, at: number, level: number): boolean;
  isDominated(index: number): boolean;
  clear(): void;
}

/** Maximum comparisons per new configuration. Missing a dominated one costs only time. */
const maxComparisons = 160;
const comparisonsPerStep = 8;
const firstCapacity = 16;

/** Marks a dominated row: its value in `following` is this or less. */
const dominated = -2;
/** The result of `compare` if a row of the group dominates the new one. */
const rejected = -9;

interface Table {
  readonly keys: RowKeys;
  readonly dominates: Dominance;
  readonly work: Work;
  readonly stride: number;
  count: number;
  rows: Int32Array;
  levels: Int32Array;
  groupHashes: Int32Array;
  /**
   * For each row, the next row of its group; -1 at the end of the group, `dominated` or less for a
   * dominated row.
   */
  following: Int32Array;
  /**
   * Two hash tables with open addressing: `exact` finds a row by its content, and the other finds
   * the first row of a group. An entry is the index of a row plus one plus `forgotten`. Entries up
   * to `forgotten` are free.
   */
  exact: Int32Array;
  groups: Int32Array;
  forgotten: number;
}

/** Creates a set of search configurations (partial linearizations) that omits dominated ones. */
export function createConfigurationSet(
  { usedSets, work }: SearchTables,
  window: Window,
): ConfigurationSet {
  const stride = getRowStride(window.words);
  const table: Table = {
    keys: createRowKeys(window),
    dominates: createDominance(window, usedSets),
    work,
    stride,
    count: 0,
    rows: new Int32Array(firstCapacity * stride),
    levels: new Int32Array(firstCapacity),
    groupHashes: new Int32Array(firstCapacity),
    following: new Int32Array(firstCapacity),
    exact: new Int32Array(4 * firstCapacity),
    groups: new Int32Array(4 * firstCapacity),
    forgotten: 0,
  };
  return {
    count: () => table.count,
    rows: () => table.rows,
    bytes: () => 4 * (table.rows.length + 3 * table.levels.length + 2 * table.exact.length),
    offer: (row, at, level) => offer(table, row, at, level),
    isDominated: (index) => (table.following[index] as number) <= dominated,
    clear: () => clear(table),
  };
}

function offer(table: Table, row: Int32Array, at: number, level: number): boolean {
  table.work.steps++;
  const { keys, exact, groups, forgotten, levels, rows, stride } = table;
  const mask = exact.length - 1;
  let bucket = keys.hash(row, at, level) & mask;
  for (; (exact[bucket] as number) > forgotten; bucket = (bucket + 1) & mask) {
    const index = (exact[bucket] as number) - forgotten - 1;
    if (levels[index] === level && keys.isSame(rows, index * stride, row, at)) return false;
  }
  const hash = keys.groupHash(row, at, level);
  let head = hash & mask;
  let first = -1;
  for (; (groups[head] as number) > forgotten; head = (head + 1) & mask) {
    const index = (groups[head] as number) - forgotten - 1;
    if (levels[index] !== level || !keys.isSameGroup(rows, index * stride, row, at)) continue;
    first = compare(table, index, row, at);
    if (first === rejected) return false;
    break;
  }
  const index = append(table, row, at);
  table.levels[index] = level;
  table.groupHashes[index] = hash;
  table.following[index] = first;
  exact[bucket] = forgotten + index + 1;
  groups[head] = forgotten + index + 1;
  if (2 * table.count > exact.length) rehash(table);
  return true;
}

/**
 * Compares a new row with its group and removes the rows that it dominates. Returns the first row
 * of the group, -1 if none is left, or `rejected`.
 */
function compare(table: Table, first: number, row: Int32Array, at: number): number {
  const { rows, following, stride, dominates, work } = table;
  let head = first;
  let before = -1;
  let comparisons = 0;
  for (let index = first; index >= 0 && comparisons < maxComparisons; comparisons++) {
    const next = following[index] as number;
    if (dominates(rows, index * stride, row, at)) {
      head = rejected;
      break;
    }
    if (dominates(row, at, rows, index * stride)) {
      if (before < 0) head = next;
      else following[before] = next;
      following[index] = dominated;
    } else before = index;
    index = next;
  }
  work.steps += (comparisons / comparisonsPerStep) | 0;
  return head;
}

function append(table: Table, row: Int32Array, at: number): number {
  const { stride } = table;
  const index = table.count++;
  if (index >= table.levels.length) {
    table.levels = growArray(table.levels, index + 1);
    table.groupHashes = growArray(table.groupHashes, index + 1);
    table.following = growArray(table.following, index + 1);
    table.rows = growArray(table.rows, table.levels.length * stride);
  }
  const { rows } = table;
  const start = index * stride;
  for (let field = 0; field < stride; field++) rows[start + field] = row[at + field] as number;
  return index;
}

function rehash(table: Table): void {
  const { keys, rows, levels, stride, forgotten, groupHashes } = table;
  const heads = table.groups.filter((entry) => entry > forgotten);
  const exact = new Int32Array(2 * table.exact.length);
  const groups = new Int32Array(exact.length);
  const mask = exact.length - 1;
  for (let index = 0; index < table.count; index++) {
    let bucket = keys.hash(rows, index * stride, levels[index] as number) & mask;
    while (exact[bucket] !== 0) bucket = (bucket + 1) & mask;
    exact[bucket] = forgotten + index + 1;
  }
  for (const entry of heads) {
    let bucket = (groupHashes[entry - forgotten - 1] as number) & mask;
    while (groups[bucket] !== 0) bucket = (bucket + 1) & mask;
    groups[bucket] = entry;
  }
  table.exact = exact;
  table.groups = groups;
}

/** Clears the tables in O(1) by raising `forgotten` above all entries. */
function clear(table: Table): void {
  table.forgotten += table.count;
  table.count = 0;
  if (table.forgotten < 0x40000000) return;
  table.forgotten = 0;
  table.exact.fill(0);
  table.groups.fill(0);
}
