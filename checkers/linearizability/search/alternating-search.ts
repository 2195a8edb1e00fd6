import { type BeamSearch, createBeamSearch } from './beam.ts';
import { type Frontier, createFrontier } from './breadth-first.ts';
import { countBitSetWords, getRowStride } from './configuration.ts';
import { createIndeterminateOperations } from './indeterminate.ts';
import { createCursor } from './cursor.ts';
import {
  type DepthFirstSearch,
  type SearchPosition,
  createDepthFirstSearch,
} from './depth-first.ts';
import type { SearchTables } from './search-tables.ts';
import type { CallIndex } from './call-index.ts';
import { createWindow } from './window.ts';

/**
 * `both` alternates between breadth-first and depth-first search. The others are for comparison.
 * With `beam`, depth-first search runs only after beam search has given up.
 */
export type SearchStrategy = 'both' | 'breadth' | 'depth' | 'beam';

export type SearchResult = 'valid' | 'invalid' | null;

export interface AlternatingSearch {
  /** The maximum number of returns passed. */
  farthest(): number;
  /** Whether both searches have reached the memory limit. */
  isFull(): boolean;
  /**
   * Runs until the result is known, the memory limit is reached, or both searches together have
   * taken `maxSteps`.
   */
  run(maxSteps: number): SearchResult;
}

export interface AlternatingSearchOptions {
  readonly strategy: SearchStrategy;
  readonly maxBytes: number;
}

const stepsPerTurn = 2000;
/**
 * Steps per return that breadth-first search may take before depth-first search gets a turn. Unused
 * steps accumulate up to a limit.
 */
const stepsPerLevel = 40;
const maxSavedSteps = 2000;
/** Most searches end within this many turns of depth-first search, and need no beam. */
const turnsWithoutBeam = 20;
/** Of depth-first and beam search, the one that is behind gets one in this many of their turns. */
const turnsPerRound = 4;

/**
 * Alternates between breadth-first and depth-first search. Breadth-first search runs alone while it
 * needs few steps per return. Otherwise depth-first search starts from its configurations, and the
 * two get equal time slices until one finishes. In a long search, depth-first search shares its
 * slices with a beam search. Slices do not depend on interruptions, so the
 * result and the step count are deterministic.
 */
export function createAlternatingSearch(
  tables: SearchTables,
  callIndex: CallIndex,
  options: AlternatingSearchOptions,
): AlternatingSearch {
  const { work, transitions, usedSets } = tables;
  const { strategy, maxBytes } = options;
  const breadthFirst = createBreadthFirst(tables, callIndex);
  let depthFirst: DepthFirstSearch | null = null;
  /**
   * The level from which depth-first search last reached the memory limit. It does not restart
   * there.
   */
  let fullAt = -1;
  let isBreadthFirstFull = false;
  let saved = maxSavedSteps;
  const hasBreadthFirst = strategy === 'both' || strategy === 'breadth';
  let isDepthFirstTurn = !hasBreadthFirst;
  let depthFirstTurns = 0;
  let beam: BeamSearch | null = null;
  let isBeamTurn = false;

  /** The step count and the breadth-first level at the start of this turn. */
  let turnBegan = 0;
  let levelBegan = 0;
  let isFull = false;

  const canRunDepthFirst = (): boolean => strategy !== 'breadth' && breadthFirst.level > fullAt;
  const canRunBreadthFirst = (): boolean => hasBreadthFirst && !isBreadthFirstFull;
  const isBeamDue = (): boolean => {
    if (strategy === 'depth' || (strategy === 'both' && ++depthFirstTurns <= turnsWithoutBeam))
      return false;
    if (beam === null || beam.farthest() < breadthFirst.level)
      beam = startBeam(tables, callIndex, breadthFirst);
    const isAhead = beam.farthest() > (depthFirst?.farthest() ?? 0);
    return strategy === 'beam' || isAhead === (depthFirstTurns % turnsPerRound !== 0);
  };
  const beginTurn = (): void => {
    isDepthFirstTurn =
      canRunDepthFirst() && (!canRunBreadthFirst() || (saved < 0 && !isDepthFirstTurn));
    isBeamTurn = isDepthFirstTurn && isBeamDue();
    turnBegan = work.steps;
    levelBegan = breadthFirst.level;
    if (!isDepthFirstTurn || (depthFirst !== null && depthFirst.farthest() >= breadthFirst.level))
      return;
    depthFirst = startDepthFirst(tables, callIndex, breadthFirst);
  };
  const endTurn = (): void => {
    if (isDepthFirstTurn && depthFirst !== null && 2 * depthFirst.bytes() > maxBytes) {
      fullAt = breadthFirst.level;
      depthFirst = null;
    }
    if (2 * breadthFirst.frontier.bytes() > maxBytes) isBreadthFirstFull = true;
    isFull =
      transitions.bytes() + usedSets.bytes() > maxBytes ||
      (!canRunDepthFirst() && !canRunBreadthFirst());
    if (isDepthFirstTurn) return;
    saved += stepsPerLevel * (breadthFirst.level - levelBegan) - (work.steps - turnBegan);
    saved = Math.min(saved, maxSavedSteps);
  };
  const runTurn = (maxSteps: number): SearchResult => {
    if (isBeamTurn && beam?.hasGivenUp() === false) return beam.run(maxSteps);
    return isDepthFirstTurn && depthFirst !== null
      ? depthFirst.run(maxSteps)
      : breadthFirst.run(maxSteps);
  };

  beginTurn();
  return {
    farthest: () => Math.max(breadthFirst.level, depthFirst?.farthest() ?? 0),
    isFull: () => isFull,
    run(maxSteps) {
      while (work.steps < maxSteps && !isFull) {
        const result = runTurn(Math.min(maxSteps, turnBegan + stepsPerTurn));
        if (result !== null) return result;
        if (work.steps < turnBegan + stepsPerTurn) continue;
        endTurn();
        beginTurn();
      }
      return null;
    },
  };
}

