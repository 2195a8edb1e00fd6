import { labelInvariant } from '../../core/display-labels.ts';
import type { Plan, Results } from '../../core/run.ts';
import type { Verdict } from '../../core/verdict.ts';
import { detectBlindReads } from './blind-reads.ts';
import { findMostCommonError } from './most-common-error.ts';
import type { Execution } from '../execute.ts';
import { type PhaseOutcome, describeUnfinishedPhases, listFailure } from '../phases/outcomes.ts';
import { checkCrashes } from './crashes.ts';
import { checkDataLoss } from './data-loss.ts';
import { checkExceptions } from './exceptions.ts';
import { explainIneffectiveFaults, summarizeEffectiveFaults } from './ineffective-faults.ts';
import { checkLiveness } from './liveness.ts';

// This file is the definition of VALID: a run is valid if it meets every condition
// below. docs/reference/verdicts.md has a row for each `id`, and a test keeps the two in agreement.

/** The facts about a finished run that the conditions read. */
export interface RunFacts extends Pick<Results, 'faults' | 'stats'> {
  readonly plan: Plan;
  readonly execution: Execution;
  /** The verdict of the workload's checker on the history. */
  readonly historyVerdict: Verdict;
  /** The verdicts of the checkers that read the nodes' logs. */
  readonly logVerdicts: readonly Verdict[];
  /** The workload's read operations, if they are not named `read`. */
  readonly reads: readonly string[] | undefined;
}

/** A guarantee of the system. A violation makes the run INVALID. */
export interface CorrectnessCondition {
  readonly id: string;
  /** Returns parts of the run's verdict, or null if there is nothing to report. */
  check(facts: RunFacts): Verdict | readonly Verdict[] | null;
}

/** Evidence that the run tested something. If it is missing, the run is UNKNOWN. */
export interface EvidenceCondition {
  readonly id: string;
  /** Returns one sentence for each piece of missing evidence; none if the condition is met. */
  findGaps(facts: RunFacts): readonly string[];
}

/** If the baseline fails, the workload never starts, and only a crash can make the run invalid. */
export const baselineCondition = {
  id: 'baseline-passed',
  check: ({ execution }: RunFacts): Verdict | null => execution.baseline ?? null,
};

/** In order of precedence: the first violated condition provides the headline. */
export const correctnessConditions: readonly CorrectnessCondition[] = [
  { id: 'invariants-hold', check: checkInvariants },
  // Before the history, because a crash, and dtest's restart after it, can be the cause of an anomaly.
  {
    id: 'no-node-crashed',
    check: ({ plan, execution: { crashes = [], thrown = [], outside } }) =>
      countsExceptionsAsCrashes(plan) ? checkExceptions(thrown, outside) : checkCrashes(crashes),
  },
  { id: 'history-is-correct', check: checkHistory },
  {
    id: 'no-data-was-lost',
    // No client of the simulator reports a loss.
    check: ({ plan, execution, reads }) =>
      plan.world === 'sim' ? null : checkDataLoss(execution.history, reads),
  },
  { id: 'one-leader-remained', check: ({ execution }) => execution.splitBrain ?? null },
  {
    id: 'no-protocol-threw',
    check: ({ plan, execution: { thrown = [], outside } }) =>
      countsExceptionsAsCrashes(plan) ? null : checkExceptions(thrown, outside),
  },
  { id: 'logs-show-no-bug', check: ({ logVerdicts }) => logVerdicts },
  { id: 'cluster-made-progress', check: ({ plan, execution }) => checkLiveness(plan, execution) },
  { id: 'operations-succeeded-again', check: ({ execution }) => execution.recovery ?? null },
];

/** An exception in a user's code is the likely cause of any anomaly, so it is reported first. */
function countsExceptionsAsCrashes({ world, systemFile }: Plan): boolean {
  return world === 'sim' && systemFile !== undefined;
}

