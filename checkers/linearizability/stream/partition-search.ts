import type { Model, ModelOperation } from '../../models/model.ts';
import {
  type LiveSearch,
  type SearchSnapshot,
  createLiveSearch,
  createSnapshot,
} from '../search/live-search.ts';

/**
 * The search of one partition. It is loaded only while operations overlap, because setup is most of
 * its cost.
 */
export interface PartitionSearch extends Omit<LiveSearch, 'open' | 'save'> {
  isLoaded(): boolean;
  /** Saves the search as plain data, to free memory. */
  unload(): void;
  /** Discards the search to free its memory. */
  drop(): void;
  /** Returns the snapshot to resume from. Valid only while nothing is open or loaded. */
  saved(): SearchSnapshot;
}

/** With more states than this, or with indeterminate operations, the search is faster. */
const maxDirectStates = 100;

/**
 * Creates the incremental linearizability search of one sub-history (usually one key's). The full
 * search is built only when operations overlap, and can be unloaded to save memory.
 */
export function createPartitionSearch(model: Model, start: SearchSnapshot): PartitionSearch {
  let saved = start;
  let loaded: LiveSearch | null = null;
  /** The only open operation. If it stays alone until it returns, it needs no search. */
  let alone: ModelOperation | null = null;
  let before: readonly unknown[] = [];
  const load = (): LiveSearch => {
    loaded ??= createLiveSearch(model, saved);
    if (alone !== null) loaded.call(alone);
    alone = null;
    return loaded;
  };
  return {
    isLoaded: () => loaded !== null,
    bytes: () => loaded?.bytes() ?? 0,
    steps: () => loaded?.steps() ?? before.length,
    statesBefore: () => loaded?.statesBefore() ?? before,
    saved: () => saved,
    crash: (operation) => load().crash(operation),
    call(operation) {
      const isSimple = saved.crashed.length === 0 && saved.configurations.length <= maxDirectStates;
      if (loaded !== null || alone !== null || !isSimple) return load().call(operation);
      alone = operation;
      return firstSlot;
    },
    finish(slot, maxSteps) {
      if (alone === null) return load().finish(slot, maxSteps);
      before = saved.configurations.map(({ state }) => state);
      saved = createSnapshot(statesAfter(model, before, alone));
      alone = null;
      return saved.configurations.length > 0 ? 'passed' : 'impossible';
    },
    unload() {
      saved = loaded?.save() ?? saved;
      loaded = null;
    },
    drop() {
      loaded = null;
    },
  };
}

/** The slot that a search without open operations assigns first. */
const firstSlot = 0;

/** Returns the possible states after an operation that overlaps no other. */
function statesAfter(
  model: Model,
  before: readonly unknown[],
  operation: ModelOperation,
): readonly unknown[] {
  const after = before.flatMap((state) => model.step(state, operation));
  if (after.length < 2) return after;
  return [...new Map(after.map((state) => [model.stateKey(state), state])).values()];
}
