import {
  type Condition,
  type Decision,
  adaptCondition,
  decide,
  requireEvidence,
} from '../../core/verdict/decision.ts';
import { type RecordEntry, requireRecord } from '../../core/verdict/obligations.ts';
import { labelInvariant } from '../../core/protocol/display-labels.ts';
import type { Plan, Results } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { getNodeKind, requiresProgress } from '../../core/cluster/world-traits.ts';
import type { FaultKinds } from '../../core/faults/fault-evidence.ts';
import { detectBlindReads } from './blind-reads.ts';
import { findMostCommonError } from './most-common-error.ts';
import type { Execution } from '../execution.ts';
import { type PhaseOutcome, listFailure, measureCompletion } from '../phases/outcomes.ts';
import { findDeviations } from '../schedule/deviations.ts';
import { describeUnprovenStandbys } from '../standbys.ts';
import { checkCrashes } from './crashes.ts';
import { checkDisruptionBudgets } from './disruption-budgets.ts';
import { checkShutdowns } from './endless-shutdowns.ts';
import { checkDataLoss } from './data-loss.ts';
import { checkExceptions } from './exceptions.ts';
import { summarizeEffectiveFaults } from './ineffective-faults.ts';
import { checkServiceExits, isLateJob } from './service-exits.ts';
import { checkUnparsedReads } from './unparsed-reads.ts';
import { checkLiveness } from './liveness.ts';
import {
  applySimulatorLimits,
  findSparedData,
  listOwnCrashes,
  wasRefused,
} from './simulator-limits.ts';
import {
  type CheckAssessment,
  defineCheck,
  logsShowNoBug,
  logsWereRead,
  noNodeCrashed,
  workFinished,
} from './shared-conditions.ts';
import type { Finding } from '../../core/verdict/finding.ts';
import {
  type JudgedVerdict,
  completeFinding,
  listFindings,
  mergeFindings,
  reportMissingEvidence,
} from '../findings/findings.ts';
import { type Circumstances, isAtStandstill } from '../findings/observation.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';

// A run is valid if it meets every condition below. docs/troubleshooting.md has a remedy
// for each `id` that can make a run unknown, and a test keeps the two in agreement.

/** The facts about a finished run that the conditions read. */
export interface RunFacts extends Pick<Results, 'faults' | 'stats'> {
  readonly plan: Plan;
  readonly nemeses: FaultKinds;
  readonly execution: Execution;
  readonly circumstances: Circumstances;
  readonly obligations: readonly RecordEntry[];
  /** The verdict of the workload's checker on the history. */
  readonly historyVerdict: Verdict;
  /** A time by which the history was already invalid, if that matters and is known. */
  readonly anomalyNs?: number | undefined;
  /** The verdicts of the checkers that read the nodes' logs. */
  readonly logVerdicts: readonly Verdict[];
  /** The workload's read operations, if they are not named `read`. */
  readonly reads: readonly string[] | undefined;
}

/** A condition with `parts` appears in the results with these verdicts; any other, in `vacuity`. */
interface RunCondition extends Condition<RunFacts, CheckAssessment> {
  /**
   * Whether the run only happened to exercise too little. Any other missing evidence may hide a
   * failure, and is a doubt that no campaign passes.
   */
  readonly isMissedByChance?: (facts: RunFacts) => boolean;
}

function allowChance(
  condition: RunCondition,
  isMissedByChance: RunCondition['isMissedByChance'] = () => true,
): RunCondition {
  return { ...condition, isMissedByChance };
}

const noNodeOfRunCrashed: RunCondition = adaptCondition(
  noNodeCrashed,
  ({ plan, circumstances, execution }) =>
    countsExceptionsAsCrashes(plan)
      ? checkExceptions(execution, circumstances)
      : checkCrashes(listOwnCrashes(execution)),
);
const baselinePassed: RunCondition = defineCheck(
  'baseline-passed',
  ({ execution }) => execution.baseline ?? null,
);

