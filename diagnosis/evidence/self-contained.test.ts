// The operations that a checker cites must be a violation without the rest of the history. Otherwise
// the steps of a story look like a false alarm, although the verdict is right.
import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { type CheckerOptions, checkers } from '../../checkers/index.ts';
import { generateOperations, toEvents } from '../../checkers/kafka/testing/random-operations.ts';
import { describeEvents, historyOfSeed } from '../../checkers/testing/agreement.ts';
import { type Exchange, anyHistory } from '../../checkers/testing/any-history.ts';
import { brief } from '../../checkers/testing/brief.ts';
import { readViolation } from '../../checkers/testing/violations.ts';
import {
  randomTransactions,
  stores,
} from '../../checkers/transactions/testing/random-transactions.ts';
import type { OpEvent } from '../../core/history/event.ts';
import { type Operation, historyOf, operationsOf } from '../../core/history/history.ts';
import { rngOf } from '../../core/math/rng.ts';
import { tries } from '../../core/testing/tries.ts';
import type { Checker } from '../../core/verdict/checker.ts';
import { isEssential } from './dependencies.ts';
import { type Violation, listViolations } from './violations.ts';
import { type Counterexample, findCounterexample } from './witness.ts';

/** The checkers that cite no operations: one reads logs, and the other is never invalid. */
const withoutOperations = ['log-patterns', 'stats'];

/**
 * Whether a violation is by nature about the whole history. A sum depends on every add, and a
 * failed search for an order of transactions on every transaction. A cycle with a
 * `ww` or `rw` dependency rests on an order of versions, which any transaction may have shown, so each
 * such dependency states its reason instead.
 */
function isAboutWholeHistory(checker: string, violation: Violation): boolean {
  if (checker === 'counter-bounds' || checker === 'convergent-counter') return true;
  if (checker === 'rw-register' && violation.kind === 'other') return true;
  // This is a cycle of an `rw` and `ww` dependencies, which the evidence lists under its class.
  if (violation.field === 'G-cursor') return true;
  if (violation.kind !== 'cycle') return false;
  return violation.cycle.dependencies.some(({ kind }) => kind === 'ww' || kind === 'rw');
}

type Histories = readonly (readonly OpEvent[])[];

const seeds = Array.from({ length: tries(1500) }, (_, seed) => seed);

function generateForModel(model: string): Histories {
  return seeds.map((seed) => historyOfSeed(model, seed));
}

function generateTransactions(writes: 'w' | 'append'): Histories {
  const shape = { transactions: 7, clients: 3, keys: 2, steps: 3, crashes: 0.1, failures: 0.1 };
  return seeds.map((seed) => {
    const store = stores[seed % stores.length]!;
    return randomTransactions({ ...shape, seed, store, mutations: seed % 2, writes });
  });
}

/** Each write has a new value, and each read returns any value that was written so far. */
function generateSessions(): Histories {
  return seeds.map((seed) => {
    const rng = rngOf(seed);
    let written = 0;
    const steps = Array.from({ length: 12 }, () => {
      const isWrite = written === 0 || rng.float() < 0.4;
      const step = isWrite ? `write ${++written}` : `read ${rng.int(1, written)}`;
      const process = rng.int(0, 2);
      return `${process} invoke ${isWrite ? step : 'read'}\n${process} ok ${step}`;
    });
    return brief(steps.join('\n'));
  });
}

async function shuffleExchanges(exchanges: readonly Exchange[]): Promise<Histories> {
  const histories = anyHistory(fc.constantFrom(...exchanges));
  return await fc.sample(histories, { numRuns: seeds.length, seed: 1 });
}