/** In the order in which the reason for UNKNOWN lists them. */
export const evidenceConditions: readonly EvidenceCondition[] = [
  {
    id: 'every-phase-finished',
    findGaps: ({ execution }) => describeUnfinishedPhases(execution.phases),
  },
  {
    id: 'cluster-recovered',
    findGaps: ({ plan, execution }) => unlessSimulated(plan, execution.phases.healing),
  },
  { id: 'every-operation-succeeded', findGaps: findOperationsWithoutSuccess },
  { id: 'reads-saw-writes', findGaps: findBlindReads },
  {
    id: 'faults-had-effect',
    findGaps: ({ plan, faults, execution }) => explainIneffectiveFaults(plan, faults, execution),
  },
  {
    id: 'written-keys-were-read',
    findGaps: ({ plan, execution }) => unlessSimulated(plan, execution.phases.finalReads),
  },
];

/**
 * Checks every condition that a run must meet to be valid, and returns their verdicts, ending with
 * `vacuity`, which says whether the run tested enough. If the fault-free baseline was inconclusive,
 * returns only the crash and baseline verdicts.
 */
export function checkConditions(facts: RunFacts): Verdict[] {
  const baseline = baselineCondition.check(facts);
  const parts =
    baseline?.valid === 'unknown'
      ? [checkCrashes(facts.execution.crashes ?? []), baseline]
      : [
          ...correctnessConditions.flatMap((condition) => condition.check(facts)),
          baseline,
          checkEvidence(facts),
        ];
  return parts.filter((part) => part !== null);
}

function checkEvidence(facts: RunFacts): Verdict {
  const { plan, faults, execution } = facts;
  const unmet = evidenceConditions
    .map((condition) => ({ id: condition.id, gaps: condition.findGaps(facts) }))
    .filter(({ gaps }) => gaps.length > 0);
  const earlyEnd = execution.cutShort === null ? [] : [execution.cutShort];
  if (unmet.length === 0) {
    const summary = [...earlyEnd, summarizeEffectiveFaults(plan, faults)].join('; ');
    return { checker: 'vacuity', valid: 'valid', summary };
  }
  return {
    checker: 'vacuity',
    valid: 'unknown',
    summary: [...earlyEnd, ...unmet.flatMap(({ gaps }) => gaps)].join('; '),
    details: { unmet: unmet.map(({ id }) => id) },
  };
}

/** In the simulator a slow machine cannot be the cause, so `cluster-made-progress` reports the problem. */
function unlessSimulated({ world }: Plan, outcome: PhaseOutcome): string[] {
  return world === 'sim' ? [] : listFailure(outcome);
}

/** Replicas that still lagged when the user interrupted the wait may yet have converged. */
function checkHistory({ historyVerdict, execution: { settling } }: RunFacts): Verdict {
  const isPremature = historyVerdict.valid === 'invalid' && settling?.outcome === 'interrupted';
  return isPremature ? { ...historyVerdict, valid: 'unknown' } : historyVerdict;
}

function checkInvariants({ execution: { invariantViolations } }: RunFacts): Verdict | null {
  const [first] = invariantViolations;
  if (first === undefined) return null;
  const { invariant, node, timeNs, summary } = first;
  const where = node === undefined ? '' : ` on ${node}`;
  return {
    checker: 'invariants',
    valid: 'invalid',
    summary: `${labelInvariant(invariant)} did not hold${where} after ${(timeNs / 1e9).toFixed(3)} s: ${summary}`,
    details: { breaches: invariantViolations.map((brokenInvariant) => ({ ...brokenInvariant })) },
  };
}

function findOperationsWithoutSuccess({ stats, execution }: RunFacts): string[] {
  const kinds = Object.entries(stats.byOp);
  if (kinds.length === 0) return ['no operation was executed'];
  const failed = kinds.filter(([, { ok }]) => ok === 0);
  if (failed.length === 0) return [];
  return [
    ...failed.map(
      ([op, { fail, info }]) => `no ${op} ever succeeded (${fail} failed, ${info} unknown)`,
    ),
    ...describeCommonestError(execution, new Set(failed.map(([op]) => op))),
  ];
}

function findBlindReads({ stats, execution, reads }: RunFacts): string[] {
  // `every-operation-succeeded` has already reported the cause.
  if (Object.values(stats.byOp).some(({ ok }) => ok === 0)) return [];
  const blind = detectBlindReads(execution.history, reads);
  return blind === null ? [] : [blind.summary, ...describeCommonestError(execution, blind.ops)];
}

function describeCommonestError({ history }: Execution, ops: ReadonlySet<string>): string[] {
  const error = findMostCommonError(history, ops);
  return error === null ? [] : [`most common error: ${error}`];
}
