import { type History, operationsOf } from '../../../core/history/history.ts';
import type { Json } from '../../../core/json.ts';

/**
 * The levels that the reference implementation supports, weakest first. A level does not always
 * imply the earlier ones.
 */
export const referenceLevels = [
  'monotonic-atomic-view',
  'read-committed',
  'read-atomic',
  'causal',
  'parallel-snapshot-isolation',
  'snapshot-isolation',
  'serializable',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
] as const;

export type ReferenceLevel = (typeof referenceLevels)[number];

/** The number of orders explodes beyond this. */
const maxTransactions = 8;

/**
 * The axioms of a level, in the terms of Cerone, Bernardi and Gotsman (2015, figure 1). Biswas and
 * Enea (2019, section 2.2) define the same levels for registers as conditions on the commit order,
 * and read committed too.
 */
interface Axioms {
  /**
   * Whether each read has its own visible transactions (read committed), or the whole transaction
   * has the same.
   */
  readonly at: 'read' | 'transaction';
  /** TRANSVIS: what a visible transaction sees is visible. */
  readonly transitive?: true;
  /** NOCONFLICT: of two transactions that write one key, the first is visible to the second. */
  readonly noConflict?: true;
  /** PREFIX: all transactions that commit before a visible one are visible. */
  readonly prefix?: true;
  /** TOTALVIS: all transactions that commit before are visible. */
  readonly total?: true;
  /**
   * Transactions that come earlier in the session, or in real time, commit before and are visible.
   */
  readonly before?: 'session' | 'realtime';
}

const snapshot = { at: 'transaction', noConflict: true, prefix: true } as const;

const axiomsOf: Readonly<Record<ReferenceLevel, Axioms>> = {
  // What one read sees, the next one sees too: Bailis et al. (2013) call that a view. They have no
  // sessions.
  'monotonic-atomic-view': { at: 'read' },
  'read-committed': { at: 'read', before: 'session' },
  'read-atomic': { at: 'transaction', before: 'session' },
  causal: { at: 'transaction', transitive: true, before: 'session' },
  'parallel-snapshot-isolation': { at: 'transaction', transitive: true, noConflict: true },
  'snapshot-isolation': snapshot,
  serializable: { at: 'transaction', total: true },
  'strong-session-snapshot-isolation': { ...snapshot, before: 'session' },
  'strong-session-serializable': { at: 'transaction', total: true, before: 'session' },
  'strong-snapshot-isolation': { ...snapshot, before: 'realtime' },
  'strict-serializable': { at: 'transaction', total: true, before: 'realtime' },
};

/**
 * Returns the levels that allow a history, by exhaustive search; this is the test oracle for the
 * transaction checkers. It tries every commit order of every subset of the indeterminate
 * transactions. In each order it uses the minimal visibility that the reads and the level require,
 * because more visibility only forbids more. Values must be unique per key. It pairs the history's
 * events itself.
 */
export function levelsByBruteForce(
  history: History,
  wanted: readonly ReferenceLevel[] = referenceLevels,
): ReadonlySet<ReferenceLevel> {
  const all = transactionsOf(history);
  if (all.length > maxTransactions)
    throw new Error(`expected at most ${maxTransactions} transactions, got ${all.length}`);
  const crashed = all.filter(({ returned }) => returned === Infinity);
  const holding = new Set<ReferenceLevel>();
  for (let subset = 0; subset < 1 << crashed.length; subset++) {
    const committed = all.filter((one) => {
      const place = crashed.indexOf(one);
      return place < 0 || (subset & (1 << place)) !== 0;
    });
    const sources = committed.map((one) => sourcesOf(one, committed));
    if (sources.some((each) => each === null)) continue;
    for (const level of wanted) {
      const search = { committed, sources: sources as number[][], axioms: axiomsOf[level] };
      if (!holding.has(level) && canFinish(search, [], [])) holding.add(level);
    }
  }
  return holding;
}

interface Micro {
  readonly kind: 'r' | 'w' | 'append';
  readonly key: string;
  readonly value: Json;
}

interface Transaction {
  readonly micros: readonly Micro[];
  readonly process: number;
  readonly called: number;
  /** Infinity if the transaction may not have happened. */
  readonly returned: number;
}

function transactionsOf(history: History): Transaction[] {
  return operationsOf(history).flatMap(({ invoke, complete }) => {
    if (complete?.phase === 'fail') return [];
    const done = complete?.phase === 'ok';
    const list = (done ? complete.value : invoke.value) as readonly (readonly Json[])[];
    const micros = list.map(([kind = '', key = null, value = null]): Micro => {
      const short = { read: 'r', write: 'w' }[kind as string] ?? kind;
      return { kind: short as Micro['kind'], key: JSON.stringify(key), value };
    });
    const known = done ? micros : micros.filter(({ kind }) => kind !== 'r');
    if (known.length === 0) return [];
    const returned = done ? complete.index : Infinity;
    return [{ micros: known, process: invoke.process, called: invoke.index, returned }];
  });
}

