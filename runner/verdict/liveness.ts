import { type FaultEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import { describeFault, listFaultTargets } from '../../core/faults/fault-spans.ts';
import type { History } from '../../core/history/history.ts';
import { listFaultEvents, selectPeriod } from '../../core/history/read-history.ts';
import type { Plan } from '../../core/run/run.ts';
import { requiresProgress, getNodeKind } from '../../core/cluster/world-traits.ts';
import { type FaultKinds, getEvidence } from '../../core/faults/fault-evidence.ts';
import type { Execution } from '../execution.ts';
import { findLastingClientError } from './client-errors.ts';
import { findLeader } from '../observer.ts';
import { type PhaseOutcome, listFailure } from '../phases/outcomes.ts';
import {
  type JudgedVerdict,
  summarizeFindings,
  reportMissingEvidence,
} from '../findings/findings.ts';
import { judge } from '../findings/judge.ts';
import {
  type Circumstances,
  type ObservedOutage,
  isAtStandstill,
} from '../findings/observation.ts';
import type { JudgedObservation } from '../../core/verdict/finding.ts';
import { signatures } from '../../core/verdict/signatures.ts';

/**
 * Has every outage of a run judged: those that the recovery check has observed and, if the plan
 * requires progress, those that its history shows. Returns null if there is nothing to say.
 */
export function checkLiveness(
  plan: Plan,
  execution: Execution,
  circumstances: Circumstances,
): JudgedVerdict | null {
  const mustProgress = requiresProgress(plan) && !isAtStandstill(execution);
  const periods =
    mustProgress && plan.mode === 'liveness'
      ? listPeriods(plan, execution, circumstances.nemeses)
      : [];
  const wrong = mustProgress ? listProgressFailures(plan, execution, periods) : [];
  const observed = execution.outages ?? [];
  const judgeAll = (outages: readonly ObservedOutage[]): JudgedObservation[] =>
    outages.map((outage) => judgeOutage(outage, execution.history, circumstances));
  const own = judgeAll(observed);
  // The recovery check of a program knows whether the outage lasted, which the phases do not say.
  const isDecided =
    getNodeKind(plan) !== 'protocol' && own.some(({ status }) => status !== 'excused');
  const findings = isDecided ? own : [...judgeAll(wrong.slice(0, 1).map(observeFailure)), ...own];
  const details = wrong.length > 0 ? { wrong: wrong.map(({ summary }) => summary) } : {};
  const judged = summarizeFindings('liveness', findings, details);
  // `every-phase-finished` reports an unfinished healing.
  if (!mustProgress || execution.phases.healing.status !== 'passed') return judged;
  if (judged !== null && judged.valid !== 'valid') return judged;
  if (plan.mode === 'liveness' && periods.length === 0) {
    const summary =
      `no fault lasted longer than ${progressBoundMs(plan)} ms while enough clients were ` +
      'working, so the run does not show whether operations go on during faults; ' +
      'try a longer --time or --nemesis-interval, and at least as many clients ' +
      '(--concurrency) as nodes';
    // Nothing looked wrong, and another seed may have longer faults.
    return { checker: 'liveness', valid: 'unknown', summary, findings };
  }
  const under = plan.mode === 'liveness' ? `, and during faults (periods: ${periods.length})` : '';
  const summary = `operations went on after all faults were healed${under}`;
  return judged ?? { checker: 'liveness', valid: 'valid', summary };
}

function judgeOutage(
  outage: ObservedOutage,
  history: History,
  circumstances: Circumstances,
): JudgedObservation {
  const { seen, ...described } = outage;
  const clientError = findLastingClientError(outage, history);
  if (clientError !== undefined)
    return reportMissingEvidence(
      signatures.wrongClient,
      `operations kept failing because ${clientError}; correct the client`,
    );
  if ('wait' in seen && seen.wait === 'cut-short')
    return reportMissingEvidence(
      signatures.shortWait,
      `${described.summary}; after a violation, dtest did not wait longer`,
    );
  return { kind: 'outage', ...described, ...judge(seen, circumstances) };
}

type ProgressFailure = Pick<ObservedOutage, 'signature' | 'summary'>;

function observeFailure(failure: ProgressFailure): ObservedOutage {
  const seen = {
    kind: 'outage',
    form: 'after-healing',
    scope: 'cluster',
    wait: 'outlasted',
  } as const;
  return { seen, ...failure };
}

function listPhaseFailure(outcome: PhaseOutcome): ProgressFailure[] {
  return listFailure(outcome).map((summary) => ({
    signature: signatures.protocolNotHealed,
    summary,
  }));
}

/**
 * After healing there must be a leader, operations must succeed, and replicas must catch up. In
 * `liveness` mode faults never affect a majority, so in every period with unchanged faults,
 * operations must continue and the leader must be stable.
 */
function listProgressFailures(
  plan: Plan,
  execution: Execution,
  periods: readonly Period[],
): ProgressFailure[] {
  const { phases } = execution;
  return [
    ...listPhaseFailure(phases.healing),
    ...listPhaseFailure(phases.catchUp),
    findNoFinalSuccess(execution),
    ...listPhaseFailure(phases.finalReads),
    ...periods.flatMap((period) => [
      ...findPauses(period, plan),
      ...findLeaderChurn(period),
      ...findStalledNodes(period, plan),
    ]),
  ].filter((each) => each !== null);
}

/** Detects that operations were invoked after the last fault was healed, but none succeeded. */
function findNoFinalSuccess({ history, mainEndNs, cutShort }: Execution): ProgressFailure | null {
  if (cutShort !== null) return null;
  let asked = 0;
  for (const { timeNs, phase } of selectPeriod(history, mainEndNs, Infinity)) {
    if (timeNs === mainEndNs) continue;
    if (phase === 'ok') return null;
    if (phase === 'invoke') asked++;
  }
  if (asked === 0) return null;
  const summary = `none of ${asked} operations succeeded after all faults were healed`;
  return { signature: signatures.noFinalSuccess, summary };
}

/** A period of the main phase in which the active faults do not change. */
interface Period {
  readonly fromNs: number;
  readonly toNs: number;
  readonly faults: readonly string[];
  /** The only faults are dead nodes, and every operation before the first fault got a response. */
  readonly owesAnswers: boolean;
  readonly readOperations: () => Iterable<OpEvent>;
  readonly statusSamples: Execution['statusSamples'];
}

/**
 * Returns the time that a cluster may need after a change: to detect it, elect a leader, and time
 * out requests to dead nodes.
 */
export function progressBoundMs({
  timeoutMs,
  settings,
}: Pick<Plan, 'timeoutMs' | 'settings'>): number {
  return 3000 + timeoutMs + 5 * Number(settings.electionMs ?? 0);
}

/**
 * Lists the periods with an active fault that are long enough to check, if every node has clients.
 */
function listPeriods(plan: Plan, execution: Execution, nemeses: FaultKinds): Period[] {
  const { history, statusSamples, mainEndNs } = execution;
  if (plan.concurrency < plan.nodes || (plan.rate > 0 && plan.rate < plan.nodes)) return [];
  const active = new Map<number, FaultEvent>();
  const periods: Period[] = [];
  const firstProblem = Iterator.from(history.events()).find(
    (each) => isFaultEvent(each) || each.phase === 'info',
  );
  const hasSchedule = plan.faults.some(({ isScheduled }) => isScheduled);
  let fromNs = 0;
  const close = (toNs: number): void => {
    const faults = [...active.values()];
    const startNs = fromNs;
    const isIn = ({ timeNs }: { readonly timeNs: number }): boolean =>
      timeNs > startNs && timeNs <= toNs;
    const isExcused = hasSchedule && mayPreventQuorum(faults, plan);
    if (faults.length > 0 && !isExcused && toNs - fromNs > 1e6 * progressBoundMs(plan)) {
      const seen = {
        readOperations: () => selectPeriod(history, startNs, toNs).filter(isIn),
        statusSamples: statusSamples.filter(isIn),
      };
      const owesAnswers =
        firstProblem?.phase !== 'info' &&
        faults.every(({ fault }) => getEvidence(nemeses, fault).restartsWith === 'intact');
      periods.push({ fromNs, toNs, faults: faults.map(describeFault), owesAnswers, ...seen });
    }
    fromNs = toNs;
  };
  for (const event of listFaultEvents(history)) {
    if (event.timeNs > mainEndNs) continue;
    close(event.timeNs);
    if (event.phase === 'active') active.set(event.faultId, event);
    if (event.phase === 'end' || event.phase === 'failed') active.delete(event.faultId);
  }
  close(mainEndNs);
  return periods;
}

/** Each fault spares a majority, but those that a schedule overlaps may not. */
function mayPreventQuorum(faults: readonly FaultEvent[], { nodes }: Plan): boolean {
  if (faults.length < 2) return false;
  const targets = faults.map(listFaultTargets);
  // A fault without targets, such as a ring, may leave only a bare majority.
  return targets.some((each) => each.length === 0) || 2 * new Set(targets.flat()).size >= nodes;
}

/** Finds periods without a success that are longer than the bound. */
function findPauses(
  { fromNs, toNs, faults, readOperations }: Period,
  plan: Plan,
): ProgressFailure[] {
  const limitNs = 1e6 * progressBoundMs(plan);
  const times = [...readOperations()]
    .filter(({ phase }) => phase === 'ok')
    .map(({ timeNs }) => timeNs);
  let sinceNs = fromNs;
  for (const timeNs of [...times, toNs]) {
    const gapNs = timeNs - sinceNs;
    if (gapNs > limitNs) {
      const summary = `from ${formatSeconds(sinceNs)} on, no operation succeeded for ${formatSeconds(gapNs)}, although a majority was healthy (${faults.join('; ')})`;
      return [{ signature: signatures.pause, summary }];
    }
    sinceNs = timeNs;
  }
  return [];
}

/** Fewer indeterminate operations, or a smaller fraction, may be chance. */
const maxUnanswered = { count: 5, share: 0.1 };

/**
 * Finds live nodes that keep waiting for dead ones. A dead node refuses connections, so every
 * indeterminate operation was sent to a live one.
 */
function findStalledNodes(
  { fromNs, faults, owesAnswers, readOperations }: Period,
  plan: Plan,
): ProgressFailure[] {
  const noticedNs = fromNs + 1e6 * progressBoundMs(plan);
  const late = [...readOperations()].filter(
    ({ timeNs, phase }) => timeNs > noticedNs && phase !== 'invoke',
  );
  const unanswered = late.filter(({ phase }) => phase === 'info').length;
  const most = Math.max(maxUnanswered.count, maxUnanswered.share * late.length);
  if (!owesAnswers || unanswered <= most) return [];
  const summary = `from ${formatSeconds(noticedNs)} on, running nodes left ${unanswered} of ${late.length} operations without an answer, long after other nodes had stopped (${faults.join('; ')})`;
  return [{ signature: signatures.unansweredOperations, summary }];
}

/** More leaders than this cannot be explained by one change of faults. */
const maxLeaders = 4;

/** Finds leaders that change although the faults stay the same. */
function findLeaderChurn({ fromNs, toNs, faults, statusSamples }: Period): ProgressFailure[] {
  const terms = new Set<number>();
  for (const statusSample of statusSamples) {
    const leader = findLeader(statusSample);
    const term = leader === undefined ? undefined : statusSample.statuses[leader]?.term;
    if (term !== undefined) terms.add(term);
  }
  if (terms.size <= maxLeaders) return [];
  const summary = `from ${formatSeconds(fromNs)} on, the leader changed ${terms.size - 1} times in ${formatSeconds(toNs - fromNs)}, although a majority was healthy (${faults.join('; ')})`;
  return [{ signature: signatures.leaderChurn, summary }];
}

function formatSeconds(timeNs: number): string {
  return `${(timeNs / 1e9).toFixed(1)} s`;
}
