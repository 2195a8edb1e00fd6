import type { DisruptionBudget } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { listFailoverRoles, listFaultableRoles } from '../../core/system/roles.ts';
import { type RecordEntry, createUntried, oblige } from '../../core/verdict/obligations.ts';
import type { FaultEffect, Plan } from '../../core/run/run.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { describeMissingBudget } from './disruption-budgets.ts';
import type { Failovers } from './failovers.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { findInjectionError } from './ineffective-faults.ts';
import type { FaultAssessment } from './fault-effects.ts';

export interface UntriedFacts {
  readonly plan: Plan;
  readonly windows: readonly FaultWindow[];
  readonly assessment: FaultAssessment;
  readonly failovers: Failovers;
  readonly mayHaveRestarted: boolean;
  readonly hasNoLeader: boolean;
  readonly disruptionBudgets?: readonly DisruptionBudget[] | undefined;
  /** The verdict of the recovery check. */
  readonly recovery?: Verdict | undefined;
}

/** Lists the situations that a run did not reach, although they often break real systems. */
export function listUntried(facts: UntriedFacts): RecordEntry[] {
  const { plan, assessment } = facts;
  const replication =
    plan.nodes === 1 ? [createUntried('replication', 'the cluster has a single node')] : [];
  if (plan.nemesis.length === 0)
    return [...replication, createUntried('faults', 'none were injected')];
  return [
    ...replication,
    ...assessment.faults.flatMap((effect) => describeFailedInjections(effect, facts)),
    ...describeMissingBudget(facts.disruptionBudgets, facts.windows),
    ...describeMissedRounds(facts),
    ...describeMissedRoles(facts),
    ...(facts.hasNoLeader || listFailoverRoles(plan).length === 0
      ? []
      : describeMissedFailover(facts)),
    ...describeMissedRestart(facts),
  ];
}

/** Counts the faults that never began, if the turn of a serial one never came. */
function describeMissedRounds({ plan, windows }: UntriedFacts): RecordEntry[] {
  const begunIds = new Set(windows.map(({ faultId }) => faultId));
  const missed = plan.faults.filter((_, id) => !begunIds.has(id));
  if (!missed.some(({ isSerial }) => isSerial === true)) return [];
  return [
    createUntried(`${missed.length} of ${plan.faults.length} planned faults`, 'they never began'),
  ];
}

function describeMissedRoles({ plan, assessment }: UntriedFacts): RecordEntry[] {
  // The final restart hits all roles together, which does not test how one copes without another.
  const isFinalRestart = ({ fault, variant }: FaultWindow): boolean =>
    plan.fullRestart === true && fault === 'kill' && variant === 'all';
  const hit = assessment.effective
    .filter((window) => !isFinalRestart(window))
    .flatMap(({ targets, cut = [], ambushedNodes = [] }) =>
      targets.length > 0 ? targets : [...cut.map(({ to }) => to), ...ambushedNodes],
    );
  return (plan.roles ?? [])
    .filter(({ nodes }) => !nodes.some((node) => hit.includes(node)))
    .map(({ name, hasFaults }) => {
      const entry = `faults on the role ${name}`;
      if (!hasFaults) return createUntried(entry, 'it has `faults: false`');
      const why = 'no effective fault targeted it';
      // The default faults have one for each role. Faults that the user chose need not.
      return plan.faults.some(({ role, isSerial }) => role === name && isSerial === true)
        ? oblige('situation', entry, `${why}; use a longer --time`)
        : createUntried(entry, why);
    });
}

function describeMissedRestart({ plan, mayHaveRestarted, recovery }: UntriedFacts): RecordEntry[] {
  // Replicas have no data to recover, so their kills have tested what a final restart would.
  const isStateless = listFaultableRoles(plan).every(({ kind }) => kind === 'replicas');
  if (recovery?.valid === 'valid' && recovery.details?.restarted === false && !isStateless) {
    const name = 'final restart of all nodes';
    // Otherwise it is a bundled system, whose settings say that it keeps its data in memory.
    return [
      worldTraits[plan.world].hasPods
        ? oblige(
            'situation',
            name,
            "it would erase the volumes of some pods; make them persistent, or declare `kind: 'replicas'` or `fullRestart: false`",
          )
        : createUntried(
            name,
            'they wrote nothing to their data directories; --nemesis restart:rolling restarts them one by one',
          ),
    ];
  }
  return mayHaveRestarted ? [] : [createUntried('restart', 'no node was restarted')];
}

function describeFailedInjections(
  { fault, injected, failed, effective }: FaultEffect,
  { windows }: UntriedFacts,
): RecordEntry[] {
  if (effective === 0 || failed === 0) return [];
  const name = `${failed} of ${injected + failed} ${fault} faults`;
  return [createUntried(name, findInjectionError(fault, windows))];
}

function describeMissedFailover({ assessment, failovers, windows }: UntriedFacts): RecordEntry[] {
  const isolations = windows.flatMap(({ failover }) => failover ?? []);
  if (isolations.length > 0 && isolations.every(({ to }) => to === null)) {
    const seconds = Math.round(Math.max(...isolations.map(({ afterMs }) => afterMs)) / 1000);
    const missing =
      failovers.failovers > 0 ? 'no new leader acknowledged a write' : 'no other node took over';
    return [createUntried('forced failover', `${missing} within ${seconds} s`)];
  }
  if (failovers.failoverEvidence === undefined) {
    return [
      createUntried(
        'failover',
        'not observable: no `leader` is reported, and the responses did not show one',
      ),
    ];
  }
  const missed =
    failovers.failovers === 0 ? [createUntried('failover', 'no other node took over')] : [];
  const partitions = assessment.effective.filter(({ fault }) => fault === 'partition');
  const wasLeaderIsolated = partitions.some(({ targets, beginNs }) =>
    failovers.listLeadersAt(beginNs).some((leader) => targets.includes(leader)),
  );
  if (partitions.length === 0 || wasLeaderIsolated) return missed;
  return [...missed, createUntried('isolating the leader', 'no partition cut it off')];
}