/**
 * By step of a transaction, a mask of the others whose writes it saw; null if a value was never
 * written.
 */
function sourcesOf(one: Transaction, committed: readonly Transaction[]): number[] | null {
  const masks: number[] = [];
  for (const { kind, key, value } of one.micros) {
    let mask = 0;
    const seen = kind !== 'r' || value === null ? [] : Array.isArray(value) ? value : [value];
    for (const each of seen as readonly Json[]) {
      const writer = committed.findIndex(({ micros }) =>
        micros.some((write) => write.kind !== 'r' && write.key === key && write.value === each),
      );
      if (writer < 0) return null;
      if (committed[writer] !== one) mask |= 1 << writer;
    }
    masks.push(mask);
  }
  return masks;
}

interface Search {
  readonly committed: readonly Transaction[];
  readonly sources: readonly (readonly number[])[];
  readonly axioms: Axioms;
}

const join = (masks: readonly number[]): number => masks.reduce((all, mask) => all | mask, 0);

const maskOf = (transactions: readonly number[]): number =>
  join(transactions.map((each) => 1 << each));

/**
 * Whether the beginning of a commit order can be extended to one that explains all reads. `visible`
 * has a mask for each transaction in `order`.
 */
function canFinish(search: Search, order: readonly number[], visible: readonly number[]): boolean {
  if (order.length === search.committed.length) return true;
  return search.committed.some((_, now) => {
    if (order.includes(now)) return false;
    const mask = findVisible(search, { order, now }, visible);
    if (mask === null || !readsRight(search, { order, now }, mask)) return false;
    return canFinish(search, [...order, now], [...visible, mask]);
  });
}

/** The transaction `now` commits directly after those in `order`. */
interface Moment {
  readonly order: readonly number[];
  readonly now: number;
}

/** Returns a mask of what a transaction must see, or null if some of that has not committed. */
function findVisible(
  { committed, sources, axioms }: Search,
  { order, now }: Moment,
  visible: readonly number[],
): number | null {
  const before = committed.map((other, at) =>
    comesBefore(axioms, other, committed[now]!) ? 1 << at : 0,
  );
  let mask = join(sources[now]!) | join(before);
  if ((mask & ~maskOf(order)) !== 0) return null;
  if (axioms.total === true) return maskOf(order);
  if (axioms.noConflict === true) {
    mask |= maskOf(order.filter((other) => haveWriteConflict(committed[other]!, committed[now]!)));
  }
  for (let at = order.length - 1; at >= 0; at--) {
    if ((mask & (1 << order[at]!)) === 0) continue;
    if (axioms.transitive === true) mask |= visible[at]!;
    if (axioms.prefix === true) mask |= maskOf(order.slice(0, at));
  }
  return mask;
}

function comesBefore({ before }: Axioms, one: Transaction, other: Transaction): boolean {
  if (before === 'session') return one.process === other.process && one.called < other.called;
  return before === 'realtime' && one.returned < other.called;
}

function haveWriteConflict(one: Transaction, other: Transaction): boolean {
  const isWrite = ({ kind }: Micro): boolean => kind !== 'r';
  return one.micros.some(
    (write) => isWrite(write) && other.micros.some((its) => isWrite(its) && its.key === write.key),
  );
}

/** Runs one transaction on what it sees: the visible writes in commit order, then its own. */
function readsRight(
  { committed, sources, axioms }: Search,
  { order, now }: Moment,
  mask: number,
): boolean {
  const { micros } = committed[now]!;
  return micros.every(({ kind, key, value }, at) => {
    if (kind !== 'r') return true;
    const seen = axioms.at === 'transaction' ? mask : join(sources[now]!.slice(0, at + 1));
    let state: Json = null;
    const run = (steps: readonly Micro[]): void => {
      for (const step of steps) {
        if (step.key !== key || step.kind === 'r') continue;
        state =
          step.kind === 'w' ? step.value : [...((state ?? []) as readonly Json[]), step.value];
      }
    };
    for (const other of order) if ((seen & (1 << other)) !== 0) run(committed[other]!.micros);
    run(micros.slice(0, at));
    const empty = Array.isArray(value) && value.length === 0;
    return JSON.stringify(state) === JSON.stringify(empty ? null : value);
  });
}
