import { pushAll } from '../core/collections/arrays.ts';
import type { Checker } from '../core/verdict/checker.ts';
import { type Operation, operationsOf } from '../core/history/history.ts';
import type { Json } from '../core/json.ts';
import type { Verdict } from '../core/verdict/verdict.ts';
import {
  type HistoryViolation,
  createEventTimeFormatter,
  createTally,
  formatKeySuffix,
  groupByKey,
  outcomeOf,
  describeUnsupportedOps,
  createVerdict,
  inconclusive,
} from './violations.ts';
import { valueKey, formatValue } from './models/value.ts';
import { findConflicts } from './sessions/blame.ts';
import { type Edge, describeCycle, findViolation } from './sessions/cycle.ts';
import { type Guarantee, buildEdges, guarantees } from './sessions/guarantees.ts';
import { attachEvidence } from '../core/verdict/attach-evidence.ts';
import { statements } from '../core/verdict/signatures.ts';

export interface SessionsOptions {
  /** The initial value of every register. Default: null. */
  readonly init?: Json;
  /** The guarantees that must hold together. Default: all four. */
  readonly guarantees?: readonly Guarantee[];
}

/** Default step budget. When it is exhausted, the verdict is `unknown`. */
const defaultMaxSteps = 20_000_000;
/** The evidence has this many steps of a violation. */
const maxShownSteps = 8;

/**
 * Checks the session guarantees monotonic reads, monotonic writes, read your writes and writes follow reads
 * (Terry et al., "Session Guarantees for Weakly Consistent Replicated Data", 1994) for each register alone.
 * Each value must be written only once, so that a read names its write. For each process there must be an
 * order of all writes that fits what it read and wrote, and that keeps the order which the guarantees demand
 * of the writes of others. Two processes may see different orders. The parts of the verdict say which
 * guarantee is broken, or which may be. Time is linear if all processes can see one order, else linear for
 * each process.
 */
export function sessions(options: SessionsOptions = {}): Checker {
  const { init = null, guarantees: wanted = guarantees } = options;
  const [only, another] = wanted;
  const checker = another === undefined && only !== undefined ? only : 'sessions';
  return {
    name: checker,
    summary: checker === 'sessions' ? summaryOfAll : guaranteeSummaries[checker],
    check(history, { maxSteps = defaultMaxSteps } = {}) {
      const operations = operationsOf(history);
      const problem = describeUnsupportedOps(operations, ['read', 'write']);
      if (problem !== null) return inconclusive(checker, problem);
      const task = { checker, init, wanted, budget: { steps: maxSteps } };
      const found = checkRegisters(operations, task);
      if (checker === 'monotonic-writes' && found.verdict.valid === 'valid') {
        // It constrains no read, so only a conflict with another guarantee can cast doubt on it.
        const all = checkRegisters(operations, { ...task, wanted: guarantees });
        const { valid, summary } = checkGuarantee(checker, all);
        if (valid !== 'valid') return inconclusive(checker, `${summary}; use --checker sessions`);
      }
      if (checker !== 'sessions') return found.verdict;
      return { ...found.verdict, parts: wanted.map((each) => checkGuarantee(each, found)) };
    },
  };
}

const summaryOfAll = 'no process read an older value than it had read or written before';

const guaranteeSummaries: Readonly<Record<Guarantee, string>> = {
  'monotonic-reads': 'no process read an older value than it had read before',
  'read-your-writes': 'no process read an older value than it had written before',
  'monotonic-writes': 'every process saw the writes of each process in their order',
  'writes-follow-reads': 'every process that saw a write also saw what its writer had read before',
};

interface Task {
  readonly checker: string;
  readonly init: Json;
  readonly wanted: readonly Guarantee[];
  readonly budget: { steps: number };
}

interface SessionResult {
  readonly verdict: Verdict;
  readonly conflicts: readonly (readonly Guarantee[])[];
  /** How many registers have a violation for which the search found no guarantee within the budget. */
  readonly unclear: number;
}

