import type { DisruptionBudget } from '../../core/cluster/cluster.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { listFailoverRoles, listFaultableRoles } from '../../core/system/roles.ts';
import { type RecordEntry, createUntried } from '../../core/verdict/obligations.ts';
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
      const why = hasFaults ? 'no effective fault targeted it' : 'it has `faults: false`';
      return createUntried(`faults on the role ${name}`, why);
    });
}

function describeMissedRestart({ plan, mayHaveRestarted, recovery }: UntriedFacts): RecordEntry[] {
  // Replicas have no data to recover, so their kills have tested what a final restart would.
  const isStateless = listFaultableRoles(plan).every(({ kind }) => kind === 'replicas');
  if (recovery?.valid === 'valid' && recovery.details?.restarted === false && !isStateless) {
    const why = worldTraits[plan.world].hasPods
      ? "some pods have no persistent volume, and are not declared as `kind: 'replicas'`"
      : 'they wrote nothing to their data directories';
    return [
      createUntried(
        'final restart of all nodes',
        `${why}; --nemesis restart:rolling restarts them one by one`,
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
