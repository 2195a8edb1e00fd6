import type { Model, ModelOperation } from '../../models/model.ts';
import { type Frontier, createFrontier } from './breadth-first.ts';
import { doneField, hasBit, setBit, stateField, getRowStride, usedField } from './configuration.ts';
import { type IndeterminateOperations, createIndeterminateOperations } from './indeterminate.ts';
import { type SearchTables, createSearchTables } from './search-tables.ts';
import { type Window, createWindow } from './window.ts';

/**
 * Incremental breadth-first search of a history that is still being written. Operations arrive in
 * order, with known outcomes. Memory grows with the open operations, possible states and
 * indeterminate operations, but not with the history's length.
 */
export interface LiveSearch {
  /** The number of open operations. */
  open(): number;
  bytes(): number;
  /** Adds an operation that will return, and returns its slot. */
  call(operation: ModelOperation): number;
  /** Adds an operation that may take effect at any time from now on. */
  crash(operation: ModelOperation): void;
  /**
   * Processes an operation's return. `impossible` means that it cannot be linearized;
   * `statesBefore` then returns the states that were possible before it. Null means that `maxSteps`
   * was exceeded, and the search cannot continue.
   */
  finish(slot: number, maxSteps: number): ReturnResult;
  /** The steps of the last `finish`. */
  steps(): number;
  statesBefore(): readonly unknown[];
  /** Returns everything that is needed to continue later, as plain data. */
  save(): SearchSnapshot;
}

export type ReturnResult = 'passed' | 'impossible' | null;

/** A snapshot of a search, without its caches. */
export interface SearchSnapshot {
  readonly configurations: readonly SavedConfiguration[];
  readonly open: readonly { readonly slot: number; readonly operation: ModelOperation }[];
  readonly crashed: readonly { readonly operation: ModelOperation; readonly count: number }[];
}

interface SavedConfiguration {
  readonly state: unknown;
  /** Indexes into `SearchSnapshot.crashed`, one per use. */
  readonly used: readonly number[];
  readonly done: readonly number[];
  readonly droppable: readonly number[];
}

/**
 * The tables are compacted when they have more entries than this plus a multiple of those in use.
 */
const minEntriesToCompact = 512;
const compactionFactor = 8;

/**
 * Creates a saved search state from which an incremental linearizability search can start: the
 * given possible model states, with no pending operations.
 */
export function createSnapshot(states: readonly unknown[]): SearchSnapshot {
  const configurations = states.map((state) => {
    return { state, used: nothing, done: nothing, droppable: nothing };
  });
  return { configurations, open: nothing, crashed: nothing };
}

/** A shared empty array, because there may be a snapshot for each of a million keys. */
const nothing: readonly never[] = [];

/** Creates an incremental linearizability search for a history that is still being written. */
export function createLiveSearch(model: Model, start: SearchSnapshot): LiveSearch {
  let search = restore(model, start, wordsForOpen(start));
  let order = start.open.length;
  let steps = 0;

  const rebuild = (words: number): void => {
    search = restore(model, save(search), words);
    order = search.window.open;
  };
  return {
    open: () => search.window.open,
    bytes: () =>
      search.frontier.bytes() + search.tables.usedSets.bytes() + search.tables.transitions.bytes(),
    steps: () => steps,
    call(operation) {
      let slot = findFreeSlot(search.window);
      if (slot < 0) {
        slot = 32 * search.window.words;
        rebuild(search.window.words + 1);
      }
      search.window.enter(slot, search.tables.classes.classOf(operation), order++);
      return slot;
    },
    crash: (operation) => search.crashed.add(search.tables.classes.classOf(operation)),
    finish(slot, maxSteps) {
      const { frontier, tables, window } = search;
      const before = tables.work.steps;
      frontier.begin(slot);
      const isPassed = frontier.advance(before + maxSteps);
      steps = tables.work.steps - before;
      if (!isPassed) return null;
      if (frontier.count() === 0) return 'impossible';
      window.leave(slot);
      if (needsCompaction(search)) rebuild(window.words);
      return 'passed';
    },
    statesBefore: () => {
      const { frontier, tables } = search;
      const numbers = new Set(frontier.statesBefore());
      return [...numbers].map((each) => tables.transitions.stateAt(each));
    },
    save: () => save(search),
  };
}