function checkRegisters(operations: readonly Operation[], task: Task): SessionResult {
  const { checker, init, wanted, budget } = task;
  const violated = createTally();
  const inconclusiveReasons: string[] = [];
  const conflicts: (readonly Guarantee[])[] = [];
  let checked = 0;
  let unclear = 0;
  for (const own of groupByKey(operations).values()) {
    const invalidValue = validateValues(own, init);
    if (invalidValue !== null) inconclusiveReasons.push(invalidValue);
    if (invalidValue !== null) continue;
    checked += own.filter(({ complete }) => complete?.phase === 'ok').length;
    const cycle = findViolation(buildEdges(own, init, wanted), budget);
    if (cycle === 'unknown')
      inconclusiveReasons.push('the search for a violation ran out of steps');
    if (cycle === null || cycle === 'unknown') continue;
    const ofKey = findConflicts(own, init, { wanted, budget });
    if (ofKey === null) unclear++;
    else pushAll(conflicts, ofKey);
    violated.add(describeViolation(cycle, ofKey ?? [], createEventTimeFormatter(operations)));
  }
  if (checked === 0) inconclusiveReasons.push('no operation succeeded that could be checked');
  const verdict = createVerdict({
    checker,
    violations: { violated },
    inconclusiveReasons,
    validSummary: `no process went back to an older value in ${checked} operations`,
    details: { judged: checked },
  });
  return { verdict, conflicts, unclear };
}

function describeViolation(
  cycle: readonly Edge[],
  conflicts: readonly (readonly Guarantee[])[],
  at: ReturnType<typeof createEventTimeFormatter>,
): HistoryViolation {
  const all = describeCycle(cycle);
  const steps = all.slice(0, maxShownSteps).map(({ words, event }) => ({
    words: event === null ? words : `process ${event.process} ${words} at ${at(event)}`,
    index: event?.index ?? null,
  }));
  const first = all.find(({ event }) => event !== null)?.event;
  const key = first == null ? '' : formatKeySuffix(first);
  const [smallest = []] = conflicts;
  const broken = smallest.length === 0 ? '' : `, which breaks ${smallest.join(' or ')}`;
  return {
    severity: -all.length,
    message: `no order of the writes${key} explains the reads${broken}`,
    events: all.slice(0, maxShownSteps).flatMap(({ event }) => event ?? []),
    premises: all.slice(0, maxShownSteps).flatMap(({ earlier }) => earlier ?? []),
    evidence: {
      proof: steps.map(({ words }) => words).join('; '),
      steps,
      stepsLeftOut: all.length - steps.length,
      conflicts: conflicts.map((conflict) => [...conflict]),
    },
  };
}

/** Returns the verdict on one guarantee: violated, possibly violated, or satisfied. */
function checkGuarantee(
  guarantee: Guarantee,
  { verdict, conflicts, unclear }: SessionResult,
): Verdict {
  const mine = conflicts.filter((conflict) => conflict.includes(guarantee));
  if (mine.some((conflict) => conflict.length === 1)) {
    const summary = `broken: it requires that ${guaranteeSummaries[guarantee]}`;
    return attachEvidence(
      { checker: guarantee, valid: 'invalid', summary },
      { kind: 'statement', wording: statements[guarantee] },
    );
  }
  const [together] = mine;
  if (together !== undefined) {
    const others = together.filter((each) => each !== guarantee).join(' and ');
    const summary = `either this guarantee is broken or ${others}: no order of the writes keeps both`;
    return { checker: guarantee, valid: 'unknown', summary };
  }
  if (unclear > 0 || verdict.details?.reservations !== undefined) {
    const summary =
      unclear > 0 ? 'the search for the broken guarantee ran out of steps' : verdict.summary;
    return { checker: guarantee, valid: 'unknown', summary };
  }
  return { checker: guarantee, valid: 'valid', summary: guaranteeSummaries[guarantee] };
}

/** Returns the reason why a register's reads do not identify their writes, or null. */
function validateValues(operations: readonly Operation[], init: Json): string | null {
  const written = new Set([valueKey(init)]);
  for (const operation of operations) {
    const { invoke } = operation;
    if (invoke.op !== 'write' || outcomeOf(operation) === 'fail') continue;
    const name = valueKey(invoke.value);
    if (written.has(name))
      return `expected each value${formatKeySuffix(invoke)} to be written only once, got ${formatValue(invoke.value)} twice`;
    written.add(name);
  }
  for (const { complete } of operations) {
    if (complete?.phase !== 'ok' || written.has(valueKey(complete.value))) continue;
    return `expected reads${formatKeySuffix(complete)} to return a written value, got ${formatValue(complete.value)}`;
  }
  return null;
}
