import type { ExampleGroups, TransactionCycle } from '../../core/verdict/evidence.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Validity, Verdict } from '../../core/verdict/verdict.ts';
import { attempt } from '../attempt.ts';
import { maxExamples } from '../violations.ts';
import {
  type Anomaly,
  type CycleAnomaly,
  classifyCycle,
  cycleBases,
  describeAnomaly,
  orders,
  plainAnomalies,
} from './anomaly.ts';
import type { CycleSearchResult, CyclesOfKind } from './cycle-search.ts';
import { cycleEvidence, describeCycle, transactionEvidence, type Explainer } from './evidence.ts';
import {
  type Level,
  findLevelsLeft,
  findRuledOutLevels,
  findStrongestLevels,
  findWeakestLevels,
} from './levels.ts';
import { type Transactions, outcome } from './transaction.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';

/** Collects anomalies: counts all of them and describes the first few of each kind. */
export interface Anomalies {
  /**
   * Adds an anomaly with its transactions. `describe` returns a sentence without a full stop, and is
   * called only if the example is kept. An `element` is counted once, however many reads show it.
   */
  readonly add: (
    anomaly: Anomaly,
    transactions: readonly number[],
    describe: () => string | Description,
    element?: number,
  ) => void;
  /** The anomalies so far, the worst kind first. */
  readonly found: () => ReadonlyMap<Anomaly, AnomalyTally>;
}

/** An anomaly in a sentence, and the elements that an explanation should follow through the run. */
export interface Description {
  readonly words: string;
  readonly list?: { readonly key: Json; readonly elements: Json[] };
}

export interface AnomalyTally {
  count: number;
  readonly examples: (Description & { readonly transactions: readonly number[] })[];
}

const worstFirst: readonly Anomaly[] = [
  ...plainAnomalies,
  ...orders.flatMap((order) => cycleBases.map((base): CycleAnomaly => `${base}${order}`)),
];

const describeMissingEvidence = (reason: string): string =>
  `the evidence could not be computed: ${reason}`;

/** Creates a collector that counts anomalies and describes the first few of each kind. */
export function createAnomalyCollector(): Anomalies {
  const found = new Map<Anomaly, AnomalyTally>();
  const counted = new Set<number>();
  return {
    add(anomaly, transactions, describe, element) {
      if (element !== undefined && counted.size === counted.add(element).size) return;
      let own = found.get(anomaly);
      if (own === undefined) found.set(anomaly, (own = { count: 0, examples: [] }));
      own.count++;
      if (own.examples.length >= maxExamples) return;
      const text = attempt(describe, describeMissingEvidence);
      own.examples.push({ ...(typeof text === 'string' ? { words: text } : text), transactions });
    },
    found: () =>
      new Map(
        [...found].sort(([one], [other]) => worstFirst.indexOf(one) - worstFirst.indexOf(other)),
      ),
  };
}

/** The inputs of the verdict on a transactional history. */
export interface TransactionVerdictInput {
  readonly checker: string;
  /** The level that the system guarantees. */
  readonly consistency: Level;
  readonly transactions: Transactions;
  readonly anomalies: Anomalies;
  readonly cycles: CycleSearchResult;
  readonly explainer: Explainer;
  /** Reasons why the verdict is `unknown` if no anomaly forbids the level. */
  readonly inconclusiveReasons: readonly string[];
  readonly details?: JsonObject;
}

/**
 * Builds the verdict: invalid if an anomaly rules out the expected level; otherwise unknown if
 * there is an inconclusive reason or an undecided anomaly that would rule it out; otherwise valid.
 * The verdict lists all anomalies, including those that the level allows.
 */