/** The histories of a checker. Default: the operations of its example, repeated in any order. */
const generators: Readonly<Record<string, () => Histories | Promise<Histories>>> = {
  linearizable: () => generateForModel('cas-register'),
  sequential: () => generateForModel('cas-register'),
  sessions: generateSessions,
  'set-full': () => generateForModel('whole-set'),
  'total-queue': () => generateForModel('fifo-queue'),
  'unordered-queue': () => generateForModel('unordered-queue'),
  kafka: () => seeds.map((seed) => toEvents(generateOperations(rngOf(seed)))),
  'list-append': () => generateTransactions('append'),
  'rw-register': () => generateTransactions('w'),
  isolation: () => generateTransactions('w'),
  lock: () =>
    shuffleExchanges([
      ...[1, 2, 3].map((token) => ({ op: 'acquire', value: null, answer: token })),
      ...['renew', 'renew', 'release'].map((op) => ({ op, value: null, answer: null })),
    ]),
};

/** The generated events are 0.001 ms apart, so that such a lease ends unless it is renewed. */
const variants: Readonly<Record<string, readonly CheckerOptions[]>> = {
  lock: [{ lease: 'unknown' }, { lease: 'none' }, { lease: 0.004 }],
};

async function listHistories(checker: string): Promise<Histories> {
  const example = readViolation(checker);
  const exchanges = operationsOf(historyOf(example)).map(({ invoke, complete }) => {
    const { op, key, value } = invoke;
    return { op, ...(key !== undefined && { key }), value, answer: complete!.value };
  });
  return [example, ...(await (generators[checker]?.() ?? shuffleExchanges(exchanges)))];
}

/** Lists the kinds of violations in some events of a history. */
async function listKinds(checker: Checker, events: readonly OpEvent[]): Promise<string[]> {
  const ordered = events
    .toSorted((one, other) => one.index - other.index)
    .map((event, index) => ({ ...event, index }));
  const verdict = await checker.check(historyOf(ordered));
  return verdict.valid === 'invalid' ? listViolations(verdict).map(({ field }) => field) : [];
}

/**
 * Whether the cited operations show the same kind of violation. Any violation would be too easy, because
 * a read is wrong as soon as its write is left out. The evidence need not cite the source of each value
 * that was read, so the calls of other writes may remain, but none of their results.
 */
async function isSelfContained(
  checker: Checker,
  operations: readonly Operation[],
  { violation: { field, references }, members }: Counterexample,
): Promise<boolean> {
  // Evidence that cites an element thereby cites its write.
  const essential = new Set(members.filter(isEssential).map(({ record }) => record.invoke.index));
  const isCited = (operation: Operation): boolean =>
    essential.has(operation.invoke.index) || references.some(({ matches }) => matches(operation));
  const { cited = [], others = [] } = Object.groupBy(operations, (operation) =>
    isCited(operation) ? 'cited' : 'others',
  );
  const events = cited.flatMap(({ invoke, complete }) => [invoke, complete ?? []].flat());
  const calls = others
    .filter(({ invoke }) => invoke.value !== null)
    .map(({ invoke }) => ({ ...invoke, process: 1000 + invoke.index }));
  return (
    (await listKinds(checker, events)).includes(field) ||
    (await listKinds(checker, [...events, ...calls])).includes(field)
  );
}

// A checker in the section of another is that checker with fewer rules.
const cases = Object.values(checkers)
  .filter(({ name, section }) => section === undefined && !withoutOperations.includes(name))
  .flatMap((entry) => (variants[entry.name] ?? [{}]).map((options) => ({ ...entry, options })));

it.each(cases)('the evidence of $name with $options is invalid by itself', async (entry) => {
  const checker = entry.create(entry.options);
  let invalid = 0;
  for (const events of await listHistories(entry.name)) {
    const history = historyOf(events);
    const verdict = await checker.check(history);
    const counterexample = findCounterexample({ history, results: { verdict } });
    if (counterexample === null) continue;
    invalid++;
    if (isAboutWholeHistory(entry.name, counterexample.violation)) continue;
    const isEnough = await isSelfContained(checker, operationsOf(history), counterexample);
    expect(isEnough, `${verdict.summary}\n${describeEvents(events)}`).toBe(true);
  }
  expect(invalid).toBeGreaterThan(0);
});
