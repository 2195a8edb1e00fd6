import type { CheckContext, Checker } from '../../core/verdict/checker.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Plan, Results, Run, RunStats, RunWarning } from '../../core/run/run.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { listDelayWarnings } from '../schedule/deviations.ts';
import { getVisibilityOptions, listProgressTimes } from '../clients/visible-updates.ts';
import { decideRun, type runConditions } from './conditions.ts';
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
import { formatHeadline } from './headline.ts';
import { findRunExposure, toRecords } from './records.ts';
import { diagnose } from '../../diagnosis/diagnose.ts';
import type { NodeLog } from '../../checkers/log-patterns.ts';
import { createTraits } from '../../core/system/defaults.ts';
import { type Finding, formatFinding, toRunFinding } from '../../core/verdict/finding.ts';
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
  /** Whether they come from the run's directory. Default: false. */
  readonly areLogsSaved?: boolean;
  /** The facts of a saved run, which name the bug that a replay follows. */
  readonly savedFacts?: Run['facts'] | undefined;
  /** Default: `runConditions`. */
  readonly conditions?: typeof runConditions;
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
    areLogsSaved = false,
    savedFacts,
    conditions,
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
  const allLogs = Array.from(logs, (log) => ({ ...log, lines: [...log.lines] }));
  // If the nodes' state is visible, invariants replace the search of their logs.
  const { verdicts: logVerdicts, warnings: logWarnings } = await analyzeLogs(
    getNodeKind(plan) === 'protocol' ? [] : allLogs,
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
  const decision = decideRun(
    { ...facts, circumstances, anomalyNs, obligations: exercised.obligations },
    conditions,
  );
  const saved = savedFacts && { facts: savedFacts };
  const records = { ...toRecords(plan, execution, nemeses), ...saved };
  const diagnosis = diagnose({ ...records, results: { ...decision, stats, exercised } });
  const findings = diagnosis.findings.map(toRunFinding);
  const verdict = quoteFinding(decision.verdict, findings[0]);
  const isHistoryUndecided = decision.decidedBy === 'history-is-correct';
  const headlineFacts = { ...diagnosis, verdict, historyVerdict, isHistoryUndecided, execution };
  const mayShowBug = findings.some(({ status }) => status !== 'excused');
  const thresholds = plan.thresholds.map((text) => checkThreshold(parseThreshold(text), stats));
  const areThresholdsMet = thresholds.every(({ met }) => met);
  const runWarnings = listWarnings(plan, execution, verdict);
  const warnings = [...findings.flatMap(toWarning), ...logWarnings, ...runWarnings];
  return {
    valid: verdict.valid,
    reason: formatHeadline(headlineFacts),
    verdict,
    faults,
    exercised,
    ...(findings.length === 0 ? {} : { findings }),
    ...(warnings.length === 0 ? {} : { warnings }),
    stats,
    thresholds,
    exitCode: exitCodeOf(verdict.valid, areThresholdsMet),
    ...(diagnosis.causes && { causes: diagnosis.causes }),
    ...(mayShowBug && {
      exposure: findRunExposure(records, execution, { logs: allLogs, areLogsSaved }),
    }),
  };
}

/** The summary of an invalid verdict is about the first finding, wherever its part is. */
function quoteFinding(verdict: Verdict, leading: Finding | undefined): Verdict {
  if (verdict.valid !== 'invalid' || leading?.status !== 'violation') return verdict;
  return { ...verdict, summary: leading.headline ?? leading.summary };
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
    ...(earlyEnd === undefined
      ? []
      : [{ signature: signatures.outOfMemory, summary: earlyEnd, log: [] }]),
    ...warnOfIgnoredFields(statusSamples),
    ...listDelayWarnings({ plan, history }),
    ...logEnds.map((summary) => ({ signature: signatures.logEnd, summary, log: [] })),
  ];
}

/** Programs that read `warnings` expect the excused findings there. */
function toWarning(finding: Finding): RunWarning | [] {
  if (finding.status !== 'excused') return [];
  return { signature: finding.signature, summary: formatFinding(finding), log: finding.log ?? [] };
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