export function createTransactionVerdict(input: TransactionVerdictInput): Verdict {
  const { checker, consistency, transactions, anomalies, cycles } = input;
  const drawn = collectCycles(input);
  const found = anomalies.found();
  const isForbidden = (anomaly: Anomaly): boolean => findRuledOutLevels([anomaly]).has(consistency);
  const inconclusiveReasons = [
    ...input.inconclusiveReasons,
    ...[...cycles.undecided]
      .filter(isForbidden)
      .map((anomaly) => `the search for ${anomaly} ran out of steps`),
  ].slice(0, maxExamples);
  const groups = Object.fromEntries(
    [...found].map(([anomaly, own]) => [anomaly, describeTally(transactions, anomaly, own)]),
  );
  const conclude = (valid: Validity, summary: string, worstKind?: Anomaly): Verdict =>
    attachEvidence(
      { checker, valid, summary, details: buildDetails(input, found, inconclusiveReasons) },
      { kind: 'cycles', cycles: drawn, groups, worstKind },
    );
  const counts = [...found].map(([anomaly, { count }]) => `${anomaly}: ${count}`).join(', ');
  const worst = [...found].find(([anomaly]) => isForbidden(anomaly));
  if (worst !== undefined) {
    const [anomaly, { examples }] = worst;
    // The reasons for a cycle do not fit in a headline, and reports show each at its transaction.
    const example = examples[0]?.words;
    const isDrawn = drawn.some(({ summary }) => summary === example);
    const words = example === undefined || isDrawn ? describeAnomaly(anomaly) : example;
    const summary = `not ${consistency}, ${anomaly}: ${words} (${counts})`;
    return conclude('invalid', summary, anomaly);
  }
  const others =
    found.size === 0 ? 'no anomaly' : `no anomaly that ${consistency} forbids (${counts})`;
  if (inconclusiveReasons.length > 0) {
    const summary = [...inconclusiveReasons, ...(found.size === 0 ? [] : [others])].join('; ');
    return conclude('unknown', summary);
  }
  const { ok, info } = countOutcomes(transactions);
  const summary = `${ok} committed and ${info} indeterminate transactions, and ${others}`;
  return conclude('valid', summary);
}

/** Longer cycles are described by their first steps, and not rendered. */
const maxRenderedCycleLength = 100;

/**
 * Adds the cycles to the anomalies. Returns examples of every kind to render, the most severe
 * first.
 */
function collectCycles(input: TransactionVerdictInput): readonly TransactionCycle[] {
  const { transactions, anomalies, cycles, explainer } = input;
  const drawn: (readonly TransactionCycle[])[] = [];
  const kinds = new Map<Anomaly, CyclesOfKind>([...cycles.shown, ...cycles.found]);
  for (const anomaly of worstFirst) {
    const { count, examples } = kinds.get(anomaly) ?? { count: 0, examples: [] };
    for (let at = 0; at < count; at++) {
      const cycle = examples[at] ?? [];
      const members = cycle.map(({ transaction }) => transaction);
      anomalies.add(anomaly, members, () => describeCycle(transactions, explainer, cycle));
    }
    // A cycle that exhibits several anomalies is rendered once, under its class.
    const own = examples.filter(
      (cycle) => cycle.length <= maxRenderedCycleLength && classifyCycle(cycle) === anomaly,
    );
    drawn.push(
      attempt(
        () => own.map((cycle) => cycleEvidence(transactions, explainer, { cycle })),
        () => [],
      ),
    );
  }
  const firsts = drawn.flatMap((own) => own.slice(0, 1));
  return [...firsts, ...drawn.flatMap((own) => own.slice(1))].slice(0, maxExamples);
}

function buildDetails(
  { transactions, consistency, details }: TransactionVerdictInput,
  found: ReadonlyMap<Anomaly, AnomalyTally>,
  inconclusiveReasons: readonly string[],
): JsonObject {
  const out = findRuledOutLevels(found.keys());
  const left = findLevelsLeft(found.keys());
  return {
    ...details,
    consistency,
    transactions: countOutcomes(transactions),
    anomalies: Object.fromEntries([...found].map(([anomaly, { count }]) => [anomaly, count])),
    levels: {
      violated: findWeakestLevels(out),
      ruledOut: [...out],
      strongestLeft: findStrongestLevels(left),
    },
    ...(inconclusiveReasons.length > 0 ? { reservations: inconclusiveReasons } : {}),
  };
}

function countOutcomes({ outcome: how }: Transactions): { ok: number; info: number; fail: number } {
  const counts = { ok: 0, info: 0, fail: 0 };
  for (const each of how) {
    if (each === outcome.ok) counts.ok++;
    else if (each === outcome.info) counts.info++;
    else counts.fail++;
  }
  return counts;
}

function describeTally(
  transactions: Transactions,
  anomaly: Anomaly,
  { count, examples }: AnomalyTally,
): ExampleGroups[string] & Readonly<Record<string, unknown>> {
  return {
    means: describeAnomaly(anomaly),
    rulesOut: findWeakestLevels(findRuledOutLevels([anomaly])),
    count,
    examples: examples.map(({ transactions: members, ...description }) => ({
      ...description,
      transactions: members
        .slice(0, maxExamples)
        .map((at) => ({ ...transactionEvidence(transactions, at) })),
    })),
    leftOut: count - examples.length,
  };
}