/** The first that is not established explains an unknown verdict. `diagnosis/` chooses among violations. */
export const runConditions: readonly RunCondition[] = [
  defineCheck('invariants-hold', checkInvariants),
  noNodeOfRunCrashed,
  defineCheck('services-ran', ({ execution, circumstances }) =>
    checkServiceExits(execution.serviceExits, circumstances),
  ),
  defineCheck('leader-reports-agree', ({ execution }) => execution.leaderReports ?? null),
  allowChance(defineCheck('history-is-correct', checkHistory), hasTooFewResults),
  // No client of a simulated protocol reports a loss.
  defineCheck('no-data-was-lost', ({ plan, execution, reads }) =>
    getNodeKind(plan) === 'protocol' ? null : checkDataLoss(execution.history, reads),
  ),
  defineCheck('one-leader-remained', ({ execution }) => execution.splitBrain ?? null),
  defineCheck('no-protocol-threw', ({ plan, circumstances, execution }) =>
    countsExceptionsAsCrashes(plan) ? null : checkExceptions(execution, circumstances),
  ),
  adaptCondition(logsShowNoBug, ({ logVerdicts }) => logVerdicts),
  defineCheck('cluster-made-progress', ({ plan, execution, circumstances }) =>
    checkLiveness(plan, execution, circumstances),
  ),
  defineCheck('budgets-protected-pods', ({ plan, execution, circumstances }) =>
    checkDisruptionBudgets(execution.disruptionBudgets ?? [], circumstances.windows, plan),
  ),
  defineCheck('stopped-nodes-ended', ({ execution }) => checkShutdowns(execution.incarnations)),
  defineCheck('operations-succeeded-again', ({ execution }) => execution.recovery ?? null),
  baselinePassed,
  adaptCondition(
    workFinished,
    ({ execution }) => measureCompletion(execution.phases),
    'every-phase-finished',
  ),
  requireEvidence('cluster-recovered', ({ plan, execution }) =>
    unlessViolation(plan, execution.phases.healing),
  ),
  allowChance(requireRecord('every-operation-succeeded', ['operation'])),
  requireEvidence('served-between-faults', ({ execution: { stall } }) =>
    stall === undefined ? [] : [stall],
  ),
  requireEvidence('standby-took-over', ({ execution }) =>
    describeUnprovenStandbys(execution.standbyRoles ?? [], execution.statusSamples),
  ),
  defineCheck('reads-were-understood', ({ execution }) => checkUnparsedReads(execution.history)),
  allowChance(requireEvidence('reads-saw-writes', findBlindReads)),
  requireEvidence('links-were-counted', ({ execution: { links } }) =>
    links?.error === undefined ? [] : [`the traffic could not be counted: ${links.error}`],
  ),
  requireEvidence(
    'schedule-was-followed',
    ({ plan, execution: { history, cutShort, mainEndNs } }) =>
      findDeviations({ plan, history }, cutShort === null ? Infinity : mainEndNs),
  ),
  allowChance(requireRecord('faults-had-effect', ['fault'])),
  allowChance(requireRecord('everything-was-tried', ['declaration', 'size', 'situation'])),
  requireEvidence('power-loss-reached-data', ({ execution }) => findSparedData(execution)),
  requireEvidence('written-keys-were-read', ({ plan, execution }) =>
    unlessViolation(plan, execution.phases.finalReads),
  ),
  adaptCondition(logsWereRead, ({ execution }) => execution.logs?.gaps ?? []),
];

/** An exception in a user's code is the likely cause of any anomaly, so it is reported first. */
function countsExceptionsAsCrashes(plan: Plan): boolean {
  return getNodeKind(plan) === 'protocol' && plan.systemFile !== undefined;
}

interface RunDecision {
  readonly verdict: Verdict;
  readonly findings: readonly Finding[];
  /** The ID of the condition that provides the summary, unless the run is valid. */
  readonly decidedBy: string | undefined;
}

export function decideRun(facts: RunFacts, conditions = runConditions): RunDecision {
  const decision = applyConditions(facts, conditions);
  const limited = applySimulatorLimits(facts, decision.findings);
  if (limited === null) return decision;
  const { findings, ...part } = limited;
  const isHeadlineKept =
    part.valid === 'invalid' && findings[0]?.signature === decision.findings[0]?.signature;
  if (isHeadlineKept) return { ...decision, findings };
  return {
    verdict: { checker: 'run', valid: part.valid, summary: part.summary, parts: [part] },
    findings,
    decidedBy: part.checker,
  };
}

/** A refusal of the simulator ends all nodes, which cannot violate these conditions. */
const checkedAfterRefusal = new Set([
  'invariants-hold',
  'no-node-crashed',
  'leader-reports-agree',
  'history-is-correct',
  'no-data-was-lost',
  'logs-show-no-bug',
]);

