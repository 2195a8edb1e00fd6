import type { OpEvent } from '../../../core/history/event.ts';
import { historyOf } from '../../../core/history/history.ts';
import { rngOf } from '../../../core/math/rng.ts';
import type { Verdict } from '../../../core/verdict/verdict.ts';
import { isolation } from '../isolation.ts';
import { longFork } from '../long-fork.ts';
import { rwRegister } from '../rw-register.ts';
import { weakLevels } from '../weak-levels.ts';
import { levelsByBruteForce } from './brute-force.ts';
import { type TransactionsShape, randomTransactions, stores } from './random-transactions.ts';

/** The result of comparing a checker with the exhaustive reference implementation. */
export interface TransactionAgreement {
  readonly events: readonly OpEvent[];
  /** The checker's verdict, used to count how often each verdict occurs. */
  readonly answer: string;
  /** The disagreement, or null if both agree. */
  readonly wrong: string | null;
}

/** Derives the parameters of a small history from a seed. */
function shapeOf(seed: number): TransactionsShape {
  return {
    seed,
    transactions: 3 + (seed % 4),
    clients: 2 + (seed % 3),
    keys: 2 + (seed % 2),
    steps: 2 + ((seed >> 1) % 3),
    crashes: 0.08,
    failures: 0.05,
    store: stores[seed % stores.length]!,
    mutations: (seed >> 2) % 4,
    writes: 'w',
  };
}

function compareIsolation(seed: number): TransactionAgreement {
  const events = randomTransactions(shapeOf(seed));
  const reference = levelsByBruteForce(historyOf(events), weakLevels);
  const verdicts = weakLevels.map(
    (consistency) => isolation({ consistency }).check(historyOf(events)) as Verdict,
  );
  const wrong = weakLevels.find((level, at) => {
    const { valid } = verdicts[at]!;
    return valid !== 'unknown' && (valid === 'valid') !== reference.has(level);
  });
  const answer = `${(verdicts[0]?.details?.strongest as string | null) ?? 'nothing'} holds`;
  return {
    events,
    answer,
    wrong:
      wrong === undefined
        ? null
        : `${wrong}: the reference implementation has ${[...reference].join(', ')}`,
  };
}

/** The levels of `rw-register` and `list-append` that the reference implementation also supports. */
export const strongLevels = [
  'parallel-snapshot-isolation',
  'snapshot-isolation',
  'serializable',
  'strong-session-snapshot-isolation',
  'strong-session-serializable',
  'strong-snapshot-isolation',
  'strict-serializable',
] as const;

function compareRwRegister(seed: number): TransactionAgreement {
  const events = randomTransactions(shapeOf(seed));
  const level = strongLevels[(seed >> 3) % strongLevels.length]!;
  const reference = levelsByBruteForce(historyOf(events), strongLevels);
  const verdict = rwRegister({ consistency: level }).check(historyOf(events)) as Verdict;
  const { ruledOut } = (verdict.details?.levels ?? { ruledOut: [] }) as {
    readonly ruledOut: readonly string[];
  };
  const wronglyRuledOut = strongLevels.filter(
    (each) => reference.has(each) && ruledOut.includes(each),
  );
  const { valid } = verdict;
  const disagrees = valid !== 'unknown' && (valid === 'valid') !== reference.has(level);
  // The search finishes on a small history, except for parallel snapshots, for which there is none.
  const isNeedlesslyUnknown =
    valid === 'unknown' &&
    level !== 'parallel-snapshot-isolation' &&
    events.some(({ phase, value }) => phase === 'ok' && JSON.stringify(value).includes('"r"'));
  return {
    events,
    answer: `${level} ${valid}`,
    wrong:
      disagrees || isNeedlesslyUnknown || wronglyRuledOut.length > 0
        ? `${level} is ${valid} (${verdict.summary}), ruled out are ${ruledOut.join(', ')}; the reference implementation has ${[...reference].join(', ')}`
        : null,
  };
}

/** Writes each key of a group once, and reads the group with any of the writes. */
function longForkHistory(seed: number): OpEvent[] {
  const rng = rngOf(seed);
  const keys = ['x', 'y', 'z'].slice(0, rng.int(2, 3));
  const order = rng.shuffle(keys);
  const transactions = [
    ...keys.map((key) => [['w', key, 1]]),
    ...Array.from({ length: rng.int(1, 5) }, () => {
      const until = rng.int(0, order.length);
      // Most reads see the writes in one order, so that forks are not too frequent.
      const sees = (key: string): boolean =>
        rng.float() < 0.9 ? order.indexOf(key) < until : rng.float() < 0.5;
      return keys.map((key) => ['r', key, sees(key) ? 1 : null]);
    }),
  ];
  const invoked = transactions.map((value, process) => ({
    process,
    phase: 'invoke' as const,
    value,
  }));
  const ended = invoked.map((each) => ({ ...each, phase: 'ok' as const }));
  return [...invoked, ...ended].map((event, index) => ({
    index,
    timeNs: index,
    op: 'txn',
    ...event,
  }));
}

/** If the reads of a single group are no snapshots, there must be a fork. */
function compareLongFork(seed: number): TransactionAgreement {
  const events = longForkHistory(seed);
  const reference = levelsByBruteForce(historyOf(events), ['snapshot-isolation']);
  const { valid } = longFork.check(historyOf(events)) as Verdict;
  const holds = reference.has('snapshot-isolation');
  const wrong =
    (valid === 'valid') === holds
      ? null
      : `${valid}, the reference implementation reports ${holds}`;
  return { events, answer: valid, wrong };
}

/** Compares each transaction checker with the reference implementation on a seed's history. */
export const transactionComparisons: Readonly<
  Record<string, (seed: number) => TransactionAgreement>
> = {
  isolation: compareIsolation,
  'rw-register': compareRwRegister,
  'long-fork': compareLongFork,
};
