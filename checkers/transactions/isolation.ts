import type { Checker } from '../../core/verdict/checker.ts';
import type { Evidence, TransactionCycle } from '../../core/verdict/evidence.ts';
import type { History } from '../../core/history/history.ts';
import type { Json, JsonObject } from '../../core/json.ts';
import type { Validity, Verdict } from '../../core/verdict/verdict.ts';
import { attempt } from '../attempt.ts';
import { maxExamples, inconclusive } from '../violations.ts';
import { type Work, runToCompletion, runWithinLimits } from '../work.ts';
import { defaultCycleSteps, searchCycles } from './cycle-search.ts';
import { cycleEvidence, transactionEvidence } from './evidence.ts';
import { describeFaultyRead } from './register-format.ts';
import { listInvolved } from './register-reads.ts';
import { type Registers, readRegisters } from './registers.ts';
import { micro, outcome } from './transaction.ts';
import {
  type WeakLevelResult,
  type WeakLevel,
  type WeakViolation,
  checkWeakLevels,
  weakLevels,
} from './weak-levels.ts';
import { createWeakExplainer } from './weak-explainer.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';

export interface IsolationOptions {
  /** The level that the system guarantees: one of `weakLevels`. Default: `causal`. */
  readonly consistency?: string;
  /** The initial value of all registers. Default: null. */
  readonly init?: Json;
}

/**
 * Checks read committed, read atomic and causal consistency of register transactions: `txn` of
 * `["r", key, value]` and `["w", key, value]`. Each value must be written only once to a key. The
 * verdict is exact and depends only on the reads and on process order, not on real time. Based on
 * Møldrup & Pavlogiannis, "AWDIT: An Optimal Weak Database Isolation Tester" (2025), with the
 * definitions of Biswas & Enea (2019). Time is O(n^1.5) for the first two levels and O(n ·
 * processes) for causal.
 */
export function isolation({ consistency = 'causal', init = null }: IsolationOptions = {}): Checker {
  const level = parseWeakLevel(consistency);
  return {
    name: 'isolation',
    summary: `one order of the transactions explains every read as ${level} demands`,
    check(history, context = {}) {
      const { maxSteps = defaultCycleSteps } = context;
      return runWithinLimits(
        'isolation',
        context,
        checkIsolation(history, { level, init, maxSteps }),
      );
    },
  };
}

function parseWeakLevel(name: string): WeakLevel {
  const level = weakLevels.find((each) => each === name);
  if (level !== undefined) return level;
  throw new Error(`expected one of the levels ${weakLevels.join(', ')}, got "${name}"`);
}

interface CheckSettings {
  readonly level: WeakLevel;
  readonly init: Json;
  readonly maxSteps: number;
}

function* checkIsolation(history: History, settings: CheckSettings): Work<Verdict> {
  const registers = yield* readRegisters(history, settings.init);
  if (registers.problem !== null) return inconclusive('isolation', registers.problem);
  const result = yield* checkWeakLevels(registers);
  return buildVerdict(registers, result, settings);
}

function buildVerdict(
  registers: Registers,
  { holds, violation }: WeakLevelResult,
  { level: expectedLevel, maxSteps }: CheckSettings,
): Verdict {
  const { count, outcome: how } = registers.transactions;
  const committed = how.reduce((sum, each) => sum + (each === outcome.ok ? 1 : 0), 0);
  const reached = holds === null ? -1 : weakLevels.indexOf(holds);
  const explanation =
    violation === null
      ? null
      : attempt(
          () => explainViolation(registers, violation, maxSteps),
          (reason): Explanation => ({ words: `the evidence could not be computed: ${reason}` }),
        );
  const details: JsonObject = {
    consistency: expectedLevel,
    strongest: holds,
    levels: Object.fromEntries(weakLevels.map((level, at) => [level, at <= reached])),
    transactions: { committed, all: count },
    ...(explanation?.evidence && { violated: violation?.level }),
  };
  const { words = '', evidence = { kind: 'statement' } } = explanation ?? {};
  const strongest = holds === null ? '' : `; ${holds} holds`;
  const conclude = (valid: Validity, summary: string): Verdict =>
    attachEvidence({ checker: 'isolation', valid, summary, details }, evidence);
  if (reached < weakLevels.indexOf(expectedLevel)) {
    const summary = `not ${violation?.level ?? expectedLevel}: ${words}${strongest}`;
    return conclude('invalid', summary);
  }
  if (!registers.transactions.microKind.includes(micro.read)) {
    const summary = 'no transaction with a read is known to have committed';
    return conclude('unknown', summary);
  }
  const more = violation === null ? '' : `; ${violation.level} does not: ${words}`;
  return conclude('valid', `${committed} transactions, ${holds} holds${more}`);
}

/** The anomaly name for a cycle that needs the edges that a level adds. */
const anomalyOfLevel: Readonly<Record<WeakLevel, string>> = {
  'read-committed': 'non-monotonic-read',
  'read-atomic': 'fractured-read',
  causal: 'causality-violation',
};

interface Explanation {
  /** The worst violation in a sentence. */
  readonly words: string;
  readonly evidence?: Evidence;
}

function explainViolation(
  registers: Registers,
  violation: WeakViolation,
  maxSteps: number,
): Explanation {
  const { faulty } = violation;
  if (faulty.length === 0) return explainCycles(registers, violation, maxSteps);
  const examples = faulty.slice(0, maxExamples).map((each) => ({
    anomaly: each.fault === 'unrepeatable' ? 'non-repeatable-read' : each.fault,
    words: describeFaultyRead(registers, each),
    transactions: listInvolved(registers, each).map((at) =>
      transactionEvidence(registers.transactions, at),
    ),
  }));
  const reads = { count: faulty.length, examples, leftOut: faulty.length - examples.length };
  const words = examples[0]?.words ?? '';
  return { words, evidence: { kind: 'statement', groups: { faultyReads: reads }, quoted: words } };
}

function explainCycles(
  registers: Registers,
  violation: WeakViolation,
  maxSteps: number,
): Explanation {
  const { level, graph, accesses } = violation;
  const explainer = createWeakExplainer(accesses, { level, graph });
  const cycles = [...runToCompletion(searchCycles(graph, { steps: maxSteps })).found]
    .flatMap(([anomaly, { examples }]) => examples.map((cycle) => ({ anomaly, cycle })))
    .sort((one, other) => one.cycle.length - other.cycle.length)
    .slice(0, maxExamples)
    .map((found): TransactionCycle => {
      const ordered = found.cycle.some(({ kind }) => kind === 'ww' || kind === 'rw');
      const evidence = cycleEvidence(registers.transactions, explainer, found);
      return ordered ? { ...evidence, anomaly: anomalyOfLevel[level] } : evidence;
    });
  const [first] = cycles;
  if (first === undefined)
    return { words: 'its order has a cycle', evidence: { kind: 'statement', cycles } };
  const { anomaly, summary, transactions } = first;
  return {
    words: `${anomaly}: ${transactions.length} transactions form a cycle in which each must precede the next`,
    evidence: {
      kind: 'examples',
      worstKind: anomaly,
      groups: { [anomaly]: { examples: [{ words: summary }] } },
      cycles,
    },
  };
}
