import type { Work } from '../work.ts';
import { beginTransaction, commitAll, backtrackTo } from './order-moves.ts';
import { type OrderProblem, prepareProblem } from './order-problem.ts';
import {
  type OrderState,
  canBegin,
  createOrderState,
  findHorizon,
  phase,
  listWaiting,
} from './order-state.ts';
import type { Budget } from './path-finder.ts';

/** The result of a search. */
export type OrderResult =
  /**
   * The order: `2t` when transaction `t` reads (or takes effect, in a serial order), `2t + 1` when
   * it commits.
   */
  | { readonly kind: 'order'; readonly steps: readonly number[] }
  /**
   * No order explains the reads. The longest one has `most` transactions, and `stuck` cannot
   * follow.
   */
  | {
      readonly kind: 'none';
      readonly members: number;
      readonly most: number;
      readonly stuck: number;
    }
  /** The search reached a limit. */
  | { readonly kind: 'unknown'; readonly members: number; readonly most: number };

export interface SearchLimits extends Budget {
  /** The search gives up after this many steps that have led to no longer order. Default: no limit. */
  readonly maxStalledSteps?: number;
}

/** A choice point, at which several transactions could come next. */
interface ChoicePoint {
  readonly depth: number;
  readonly options: readonly number[];
  next: number;
}

/** Maximum number of choice points. Beyond it, the older half is discarded. */
const maxChoicePoints = 200_000;

/** Steps between two `yield`s. */
const stepsPerSlice = 20_000;

/** Maximum number of memoized dead ends. */
const maxDeadEnds = 1_000_000;

/**
 * The candidates for the next position if real time does not matter. Up to `all` transactions, the
 * search tries every one. In larger histories it first tries those that real time allows, and only
 * if none of them is possible the others, up to `beyond` in the order of their calls.
 */
const maxCandidates = { all: 500, beyond: 2000 } as const;

/**
 * Searches for an order of the transactions in which every read sees the version that its key has
 * at that moment. A transaction can come next if the versions that it read are there, and if no
 * other transaction still has to read a version that it replaces. A transaction that only reads, or
 * only writes keys that it read, is appended at once, because no other could come in between. So
 * only blind writes at the same time need a choice; the one with the earliest deadline is tried
 * first. If the first choices are right, time is nearly linear; it is exponential in the number of
 * simultaneous blind writes.
 */
export function* searchOrder(problem: OrderProblem, budget: SearchLimits): Work<OrderResult> {
  const state = createOrderState(prepareProblem(problem));
  const members = state.prepared.members.length;
  const search: Search = { state, budget, forks: [], deadEnds: new Set(), partial: false };
  let most = -1;
  let stuck = 0;
  let stepsLeft = budget.steps;
  let bytesHeld = 0;
  let furthest = { done: -1, stepsLeft };
  for (;;) {
    if (stepsLeft - budget.steps > stepsPerSlice) {
      const bytes = bytesOf(search);
      yield { steps: stepsLeft - budget.steps, bytes: bytes - bytesHeld };
      [stepsLeft, bytesHeld] = [budget.steps, bytes];
    }
    commitAll(state);
    if (state.done === members) return { kind: 'order', steps: state.trail };
    const options = listCandidates(search);
    if (state.done > furthest.done) furthest = { done: state.done, stepsLeft: budget.steps };
    const hasStalled = furthest.stepsLeft - budget.steps > (budget.maxStalledSteps ?? Infinity);
    if (budget.steps < 0 || hasStalled) return { kind: 'unknown', members, most };
    if (options.length === 0 && state.done > most) {
      most = state.done;
      stuck = findFirstUnfinished(state);
    }
    if (options.length > 0 && !isDeadEnd(search, options)) advance(search, options);
    else if (!backtrack(search)) {
      return search.partial
        ? { kind: 'unknown', members, most }
        : { kind: 'none', members, most, stuck };
    }
  }
}

interface Search {
  readonly state: OrderState;
  readonly budget: Budget;
  forks: ChoicePoint[];
  readonly deadEnds: Set<string>;
  /** Whether the search skipped some orders, so that finding none proves nothing. */
  partial: boolean;
}

/** The memory of a dead end and of a fork, roughly. */
const bytesEach = { deadEnd: 150, fork: 200 } as const;

function bytesOf({ deadEnds, forks }: Search): number {
  return deadEnds.size * bytesEach.deadEnd + forks.length * bytesEach.fork;
}

/**
 * Lists the transactions that can come next: just one if that is safe, or else all, the most likely
 * first.
 */
function listCandidates(search: Search): readonly number[] {
  const { state, budget } = search;
  const { prepared, hinted } = state;
  const { callAt } = prepared.problem.accesses.registers.transactions;
  const horizon = findHorizon(state);
  const { before } = prepared.problem;
  const tryAll = before !== 'realtime' && prepared.members.length <= maxCandidates.all;
  const options: number[] = [];
  let beyond = 0;
  for (const at of listWaiting(state)) {
    if ((callAt[at] ?? 0) > horizon && !tryAll) {
      if (before === 'realtime') break;
      search.partial = true;
      if (options.length > 0 || ++beyond > maxCandidates.beyond) break;
    }
    budget.steps--;
    if (!canBegin(state, at)) continue;
    if (prepared.isUpdate[at] === 1) return [at];
    options.push(at);
  }
  const { deadline } = prepared;
  const unlikely = (at: number): number => (hinted[at] === 0 ? 0 : 1);
  return options.sort(
    (one, other) =>
      unlikely(one) - unlikely(other) || (deadline[one] ?? 0) - (deadline[other] ?? 0),
  );
}

function advance(search: Search, options: readonly number[]): void {
  const { state, forks } = search;
  const [first = 0] = options;
  if (options.length > 1) {
    forks.push({ depth: state.trail.length, options, next: 1 });
    if (forks.length > maxChoicePoints) {
      search.forks = forks.slice(maxChoicePoints / 2);
      search.partial = true;
    }
  }
  beginTransaction(state, first);
}

/**
 * Backtracks to the last choice point with an untried option and takes it. Returns false if there
 * is none.
 */
function backtrack({ state, forks, deadEnds }: Search): boolean {
  for (let fork = forks.at(-1); fork !== undefined; fork = forks.at(-1)) {
    backtrackTo(state, fork.depth);
    const option = fork.options[fork.next++];
    if (option !== undefined) {
      beginTransaction(state, option);
      return true;
    }
    if (deadEnds.size < maxDeadEnds) deadEnds.add(state.hash.join());
    forks.pop();
  }
  return false;
}

function isDeadEnd({ state, deadEnds }: Search, options: readonly number[]): boolean {
  return options.length > 1 && deadEnds.size > 0 && deadEnds.has(state.hash.join());
}

/** The first transaction, in the order of the calls, that is not finished. */
function findFirstUnfinished(state: OrderState): number {
  for (const at of state.prepared.members) if (state.status[at] !== phase.over) return at;
  return 0;
}
