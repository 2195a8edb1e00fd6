import type { Work } from '../work.ts';
import { orders } from './anomaly.ts';
import { describeTransaction } from './evidence.ts';
import type { Level } from './levels.ts';
import { type OrderProblem } from './order-problem.ts';
import { type OrderResult, type SearchLimits, searchOrder } from './order-search.ts';
import { type KnownVersions, reasonsAt } from './rw-cycles.ts';
import { checkWeakLevels, weakLevels } from './weak-levels.ts';
import type { Accesses } from './weak-order.ts';

/** The result of trying to prove a level that no anomaly rules out. */
export type Proof =
  /** It holds, because `level`, which is the same or a stronger one, does. */
  | { readonly kind: 'proven'; readonly level: Level; readonly how: string }
  /** It does not hold, although no cycle shows it. */
  | { readonly kind: 'refuted'; readonly how: string }
  | { readonly kind: 'open'; readonly how: string };

/**
 * The levels that hold if no anomaly rules them out: the versions can always be put in a fitting
 * order.
 */
const basic: readonly Level[] = [
  'read-uncommitted',
  'read-committed',
  'strong-session-read-uncommitted',
  'strong-session-read-committed',
  'strong-read-uncommitted',
  'strong-read-committed',
];

/**
 * Whether an isolation level is read uncommitted or read committed, with or without process or
 * real-time order.
 */
export const isBasic = (level: Level): boolean => basic.includes(level);

/**
 * The constraints under which an order proves a level. If `exact`, the absence of such an order
 * disproves it.
 */
interface Search extends Pick<OrderProblem, 'before' | 'moments'> {
  readonly exact: boolean;
}

function getSearchConstraints(level: Level): Search {
  const before = level.startsWith('strong-session-')
    ? 'process'
    : level.startsWith('str')
      ? 'realtime'
      : 'nothing';
  // Repeatable read and serializable only differ by phantoms, which registers do not have.
  if (level.endsWith('serializable') || level === 'repeatable-read') {
    return { before, moments: 'serial', exact: true };
  }
  const exact = level.endsWith('snapshot-isolation') && !level.startsWith('parallel');
  return { before, moments: 'snapshot', exact };
}

/** What the proofs of several levels share. Most levels have the same search as some other. */
export interface SharedProofs {
  readonly orders: Map<string, OrderResult>;
  /** The index in `weakLevels` of the strongest that holds, or -1. */
  weakLevel?: number;
}

interface Goal extends SearchLimits {
  readonly level: Level;
  readonly open: ReadonlySet<Level>;
}

/** The strongest level: an order for it proves every other one. */
const strongest: Level = 'strict-serializable';

/**
 * Tries to prove a level by an order of all transactions that explains the reads. It first tries
 * strict serializability, for which an order is the easiest to find, and then the level itself.
 */
export function* proveLevel(
  accesses: Accesses,
  known: KnownVersions,
  { level, open, ...limits }: Goal,
  shared: SharedProofs = { orders: new Map() },
): Work<Proof> {
  if (isBasic(level)) {
    return { kind: 'proven', level, how: 'and nothing contradicts that level' };
  }
  const attempts = open.has(strongest) && level !== strongest ? [strongest, level] : [level];
  let last: Proof = { kind: 'open', how: 'nothing was tried' };
  for (const each of attempts) {
    const search = getSearchConstraints(each);
    const order = orders[['nothing', 'process', 'realtime'].indexOf(search.before)] ?? '';
    const name = `${search.before} ${search.moments}`;
    const problem = { accesses, edges: known.edges, reasons: reasonsAt(order, known), ...search };
    const result = shared.orders.get(name) ?? (yield* searchOrder(problem, { ...limits }));
    shared.orders.set(name, result);
    last = toProof(accesses, { level: each, exact: search.exact }, result);
    if (last.kind === 'proven') return last;
  }
  return last.kind === 'open' ? yield* proveWeakly(accesses, level, last, shared) : last;
}

function toProof(
  { registers }: Accesses,
  { level, exact }: { readonly level: Level; readonly exact: boolean },
  result: OrderResult,
): Proof {
  switch (result.kind) {
    case 'order':
      return {
        kind: 'proven',
        level,
        how: 'and one order of all transactions explains every read',
      };
    case 'unknown':
      return {
        kind: 'open',
        how: `no anomaly shows that they were not ${level}, but the search for an order reached its limit of steps or memory`,
      };
    case 'none': {
      const stuck = describeTransaction(registers.transactions, result.stuck);
      const how = `no order of the transactions explains their reads: the longest has ${result.most} of ${result.members}, and ${stuck} cannot follow`;
      return exact
        ? { kind: 'refuted', how }
        : {
            kind: 'open',
            how: `no anomaly rules out ${level}, but the transactions did not read snapshots`,
          };
    }
  }
}

/** Levels that reads and sessions can prove, each with the index in `weakLevels` that proves it. */
const provenBy = { 'monotonic-atomic-view': 0, 'read-atomic': 1, causal: 2 } as const;

type WeakGoal = keyof typeof provenBy;

function isWeakGoal(level: Level): level is WeakGoal {
  return level in provenBy;
}

/** Proves a weak level without an order, from reads and sessions. */
function* proveWeakly(
  { registers }: Accesses,
  level: Level,
  otherwise: Proof,
  shared: SharedProofs,
): Work<Proof> {
  if (!isWeakGoal(level)) return otherwise;
  if (shared.weakLevel === undefined) {
    const { holds } = yield* checkWeakLevels(registers);
    shared.weakLevel = holds === null ? -1 : weakLevels.indexOf(holds);
  }
  // Read committed, as defined by Biswas & Enea, considers a transaction's reads in order, as
  // monotonic atomic view does.
  if (shared.weakLevel >= provenBy[level])
    return {
      kind: 'proven',
      level,
      how: 'and the order of reads and sessions explains every read',
    };
  return {
    kind: 'open',
    how: `no anomaly rules out ${level}; the checker isolation decides it together with the order of each process`,
  };
}
