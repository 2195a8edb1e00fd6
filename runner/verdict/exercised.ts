import { isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { listRoles } from '../../core/system/roles.ts';
import type { Exercised, Plan, RunStats } from '../../core/run/run.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { type FaultKinds, getEvidence } from '../../core/faults/fault-evidence.ts';
import { listReads } from '../clients/operation-kinds.ts';
import type { Execution } from '../execution.ts';
import type { IncarnationSpan } from './incarnation-spans.ts';
import { findResponder, observeFailovers } from './failovers.ts';
import { type FaultWindow, listFaultWindows } from '../faults/fault-windows.ts';
import { findIdleNodes } from './idle-nodes.ts';
import {
  type Obligation,
  type RecordEntry,
  applyEvidence,
  describeOpen,
  oblige,
  parseUntried,
} from '../../core/verdict/obligations.ts';
import { listDeclarationEvidence, listOperationEvidence, listSizeEvidence } from './evidence.ts';
import { listFaultEvidence } from './ineffective-faults.ts';
import { listUntried } from './untried.ts';
import type { FaultAssessment } from './fault-effects.ts';

export interface ExercisedOptions {
  readonly nemeses: FaultKinds;
  readonly assessment: FaultAssessment;
  /** The workload's read operations, if they are not named `read`. */
  readonly reads: readonly string[] | undefined;
  /** What the system or the world ruled out before the run began. */
  readonly unsupported: readonly RecordEntry[];
  /** What the user has asked for, beyond what every run owes. */
  readonly asked: readonly Obligation[];
  readonly stats: RunStats;
  /** Whether the system has no leader, and so no failover to test. Default: false. */
  readonly hasNoLeader?: boolean | undefined;
  readonly workload?: Workload | undefined;
}

/** Summarizes what a run exercised and what it did not. */
export function summarizeExercised(
  plan: Plan,
  execution: Execution,
  options: ExercisedOptions,
): Exercised {
  const { nemeses, assessment, reads, unsupported, hasNoLeader = false, workload } = options;
  const { history, incarnations, crashes = [], recovery, kubeletRestarts } = execution;
  const { longestRecovery, waived = [] } = execution;
  const windows = listFaultWindows(history);
  const observed = observeFailovers(execution, reads);
  const { failovers, failoverEvidence } = observed;
  const restarts = incarnations
    ? listProcessRestarts(incarnations)
    : listRestartedTargets(windows, nemeses);
  const mayHaveRestarted =
    restarts.length > 0 ||
    (incarnations === undefined && windows.some((each) => restartsAtUnknownTimes(each, nemeses)));
  const stateful = listRoles(plan).flatMap(({ kind, nodes }) => (kind === 'replicas' ? [] : nodes));
  const outages = restarts.filter(({ node }) => stateful.includes(node));
  const untried = listUntried({
    plan,
    windows,
    assessment,
    failovers: observed,
    mayHaveRestarted,
    hasNoLeader,
    recovery,
    disruptionBudgets: execution.disruptionBudgets,
  });
  const ofWorkload = workload?.listUntried?.(plan, history, outages) ?? [];
  const obligations = applyEvidence(options.asked, [
    ...listFaultEvidence({ plan, assessment, windows, execution, nemeses, asked: options.asked }),
    ...untried,
    ...ofWorkload.map((each) =>
      typeof each === 'string'
        ? parseUntried(each)
        : { ...oblige('situation', each.name, each.reason), isRequired: each.isRequired },
    ),
    ...unsupported,
    ...listOperationEvidence(options.stats, execution),
    ...listSizeEvidence(plan, execution, workload),
    ...listDeclarationEvidence(execution),
  ]);
  return {
    failovers,
    ...(failoverEvidence === undefined ? {} : { failoverEvidence }),
    restarts: restarts.length,
    ...(kubeletRestarts === undefined ? {} : { kubeletRestarts }),
    expectedExits: crashes.filter(({ judgment }) => judgment.status === 'excused').length,
    ...countSuccesses(history),
    idleNodes: findIdleNodes(history, listReads(reads)),
    obligations,
    notTried: describeOpen(obligations),
    ...(longestRecovery && { longestRecovery }),
    ...(waived.length > 0 && { waived }),
  };
}

interface Restart {
  readonly node: NodeId;
  readonly stopNs: number;
  readonly startNs: number;
}

/** Lists the processes that started after the workload began, whatever ended their predecessors. */
function listProcessRestarts(incarnations: readonly IncarnationSpan[]): Restart[] {
  return incarnations.flatMap(({ node, startNs }, at) => {
    const previous = incarnations.slice(0, at).findLast((other) => other.node === node);
    return startNs > 0 ? { node, stopNs: previous?.endNs ?? startNs, startNs } : [];
  });
}

/** For the simulator and for existing clusters, which have no record of processes. */
function listRestartedTargets(windows: readonly FaultWindow[], nemeses: FaultKinds): Restart[] {
  return windows
    .filter(({ fault }) => getEvidence(nemeses, fault).restartsWith !== undefined)
    .filter((window) => !restartsAtUnknownTimes(window, nemeses))
    .filter(({ activeNs, endNs }) => activeNs !== undefined && endNs < Infinity)
    .flatMap(({ targets, beginNs, healNs = Infinity }) =>
      targets.map((node) => ({ node, stopNs: beginNs, startNs: healNs })),
    );
}

function restartsAtUnknownTimes(
  { fault, variant = '' }: FaultWindow,
  nemeses: FaultKinds,
): boolean {
  const { unrecordedRestarts = [] } = getEvidence(nemeses, fault);
  return unrecordedRestarts === 'all' || unrecordedRestarts.includes(variant);
}

function countSuccesses(history: History): Pick<Exercised, 'operations' | 'nodes'> {
  const operations = new Map<string, number>();
  const nodes = new Map<string, number>();
  for (const event of history.events()) {
    if (isFaultEvent(event) || event.phase !== 'ok') continue;
    operations.set(event.op, (operations.get(event.op) ?? 0) + 1);
    const node = findResponder(event);
    if (node !== undefined) nodes.set(node, (nodes.get(node) ?? 0) + 1);
  }
  return { operations: sortByName(operations), nodes: sortByName(nodes) };
}

/** Pads numbers, so that n2 comes before n10. */
function sortByName(counts: ReadonlyMap<string, number>): Record<string, number> {
  const padNumbers = (name: string): string => name.replace(/\d+$/, (n) => n.padStart(6, '0'));
  return Object.fromEntries(
    [...counts].sort(([one], [other]) => (padNumbers(one) < padNumbers(other) ? -1 : 1)),
  );
}