function applyConditions(facts: RunFacts, all: readonly RunCondition[]): RunDecision {
  // After a failed baseline the workload never starts, and only a crash can make the run invalid.
  const hasStarted = facts.execution.baseline?.valid !== 'unknown';
  const conditions = (hasStarted ? all : [noNodeOfRunCrashed, baselinePassed]).filter(
    ({ id }) => !wasRefused(facts.execution) || checkedAfterRefusal.has(id),
  );
  const { valid, assessments, unmet } = decide(conditions, facts);
  const parts = assessments.flatMap((each) => each.parts ?? []).flatMap(toSavedPart);
  const gaps = unmet.filter((each) => !('parts' in each));
  if (hasStarted && !wasRefused(facts.execution)) parts.push(summarizeEvidence(facts, gaps));
  // A standstill is the reason for whatever else the run could not establish.
  const standstill = unmet.find(
    ({ id }) =>
      id === 'cluster-made-progress' && valid === 'unknown' && isAtStandstill(facts.execution),
  );
  const summary = standstill?.reason ?? parts.find((part) => part.valid === valid)?.summary ?? '';
  const findings = assessments.flatMap((each, at) => {
    if (each.status === 'not-established' && conditions[at]?.isMissedByChance?.(facts)) return [];
    return (
      each.parts?.flatMap(listFindings) ?? (each.status === 'met' ? [] : toMissingEvidence(each))
    );
  });
  return {
    verdict: { checker: 'run', valid, summary, parts },
    findings: mergeFindings(omitConsequences(findings)),
    decidedBy: (standstill ?? unmet[0])?.id,
  };
}

function toMissingEvidence({ id, reason }: Decision['unmet'][number]): Finding {
  return completeFinding('vacuity', reportMissingEvidence(signatures.unmetCondition(id), reason));
}

/** The findings are saved in a list of their own. A part named `crashes` always means a failure. */
function toSavedPart({ findings, ...part }: JudgedVerdict): Verdict | [] {
  return part.valid === 'valid' && findings?.[0]?.kind === 'crash' ? [] : part;
}

/** A failure cuts a run short, and the evidence that is then missing is no further finding. */
function omitConsequences(findings: readonly Finding[]): readonly Finding[] {
  const seen = findings.filter(({ kind }) => kind !== 'incomplete-check');
  const hasFailed = seen.some(
    ({ kind, status }) => status === 'violation' || (kind === 'outage' && status === 'doubt'),
  );
  return hasFailed ? seen : findings;
}

/** A checker lists `reservations` if the history has too few results for it, and not if it gave up. */
function hasTooFewResults({ historyVerdict, stats }: RunFacts): boolean {
  const hasNoSuccess =
    Object.values(stats.byOp).some(({ ok }) => ok === 0) || stats.counts.ok === 0;
  const isExplained = ({ valid, details = {}, parts = [] }: Verdict): boolean => {
    if (valid === 'valid') return true;
    if (parts.some((part) => part.valid !== 'valid')) return parts.every(isExplained);
    if (Array.isArray(details.unknownKeys) && details.unknownKeys.length > 0) return false;
    return hasNoSuccess || details.reservations !== undefined;
  };
  return isExplained(historyVerdict);
}

function summarizeEvidence(
  { plan, faults, execution }: RunFacts,
  gaps: Decision['unmet'],
): Verdict {
  const earlyEnd = execution.cutShort === null ? [] : [execution.cutShort];
  if (gaps.length === 0) {
    const summary = [...earlyEnd, summarizeEffectiveFaults(plan, faults)].join('; ');
    return { checker: 'vacuity', valid: 'valid', summary };
  }
  return {
    checker: 'vacuity',
    valid: 'unknown',
    summary: [...earlyEnd, ...gaps.map(({ reason }) => reason)].join('; '),
    details: { unmet: gaps.map(({ id }) => id) },
  };
}

/** If the plan requires progress, `cluster-made-progress` reports the problem. */
function unlessViolation(plan: Plan, outcome: PhaseOutcome): string[] {
  return requiresProgress(plan) ? [] : listFailure(outcome);
}

/**
 * Replicas that still lagged when the user interrupted the wait may yet have converged. And what a job
 * has written during the test looks like an anomaly, because the history does not have it.
 */
function checkHistory({ historyVerdict, execution }: RunFacts): Verdict {
  const { settling, serviceExits = [] } = execution;
  const isUnproven = settling?.outcome === 'interrupted' || serviceExits.some(isLateJob);
  return historyVerdict.valid === 'invalid' && isUnproven
    ? { ...historyVerdict, valid: 'unknown' }
    : historyVerdict;
}

function checkInvariants({ execution: { invariantViolations } }: RunFacts): Verdict | null {
  const [first] = invariantViolations;
  if (first === undefined) return null;
  const { invariant, node, timeNs, summary } = first;
  const where = node === undefined ? '' : ` on ${node}`;
  const headline = `${labelInvariant(invariant)} did not hold${where} after ${(timeNs / 1e9).toFixed(3)} s: ${summary}`;
  return attachEvidence(
    { checker: 'invariants', valid: 'invalid', summary: headline },
    { kind: 'invariants', violations: invariantViolations },
  );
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
