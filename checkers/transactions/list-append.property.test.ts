import { describe, expect, it } from 'vitest';
import { tries } from '../../core/testing/tries.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { historyOf } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import { rngOf } from '../../core/math/rng.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { listAppend } from './list-append.ts';
import { strongLevels } from './testing/agreement.ts';
import { type ReferenceLevel, levelsByBruteForce } from './testing/brute-force.ts';
import { listEvents } from './testing/list-store.ts';
import {
  type TransactionsShape,
  randomTransactions,
  stores,
} from './testing/random-transactions.ts';

/**
 * Shortens the last read of a transaction, so that it may miss something of a transaction that it
 * saw.
 */
function withReadCut(events: readonly OpEvent[], seed: number): OpEvent[] {
  const rng = rngOf(seed, 'cut');
  const done = events.filter(({ phase }) => phase === 'ok');
  const cut = done.length === 0 ? undefined : rng.pick(done);
  return events.map((event) => {
    const micros = event.value as readonly (readonly Json[])[];
    const last = micros.findLastIndex(([kind]) => kind === 'r');
    const [kind = null, key = null, value] = micros[last] ?? [];
    if (event !== cut || !Array.isArray(value)) return event;
    const list = (value as readonly Json[]).slice(0, rng.int(0, value.length - 1));
    return { ...event, value: micros.with(last, [kind, key, list]) };
  });
}

const levelsIn = (verdict: Verdict): readonly string[] =>
  (verdict.details?.levels as { ruledOut: string[] } | undefined)?.ruledOut ?? [];

/**
 * Random stores, sizes and mutations, so that some histories keep each level and others break it.
 */
function shapeOf(seed: number): TransactionsShape {
  return {
    seed,
    transactions: 2 + (seed % 4),
    clients: 2 + (seed % 3),
    keys: 1 + (seed % 3),
    steps: 3,
    crashes: seed % 5 === 0 ? 0.2 : 0,
    failures: seed % 7 === 0 ? 0.2 : 0,
    store: stores[seed % stores.length] ?? 'serial',
    mutations: seed % 3 === 0 ? 1 : 0,
    writes: 'append',
  };
}

/**
 * At the strong levels, all transactions see one order of appends. At weaker levels, the reference
 * implementation lets a reader see some appends and miss those between them. Adya's model, in which
 * a version is a whole list, does not allow that.
 */
describe('list-append against exhaustive search', () => {
  it('never rules out a level that some order gives, and finds every violation if all lists were read', async () => {
    const broken = new Map<string, number>();
    let checkedWhole = 0;
    for (let seed = 0; seed < tries(10_000); seed++) {
      const history = historyOf(randomTransactions(shapeOf(seed)));
      const verdict = await listAppend().check(history);
      const possible = levelsByBruteForce(history, strongLevels);
      const ruledOut = levelsIn(verdict);
      const wrong = ruledOut.filter((level) => possible.has(level as ReferenceLevel));
      expect(wrong, `wrongly ruled out for seed ${seed}: ${verdict.summary}`).toEqual([]);
      for (const level of strongLevels) {
        if (!possible.has(level)) broken.set(level, (broken.get(level) ?? 0) + 1);
      }
      if (verdict.details?.unread !== 0) continue;
      checkedWhole++;
      const missed = strongLevels.filter(
        (level) => !possible.has(level) && !ruledOut.includes(level),
      );
      expect([seed, 'missed', missed]).toEqual([seed, 'missed', []]);
    }
    expect(checkedWhole).toBeGreaterThan(tries(1000));
    for (const level of strongLevels)
      expect([level, broken.get(level)! > tries(100)]).toEqual([level, true]);
  });

  it('never rules out a weak level that the store keeps, if all reads agree on the order', async () => {
    const weak: readonly ReferenceLevel[] = ['monotonic-atomic-view', 'read-atomic', 'causal'];
    let compared = 0;
    let broken = 0;
    for (let seed = 0; seed < tries(3000); seed++) {
      const history = historyOf(randomTransactions(shapeOf(seed)));
      const verdict = await listAppend().check(history);
      if (verdict.summary.includes('incompatible-order')) continue;
      const possible = levelsByBruteForce(history, weak);
      const wrong = levelsIn(verdict).filter((level) => possible.has(level as ReferenceLevel));
      expect([seed, wrong, verdict.summary]).toEqual([seed, [], verdict.summary]);
      compared++;
      if (levelsIn(verdict).includes('causal')) broken++;
    }
    expect(compared).toBeGreaterThan(tries(2000));
    expect(broken).toBeGreaterThan(tries(50));
  });

  it('rules out monotonic atomic view only if no order gives it', async () => {
    const level = 'monotonic-atomic-view';
    const counts = { kept: 0, vanished: 0 };
    for (let seed = 0; seed < tries(6000); seed++) {
      const shape = { ...shapeOf(seed), keys: 2, steps: 4, clients: 3, mutations: 0 };
      const events = randomTransactions({ ...shape, crashes: 0, failures: 0 });
      const history = historyOf(withReadCut(events, seed));
      const { details, summary } = await listAppend().check(history);
      // The reference implementation requires transactions to see their own writes; this level does
      // not.
      if (/incompatible-order|internal/.test(summary) || details === undefined) continue;
      const isKept = levelsByBruteForce(history, [level]).has(level);
      const { ruledOut } = details.levels as { readonly ruledOut: readonly string[] };
      const isOut = ruledOut.includes(level);
      expect([seed, isKept && isOut, summary]).toEqual([seed, false, summary]);
      if (isKept) counts.kept++;
      else if (details.OTV !== undefined) counts.vanished++;
    }
    expect(counts.kept).toBeGreaterThan(tries(100));
    expect(counts.vanished).toBeGreaterThan(tries(20));
  });
});

describe('list-append on a simulated store', () => {
  it.each([
    ['strict-serializable', 'strict-serializable', 'valid'],
    ['snapshot-isolation', 'strong-snapshot-isolation', 'valid'],
    ['snapshot-isolation', 'serializable', 'invalid'],
    ['read-committed', 'strong-read-committed', 'valid'],
    ['read-committed', 'consistent-view', 'invalid'],
    ['read-committed', 'read-atomic', 'invalid'],
  ] as const)('that keeps %s finds %s %s', async (isolation, consistency, expected) => {
    const run = { transactions: 10_000, clients: 20, keys: 10, appendsPerKey: 32 };
    const events = [...listEvents({ ...run, seed: 5, isolation, crashes: 0.01, failures: 0.02 })];
    const verdict = await listAppend({ consistency }).check(historyOf(events));
    expect([verdict.valid, verdict.summary]).toEqual([expected, verdict.summary]);
  });
});
