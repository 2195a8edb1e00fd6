import type { PreparedProblem } from './order-problem.ts';
import { initial, noTransaction } from './registers.ts';
import { never } from './transaction.ts';

/** The state of a search for an order. Changes are undone in the reverse order. */
export interface OrderState {
  readonly prepared: PreparedProblem;
  /** For each transaction, one of `phase`. */
  readonly status: Uint8Array;
  /** For each key, its present version. */
  readonly current: Int32Array;
  /**
   * The number of readers that are still to come, by version, and by key for the initial versions.
   */
  readonly left: Uint32Array;
  readonly leftOfInitial: Uint32Array;
  /**
   * For each transaction, the number of unfinished ones that must come before it, and of those that
   * probably do.
   */
  readonly waits: Uint32Array;
  readonly hinted: Uint32Array;
  /** 1 for keys that an open transaction is going to write. */
  readonly locked: Uint8Array;
  /** The transactions that have begun but not committed. */
  readonly begun: Set<number>;
  /**
   * The transactions in the order of their returns, the rank of each, and how many at the
   * beginning of that list are finished.
   */
  readonly returns: Uint32Array;
  readonly rank: Uint32Array;
  returned: number;
  done: number;
  /** The steps: `2t` for a transaction that began, `2t + 1` for one that committed. */
  readonly trail: number[];
  /** The versions that the writes replaced, in the order of the steps. */
  readonly replaced: number[];
  /**
   * The transactions that have not begun, as a linked list in the order of their calls; the last
   * place is its head.
   */
  readonly next: Uint32Array;
  readonly previous: Uint32Array;
  /** A hash of the finished transactions and the versions of all keys; see `order-moves.ts`. */
  readonly hash: Int32Array;
}

/** The values of `status`. */
export const phase = { waiting: 0, begun: 1, over: 2 } as const;

/** Creates the undoable state of a search for a transaction order. */
export function createOrderState(prepared: PreparedProblem): OrderState {
  const { members, problem, readersOf, readersOfInitial, needs, hints } = prepared;
  const { count, keys, returnAt } = problem.accesses.registers.transactions;
  const next = new Uint32Array(count + 1);
  const previous = new Uint32Array(count + 1);
  let last = count;
  for (const at of [...members, count]) {
    next[last] = at;
    previous[at] = last;
    last = at;
  }
  const returns = members.filter((at) => returnAt[at] !== never);
  returns.sort((one, other) => (returnAt[one] ?? 0) - (returnAt[other] ?? 0));
  const rank = new Uint32Array(count).fill(never);
  returns.forEach((at, place) => (rank[at] = place));
  return {
    prepared,
    status: new Uint8Array(count),
    current: new Int32Array(keys.length).fill(initial),
    left: readersOf.slice(),
    leftOfInitial: readersOfInitial.slice(),
    waits: needs.waits.slice(),
    hinted: hints.waits.slice(),
    locked: new Uint8Array(keys.length),
    begun: new Set(),
    returns,
    rank,
    returned: 0,
    done: 0,
    trail: [],
    replaced: [],
    next,
    previous,
    hash: new Int32Array(3),
  };
}

/** The transactions that have not begun, in the order of their calls. */
export function* listWaiting({ next, prepared }: OrderState): Generator<number> {
  const end = prepared.problem.accesses.registers.transactions.count;
  for (let at = next[end] ?? end; at !== end; at = next[at] ?? end) yield at;
}

/**
 * Returns the history position at which the first transaction not yet committed by the search
 * returned, or `never` if there is none. Transactions called after it cannot precede that
 * transaction in real time.
 */
export function findHorizon(state: OrderState): number {
  const { prepared, returns, status } = state;
  while (state.returned < returns.length && status[returns[state.returned] ?? 0] === phase.over) {
    state.returned++;
  }
  const { returnAt } = prepared.problem.accesses.registers.transactions;
  return state.returned === returns.length ? never : (returnAt[returns[state.returned] ?? 0] ?? 0);
}

/**
 * Whether a transaction may come next in the order (with snapshots: begin), given its reads and its
 * process.
 */
export function canBegin(state: OrderState, at: number): boolean {
  const { prepared, waits, status, current, locked } = state;
  const { before, readStart, readKey, readVersion, problem } = prepared;
  const earlier = before[at] ?? noTransaction;
  if (waits[at] !== 0 || (earlier !== noTransaction && status[earlier] !== phase.over))
    return false;
  const end = readStart[at + 1] ?? 0;
  for (let each = readStart[at] ?? 0; each < end; each++) {
    if (current[readKey[each] ?? 0] !== readVersion[each]) return false;
  }
  return keysWritten(prepared, at).every((key) =>
    problem.moments === 'snapshot'
      ? locked[key] === 0
      : readersLeft(state, key) === (hasRead(prepared, at, key) ? 1 : 0),
  );
}

/** The keys that a transaction writes. */
export function keysWritten({ problem, writeKey }: PreparedProblem, at: number): Uint32Array {
  const { start } = problem.accesses.writes.byWriter;
  return writeKey.subarray(start[at], start[at + 1]);
}

function hasRead({ readStart, readKey }: PreparedProblem, at: number, key: number): boolean {
  const end = readStart[at + 1] ?? 0;
  for (let each = readStart[at] ?? 0; each < end; each++) if (readKey[each] === key) return true;
  return false;
}

/** The number of transactions that still have to read the present version of a key. */
export function readersLeft({ current, left, leftOfInitial }: OrderState, key: number): number {
  const version = current[key] ?? initial;
  return (version === initial ? leftOfInitial[key] : left[version]) ?? 0;
}