interface SearchState {
  readonly tables: SearchTables;
  readonly window: Window;
  readonly crashed: IndeterminateOperations;
  readonly frontier: Frontier;
}

function restore(model: Model, saved: SearchSnapshot, words: number): SearchState {
  const tables = createSearchTables(model);
  const { classes, transitions, usedSets } = tables;
  const window = createWindow(classes, transitions, words);
  const crashed = createIndeterminateOperations(classes, transitions, usedSets);
  for (const [order, { slot, operation }] of saved.open.entries()) {
    window.enter(slot, classes.classOf(operation), order);
  }
  for (const { operation, count } of saved.crashed) {
    const operationClass = classes.classOf(operation);
    for (let each = 0; each < count; each++) crashed.add(operationClass);
  }
  const rows = saved.configurations.map(({ state, used, done, droppable }) => {
    const row = new Int32Array(getRowStride(words));
    row[stateField] = transitions.numberOf(state);
    row[usedField] = used.reduce((set, each) => usedSets.plus(set, each), usedSets.none);
    for (const slot of done) setBit(row, doneField, slot);
    for (const slot of droppable) setBit(row, doneField + words, slot);
    return row;
  });
  return { tables, window, crashed, frontier: createFrontier(tables, window, crashed, rows) };
}

/**
 * Takes a snapshot, omitting the indeterminate operations that every configuration has already
 * used.
 */
function save({ tables, window, crashed, frontier }: SearchState): SearchSnapshot {
  const { classes, transitions, usedSets } = tables;
  const stride = getRowStride(window.words);
  const open = Array.from(window.slots.subarray(0, window.open), (slot) => {
    return { slot, operation: classes.exampleOf(window.classAt[slot] as number) };
  });
  const rows = frontier.rows();
  const starts = frontier.live().map((index) => index * stride);
  const usedIn = (at: number): number => rows[at + usedField] as number;
  const gone = Array.from({ length: crashed.count() }, (_, each) =>
    Math.min(...starts.map((at) => usedSets.countOf(usedIn(at), each))),
  );
  const left = gone.map((count, each) => crashed.available(each) - count);
  const places = left.map((_, each) => left.slice(0, each).filter((count) => count > 0).length);
  const slotsWith = (from: number): number[] =>
    open.map(({ slot }) => slot).filter((slot) => hasBit(rows, from, slot));
  return {
    open,
    crashed: [...left.entries()]
      .filter(([, count]) => count > 0)
      .map(([each, count]) => {
        return { operation: classes.exampleOf(crashed.classAt(each)), count };
      }),
    configurations: starts.map((at) => ({
      state: transitions.stateAt(rows[at + stateField] as number),
      used: withoutGone(usedSets.membersOf(usedIn(at)), gone).map((each) => places[each] as number),
      done: slotsWith(at + doneField),
      droppable: slotsWith(at + doneField + window.words),
    })),
  };
}

function withoutGone(members: Int32Array, gone: readonly number[]): number[] {
  const seen = new Map<number, number>();
  return [...members].filter((each) => {
    const count = seen.get(each) ?? 0;
    seen.set(each, count + 1);
    return count >= (gone[each] ?? 0);
  });
}

function needsCompaction({ tables, window, crashed, frontier }: SearchState): boolean {
  const known = tables.transitions.states() + tables.classes.count() + tables.usedSets.count();
  const inUse = frontier.count() + window.open + crashed.count();
  return known > minEntriesToCompact + compactionFactor * inUse;
}

function findFreeSlot(window: Window): number {
  for (let word = 0; word < window.words; word++) {
    const taken =
      (window.reads[word] as number) |
      (window.blinds[word] as number) |
      (window.updates[word] as number);
    if (taken !== -1) return 32 * word + 31 - Math.clz32(~taken & (taken + 1));
  }
  return -1;
}

function wordsForOpen({ open }: SearchSnapshot): number {
  return Math.max(1, ...open.map(({ slot }) => (slot >> 5) + 1));
}
