import { isFaultEvent } from '../../core/event.ts';
import type { History } from '../../core/history.ts';
import type { Exercised, Plan } from '../../core/run.ts';
import { listReads } from '../clients/operation-kinds.ts';
import type { Execution } from '../execute.ts';
import { findResponder, observeFailovers } from './failovers.ts';
import { type FaultWindow, listFaultWindows } from '../faults/fault-windows.ts';
import { describeMissedHeldLock } from './held-locks.ts';
import { findIdleNodes } from './idle-nodes.ts';
import { listUntried } from './untried.ts';
import type { FaultAssessment } from './fault-effects.ts';

export interface ExercisedOptions {
  readonly assessment: FaultAssessment;
  /** The workload's read operations, if they are not named `read`. */
  readonly reads: readonly string[] | undefined;
  /** What the system or the world ruled out before the run began. */
  readonly unsupported: readonly string[];
  /** Whether the system has no leader, and so no failover to test. Default: false. */
  readonly hasNoLeader?: boolean | undefined;
}

/** Summarizes what a run exercised and what it did not. */
export function summarizeExercised(
  plan: Plan,
  execution: Execution,
  { assessment, reads, unsupported, hasNoLeader = false }: ExercisedOptions,
): Exercised {
  const { history, lifetimes, crashes = [], recovery, kubeletRestarts } = execution;
  const windows = listFaultWindows(history);
  const observed = observeFailovers(execution, reads);
  const { failovers, failoverEvidence } = observed;
  const restarts =
    lifetimes?.filter(({ startNs }) => startNs > 0).length ?? countRestartedTargets(windows);
  const mayHaveRestarted =
    restarts > 0 || (lifetimes === undefined && windows.some(restartsAtUnknownTimes));
  const untried = listUntried({
    plan,
    windows,
    begunIds: listFaultIds(history),
    assessment,
    failovers: observed,
    mayHaveRestarted,
    hasNoLeader,
    recovery,
  });
  return {
    failovers,
    ...(failoverEvidence === undefined ? {} : { failoverEvidence }),
    restarts,
    ...(kubeletRestarts === undefined ? {} : { kubeletRestarts }),
    expectedExits: crashes.filter(({ excuse }) => excuse !== undefined).length,
    ...countSuccesses(history),
    idleNodes: findIdleNodes(history, listReads(reads)),
    notTried: [...untried, ...describeMissedHeldLock(plan, history, windows), ...unsupported],
  };
}

function listFaultIds(history: History): ReadonlySet<number> {
  const ids = new Set<number>();
  for (const event of history.events()) if (isFaultEvent(event)) ids.add(event.faultId);
  return ids;
}

const restartingFaults = new Set(['kill', 'power', 'wipe', 'corrupt']);

/** For the simulator and for existing clusters, which have no record of processes. */
function countRestartedTargets(windows: readonly FaultWindow[]): number {
  return windows
    .filter((window) => restartingFaults.has(window.fault) && !restartsAtUnknownTimes(window))
    .filter(({ activeNs, endNs }) => activeNs !== undefined && endNs < Infinity)
    .reduce((sum, { targets }) => sum + targets.length, 0);
}

/** These faults restart a node whenever it reaches some state, which the history does not record. */
function restartsAtUnknownTimes({ fault, variant = '' }: FaultWindow): boolean {
  const isTriggered = variant.startsWith('after-') || variant === 'in-the-act';
  return fault === 'ambush' || fault === 'disk' || (fault === 'power' && isTriggered);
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
