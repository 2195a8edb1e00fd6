import type { CheckContext, Checker } from '../../core/verdict/checker.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Plan, Results, RunStats, RunWarning } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Settling } from '../phases/settle.ts';
import { listDelayWarnings } from '../schedule/deviations.ts';
import { getVisibilityOptions, listProgressTimes } from '../clients/visible-updates.ts';
import { decideRun } from './conditions.ts';
import type { Execution } from '../execution.ts';
import { type ExercisedOptions, summarizeExercised } from './exercised.ts';
import { exitCodeOf } from '../../core/verdict/exit-codes.ts';
import { getNodeKind, worldTraits } from '../../core/cluster/world-traits.ts';
import { computePeriods } from './periods.ts';
import { removeEchoReads } from '../../core/history/echo-reads.ts';
import { computeRunStats, findEndOfRequests } from './stats.ts';
import { checkThreshold, parseThreshold } from './thresholds.ts';
import { type AssessmentOptions, type FaultAssessment, assessFaults } from './fault-effects.ts';
import { findAnomalyBeforeGap } from './simulator-limits.ts';
import { describeDivergence } from './divergence.ts';
import type { NodeLog } from '../../checkers/log-patterns.ts';
import { type RunFinding, formatFinding } from '../../core/verdict/finding.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { listFaultWindows } from '../faults/fault-windows.ts';
import type { Circumstances } from '../findings/observation.ts';
import { warnOfIgnoredFields } from '../leader-reports/ignored-fields.ts';
import { analyzeLogs } from '../logs/analyze.ts';

export interface EvaluationContext
  extends CheckContext, Partial<Omit<ExercisedOptions, 'assessment' | 'reads' | 'stats'>> {
  readonly nemeses: Circumstances['nemeses'];
  /** Default: a system that declares nothing. */
  readonly system?: Circumstances['system'];
  readonly logs?: Iterable<NodeLog>;
}

/**
 * Runs the checker on a finished run's history, assesses its faults and thresholds, and returns the
 * verdict, statistics and exit code. `conditions.ts` defines when a run is valid.
 */
export async function evaluateRun(
  plan: Plan,
  execution: Execution,
  checker: Checker,
  {
    nemeses,
    system = { traits: createTraits() },
    logs = [],
    unsupported = [],
    asked = [],
    hasNoLeader,
    workload,
    ...context
  }: EvaluationContext,
): Promise<Results> {
  const { history } = execution;
  const reads = workload?.reads;
  const progressNs = listProgressTimes(history, getVisibilityOptions(plan, workload, execution));
  const stats = computeStats(plan, execution, progressNs);
  const assessment = assessPlannedFaults(plan, execution, { nemeses, reads, progressNs });
  const { faults } = assessment;
  const historyVerdict = await checker.check(history, context);
  const anomalyNs =
    historyVerdict.valid === 'invalid'
      ? await findAnomalyBeforeGap(execution, checker, context)
      : undefined;
  const circumstances = { plan, system, nemeses, windows: listFaultWindows(history) };
  // If the nodes' state is visible, invariants replace the search of their logs.
  const { verdicts: logVerdicts, warnings: logWarnings } = await analyzeLogs(
    getNodeKind(plan) === 'protocol' ? [] : [...logs],
    { ...execution, ...circumstances },
  );

  const exercised = summarizeExercised(plan, execution, {
    nemeses,
    assessment,
    reads,
    stats,
    asked,
    unsupported,
    hasNoLeader,
    workload,
  });
  const facts = { plan, nemeses, execution, stats, faults, reads, historyVerdict, logVerdicts };
  const {
    verdict,
    findings,
    decidedBy = 'history-is-correct',
  } = decideRun({ ...facts, circumstances, anomalyNs, obligations: exercised.obligations });
  const thresholds = plan.thresholds.map((text) => checkThreshold(parseThreshold(text), stats));
  const areThresholdsMet = thresholds.every(({ met }) => met);
  const warnings = [
    ...findings.flatMap(toWarning),
    ...logWarnings,
    ...listWarnings(plan, execution, verdict),
  ];
  return {
    valid: verdict.valid,
    reason: addSettling(
      verdict.valid === 'valid'
        ? describeValidRun(historyVerdict, execution)
        : describeProblem(verdict, execution, decidedBy),
      historyVerdict,
      decidedBy === 'history-is-correct' ? execution.settling : undefined,
    ),
    verdict,
    faults,
    exercised,
    ...(findings.length === 0 ? {} : { findings }),
    ...(warnings.length === 0 ? {} : { warnings }),
    stats,
    thresholds,
    exitCode: exitCodeOf(verdict.valid, areThresholdsMet),
  };
}