/** The breadth-first search of a call index. */
interface BreadthFirstSearch {
  readonly frontier: Frontier;
  /** The number of returns that it has passed. */
  readonly level: number;
  run(maxSteps: number): SearchResult;
}

function createBreadthFirst(tables: SearchTables, callIndex: CallIndex): BreadthFirstSearch {
  const { window, crashed, cursor } = createSearchPosition(tables, callIndex);
  const frontier = createFrontier(tables, window, crashed);
  let isInFlight = false;
  const self = {
    frontier,
    level: 0,
    run(maxSteps: number): SearchResult {
      while (self.level < callIndex.levels) {
        if (tables.work.steps >= maxSteps) return null;
        if (!isInFlight) {
          cursor.moveTo(self.level);
          const returning = callIndex.returning[self.level] as number;
          frontier.begin(callIndex.slotOf[returning] as number);
        }
        isInFlight = !frontier.advance(maxSteps);
        if (isInFlight) return null;
        if (frontier.count() === 0) return 'invalid';
        self.level++;
      }
      return 'valid';
    },
  };
  return self;
}

function startDepthFirst(
  tables: SearchTables,
  callIndex: CallIndex,
  { frontier, level }: BreadthFirstSearch,
): DepthFirstSearch {
  const depthFirst = createDepthFirstSearch(tables, createSearchPosition(tables, callIndex));
  depthFirst.start(level, frontier.rows(), frontier.live());
  return depthFirst;
}

function startBeam(
  tables: SearchTables,
  callIndex: CallIndex,
  { frontier, level }: BreadthFirstSearch,
): BeamSearch {
  const position = createSearchPosition(tables, callIndex);
  const stride = getRowStride(position.window.words);
  const rows = frontier.live().map((at) => frontier.rows().slice(at * stride, (at + 1) * stride));
  return createBeamSearch(tables, position, { level, rows });
}

function createSearchPosition(tables: SearchTables, callIndex: CallIndex): SearchPosition {
  const { classes, transitions, usedSets } = tables;
  const window = createWindow(classes, transitions, countBitSetWords(callIndex.slots));
  const crashed = createIndeterminateOperations(classes, transitions, usedSets);
  return { window, crashed, cursor: createCursor(callIndex, window, crashed) };
}
