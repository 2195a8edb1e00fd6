// What the simulator lacks must neither be taken for a program's bug, nor hide one.
import type { History } from '../../core/history/history.ts';
import { filterHistory, listKeyGroups } from '../../core/history/read-history.ts';
import type { CheckContext, Checker } from '../../core/verdict/checker.ts';
import { type Finding, formatFinding } from '../../core/verdict/finding.ts';
import {
  getSimulatorLimits,
  nameSome,
  refusalSignal,
} from '../../core/simulation/simulator-limits.ts';
import { signatures } from '../../core/verdict/signatures.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import type { Execution } from '../execution.ts';
import {
  completeFinding,
  reportMissingEvidence,
  sortByStatus,
  summarizeFindings,
} from '../findings/findings.ts';
import { judge, listNewGaps } from '../findings/judge.ts';
import type { JudgedCrash } from './crashes.ts';
import { getFailureSignature } from '../../diagnosis/findings.ts';

export function wasRefused({ facts }: Execution): boolean {
  return getSimulatorLimits(facts).simulatorRefusal !== undefined;
}

/** Leaves out the processes that the simulator has ended after a refusal. */
export function listOwnCrashes(execution: Execution): readonly JudgedCrash[] {
  const { crashes = [] } = execution;
  return wasRefused(execution)
    ? crashes.filter(({ code }) => code !== 128 + refusalSignal)
    : crashes;
}

/** Returns when a node first crashed in a way that a gap in the simulator may have caused. */
function findCrashAfterGapNs(execution: Execution): number | undefined {
  const times = listOwnCrashes(execution)
    .filter(({ judgment, seen }) => judgment.status === 'doubt' && listNewGaps(seen).length > 0)
    .map(({ seen }) => seen.earliestNs);
  return times.length === 0 ? undefined : Math.min(...times);
}

/**
 * Checks the part of an invalid history that precedes such a crash, since few checkers say when an
 * anomaly was complete. Returns the end of that part if it is invalid too.
 */
export async function findAnomalyBeforeGap(
  execution: Execution,
  checker: Checker,
  context: CheckContext,
): Promise<number | undefined> {
  const crashNs = findCrashAfterGapNs(execution);
  if (crashNs === undefined || checker.isIrrevocable === undefined) return undefined;
  const earlier = selectBefore(execution.history, crashNs);
  const verdict = await checker.check(earlier, { ...context, isPrefix: true });
  return verdict.valid === 'invalid' && checker.isIrrevocable(verdict) ? crashNs - 1 : undefined;
}

function selectBefore(history: History, endNs: number): History {
  const select = (part: History): History => filterHistory(part, ({ timeNs }) => timeNs < endNs);
  return { ...select(history), keyGroups: () => listKeyGroups(history).map(select) };
}

interface LimitedRun {
  readonly execution: Execution;
  readonly historyVerdict: Verdict;
  readonly anomalyNs?: number | undefined;
}

/** Adds what the simulator's gaps and its refusal mean for a whole run. Returns null if nothing changes. */
export function applySimulatorLimits(
  run: LimitedRun,
  findings: readonly Finding[],
): (Verdict & { readonly findings: readonly Finding[] }) | null {
  const { simulatorRefusal } = getSimulatorLimits(run.execution.facts);
  const judged = findings.map((finding) =>
    nameGapsOfStart(judgeOrder(finding, run), run.execution),
  );
  if (simulatorRefusal === undefined) {
    const before = new Set(findings.map(formatFinding));
    if (judged.every((each) => before.has(formatFinding(each)))) return null;
    // The crash comes first, since it may explain the other doubts.
    const crashesFirst = new Set([...judged.filter(({ kind }) => kind === 'crash'), ...judged]);
    return summarize([...crashesFirst]);
  }
  // The refusal is the reason for any missing evidence.
  const seen = judged.filter(({ kind }) => kind !== 'incomplete-check');
  const refusal = reportMissingEvidence(signatures.simulatorRefusal, simulatorRefusal);
  return summarize([completeFinding('simulator', refusal), ...seen]);
}

function summarize(all: readonly Finding[]): ReturnType<typeof applySimulatorLimits> {
  const findings = sortByStatus(all);
  const verdict = summarizeFindings('simulator', findings);
  return verdict && { ...verdict, findings };
}

/** A crash that a gap may have caused can in turn be the cause of any later violation. */
function judgeOrder(finding: Finding, run: LimitedRun): Finding {
  const crashNs = findCrashAfterGapNs(run.execution);
  if (crashNs === undefined || finding.status !== 'violation') return finding;
  const isFirstAnomaly = finding.signature === getFailureSignature(run.historyVerdict);
  const latestNs = (isFirstAnomaly ? run.anomalyNs : undefined) ?? finding.atNs ?? Infinity;
  return { ...finding, ...judge({ kind: 'possible-consequence', latestNs, crashNs }) };
}

/** A cluster that never passed the baseline has outlived none of its gaps, on any node. */
function nameGapsOfStart(finding: Finding, { facts, baseline }: Execution): Finding {
  const { simulatorGaps = {} } = getSimulatorLimits(facts);
  const gaps = [...new Set(Object.values(simulatorGaps).flat())].toReversed();
  const mayBeCaused =
    finding.kind === 'incomplete-check' ||
    (finding.kind === 'crash' && finding.status === 'violation');
  return baseline?.valid === 'unknown' && mayBeCaused && gaps.length > 0
    ? { ...finding, ...judge({ kind: 'failed-start', gaps }) }
    : finding;
}

/** Describes the data that a power loss should have put at risk, if there is any. */
export function findSparedData({ facts }: Execution): string[] {
  const { sparedFilesInUse } = getSimulatorLimits(facts);
  if (sparedFilesInUse === undefined) return [];
  return [
    `a node read ${nameSome(sparedFilesInUse)} after a power loss, which does not reach that place, so durability was not tested; keep data in dataDir, and have the command remove temporary files before each start`,
  ];
}