function assessPlannedFaults(
  plan: Plan,
  execution: Execution,
  options: Pick<AssessmentOptions, 'nemeses' | 'reads' | 'progressNs'>,
): FaultAssessment {
  return assessFaults(execution, {
    ...options,
    kinds: [...new Set(plan.nemesis.map((name) => name.split(':')[0] ?? name))],
    isSimulated: worldTraits[plan.world].hasVirtualTime,
    clientNodes: listNodesToAsk(plan, execution),
  });
}

/**
 * Returns undefined if requests prove nothing about a side: invariants see every node of a protocol, listed
 * operations are what a replay repeats, and a load balancer chooses the nodes itself.
 */
function listNodesToAsk(plan: Plan, { clientNodes }: Execution): readonly NodeId[] | undefined {
  const isExempt =
    getNodeKind(plan) === 'protocol' || (plan.operations ?? plan.viaBalancer) !== undefined;
  return isExempt ? undefined : clientNodes;
}

function listWarnings(
  plan: Plan,
  { history, statusSamples, logEnds = [], outOfMemory }: Execution,
  { valid }: Verdict,
): RunWarning[] {
  // Any other verdict has it in its reason.
  const earlyEnd = valid === 'invalid' ? outOfMemory : undefined;
  return [
    ...(earlyEnd === undefined ? [] : [{ summary: earlyEnd, log: [] }]),
    ...warnOfIgnoredFields(statusSamples),
    ...listDelayWarnings({ plan, history }),
    ...logEnds.map((summary) => ({ summary, log: [] })),
  ];
}

/** Programs that read `warnings` expect the excused findings there. */
function toWarning(finding: RunFinding): RunWarning | [] {
  if (finding.status !== 'excused') return [];
  return { summary: formatFinding(finding), log: finding.log ?? [] };
}

function computeStats(
  plan: Plan,
  execution: Execution,
  progressNs: readonly number[] | undefined,
): RunStats {
  const { world, timeoutMs } = plan;
  const { mainEndNs, unissued, holds, messages, shares, inDoubt } = execution;
  const history = removeEchoReads(execution.history, plan);
  const askedNs = findEndOfRequests(history, mainEndNs, plan.timeMs);
  return {
    ...computeRunStats(history, askedNs, unissued, timeoutMs),
    // A replay takes the end of the main phase from this.
    durationMs: mainEndNs / 1e6,
    loadMs: askedNs / 1e6,
    ...(holds && {
      periods: computePeriods(
        { ...execution, history, mainEndNs: askedNs, holds, progressNs, timeoutMs },
        worldTraits[world].hasVirtualTime,
      ),
    }),
    ...(messages === undefined ? {} : { messages }),
    ...(shares === undefined ? {} : { shares }),
    ...(inDoubt === undefined ? {} : { inDoubt }),
  };
}

/** A reader of this one line must not miss that the run has ended early. */
function describeValidRun({ summary }: Verdict, { cutShort, outOfMemory }: Execution): string {
  return [summary, outOfMemory ?? [], cutShort ?? []].flat().join('; ');
}

function describeProblem(
  { valid, summary }: Verdict,
  execution: Execution,
  decidedBy: string,
): string {
  const { outside, history, outOfMemory } = execution;
  const divergence =
    valid === 'invalid' && decidedBy === 'history-is-correct' ? describeDivergence(history) : null;
  // A violation stands however long the run was, but a lack of evidence may be due to its early end.
  const addition = valid === 'unknown' ? (outOfMemory ?? null) : divergence;
  const problem = addition === null ? summary : `${summary}; ${addition}`;
  return mentionOutside(problem, outside);
}

/** Says first if the run has had faults that the system does not claim to survive. */
export function mentionOutside(problem: string, outside: Execution['outside']): string {
  return outside.length === 0 ? problem : `outside assumptions (${outside.join(', ')}): ${problem}`;
}

/** Adds how the wait for convergence ended to the reason for a run's verdict. */
function addSettling(reason: string, history: Verdict, settling?: Settling): string {
  if (settling === undefined) return reason;
  const { outcome, afterMs, polls, isStrict } = settling;
  if (isStrict === true && outcome === 'timed-out') return reason;
  if (outcome === 'abandoned' || (outcome === 'converged') !== (history.valid === 'valid')) {
    return reason;
  }
  const after = `${(afterMs / 1000).toFixed(afterMs < 1000 ? 2 : 1)} s after the workload ended`;
  switch (outcome) {
    case 'converged':
      return `${reason}; converged ${polls === 1 ? 'at once' : after}`;
    case 'timed-out':
      return `${reason}; still so at the deadline (--settle)`;
    case 'interrupted':
      return `${reason}; the wait for convergence was interrupted ${after}`;
  }
}
