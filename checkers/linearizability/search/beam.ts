import { sortIndexes } from '../../../core/collections/sort-indexes.ts';
import { createConfigurationSet } from './configuration-set.ts';
import { createConfigurationStack } from './configuration-stack.ts';
import { doneField, getRowStride, usedField } from './configuration.ts';
import type { SearchPosition } from './depth-first.ts';
import { createExpansion } from './expansion.ts';
import { operationKind } from './operation-classes.ts';
import type { SearchTables } from './search-tables.ts';

/** The configurations that have passed a number of returns. */
export interface Checkpoint {
  readonly level: number;
  readonly rows: readonly Int32Array[];
}

const minWidth = 16;
const maxWidth = 4096;
/** The factor by which the beam narrows at each return after the one at which it died out. */
const narrowing = 0.95;
const levelsPerCheckpoint = 8;
const maxCheckpoints = 256;

/** What a configuration gains by each operation that no longer needs a place, and loses by each that it has used up. */
const gains = { read: 1, update: 2, droppable: 0.3, write: -3, indeterminate: -3 };

export interface BeamSearch {
  /** The maximum number of returns passed. */
  farthest(): number;
  hasGivenUp(): boolean;
  /** Returns null after `maxSteps` steps in total, or if it gives up. */
  run(maxSteps: number): 'valid' | null;
}

/**
 * Beam search: a breadth-first search that keeps only the most promising configurations. With many
 * clients and values, breadth-first search has too many, and depth-first search never returns to an
 * early mistake. If the beam dies out, it goes back, further and wider each time.
 * It can find a linearization, but never prove that there is none.
 */
export function createBeamSearch(
  tables: SearchTables,
  position: SearchPosition,
  start: Checkpoint,
): BeamSearch {
  const search = searchBeam(tables, position, start);
  let farthest = start.level;
  let isFound: boolean | undefined;
  return {
    farthest: () => farthest,
    hasGivenUp: () => isFound === false,
    run(maxSteps) {
      while (isFound === undefined && tables.work.steps < maxSteps) {
        const next = search.next();
        if (next.done === true) isFound = next.value;
        else farthest = Math.max(farthest, next.value);
      }
      return isFound === true ? 'valid' : null;
    },
  };
}

/** Yields its level after each expansion, and returns whether it found a linearization. */
function* searchBeam(
  tables: SearchTables,
  position: SearchPosition,
  start: Checkpoint,
): Generator<number, boolean> {
  const { levels, slots } = position.cursor.callIndex;
  const advance = createAdvance(tables, position);
  const checkpoints = [start];
  let current = start;
  let width = minWidth;
  let failedAt = -1;
  while (current.level < levels) {
    current = { level: current.level + 1, rows: yield* advance(current, width) };
    if (current.rows.length === 0) {
      width *= 2;
      if (width > maxWidth) return false;
      failedAt = Math.max(failedAt, current.level);
      const level = failedAt - (slots / 2) * Math.log2(width / minWidth);
      checkpoints.length = Math.max(
        1,
        checkpoints.findLastIndex((each) => each.level <= level) + 1,
      );
      current = checkpoints.at(-1) ?? start;
    } else {
      if (current.level > failedAt) width = Math.max(minWidth, Math.floor(width * narrowing));
      if (current.level % levelsPerCheckpoint === 0) checkpoints.push(current);
      if (checkpoints.length > maxCheckpoints) checkpoints.shift();
    }
  }
  return true;
}

/** Creates the step that passes one return, and keeps at most `width` configurations at any time. */
function createAdvance(tables: SearchTables, position: SearchPosition) {
  const { window, crashed, cursor } = position;
  const { slotOf, returning } = cursor.callIndex;
  const stride = getRowStride(window.words);
  const expansion = createExpansion(tables, window, crashed);
  const createScore = createScoring(tables, position);
  const passed = createConfigurationStack(window.words);
  const waiting = createConfigurationStack(window.words);
  const seen = createConfigurationSet(tables, window);
  const sink = {
    pass: (row: Int32Array): void => passed.push(row, 0, 0),
    push: (row: Int32Array): void => waiting.push(row, 0, 0),
  };
  return function* ({ level, rows }: Checkpoint, width: number): Generator<number, Int32Array[]> {
    cursor.moveTo(level);
    seen.clear();
    const slot = slotOf[returning[level] as number] as number;
    const score = createScore(level);
    const takeBest = (from: typeof passed, fromLevel: number, count: number): Int32Array[] => {
      const costs = new Float64Array(from.height).map((_, at) => -score(from.rows, at * stride));
      const best: Int32Array[] = [];
      tables.work.steps += from.height;
      for (const at of sortIndexes(costs)) {
        if (best.length === count) break;
        if (seen.offer(from.rows, at * stride, fromLevel))
          best.push(from.rows.slice(at * stride, (at + 1) * stride));
      }
      from.clear();
      return best;
    };
    for (let open = rows, count = width; open.length > 0; count = Math.ceil(count / 2)) {
      for (const row of open) {
        tables.work.steps++;
        if (!expansion.passNow(row, 0, slot, sink)) expansion.expand(row, 0, slot, sink);
        yield level;
      }
      open = takeBest(waiting, level, count);
    }
    return takeBest(passed, level + 1, width);
  };
}

function createScoring({ usedSets }: SearchTables, { window, cursor }: SearchPosition) {
  const { operations, returning, slots } = cursor.callIndex;
  const levelOf = new Int32Array(operations);
  for (const [level, operation] of returning.entries()) levelOf[operation] = level;
  /** By bit of the done and the droppable set. */
  const weights = new Float64Array(64 * window.words);
  return (level: number) => {
    for (const slot of window.slots.subarray(0, window.open)) {
      const kind = window.kindAt[slot];
      const remaining = (levelOf[window.orderAt[slot] as number] as number) - level;
      // A read that returns soon has few other chances, and a write that returns soon has few other uses.
      const urgency = 1 / (1 + remaining / slots);
      weights[32 * window.words + slot] = gains.droppable * urgency;
      weights[slot] =
        kind === operationKind.blind
          ? gains.droppable * urgency + gains.write * (1 - urgency)
          : urgency * (kind === operationKind.read ? gains.read : gains.update);
    }
    return (rows: Int32Array, at: number): number => {
      let score = gains.indeterminate * usedSets.sizeOf(rows[at + usedField] as number);
      for (let word = 0; word < 2 * window.words; word++) {
        for (let bits = rows[at + doneField + word] as number; bits !== 0; bits &= bits - 1)
          score += weights[32 * word + 31 - Math.clz32(bits & -bits)] as number;
      }
      return score;
    };
  };
}
