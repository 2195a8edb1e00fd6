// A fault that the user names as `kill:leader` must hit the leader. The same variant in a draw of
// `kill` only prefers it, so that a cluster without a leader gets as many faults as any other.
import type { WorldName } from '../core/cluster/cluster.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { UsageError } from '../core/failure.ts';
import type { CompleteNemesis } from '../core/faults/complete-nemesis.ts';
import { targetsLeader } from '../core/faults/nemesis.ts';
import type { PlannedFault } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import { areWritersHidden } from '../runner/faults/failover.ts';

/** Whether a variant means nothing unless the leader is known. */
export function dependsOnLeader(nemesis: CompleteNemesis, variant: string): boolean {
  return targetsLeader(nemesis, variant) || variant === 'follower';
}

/** Why dtest can never tell which node of a system leads, as a clause; null if it may. */
export function whyLeaderHidden({ name, driver, traits }: System): string | null {
  if (traits.hasNoLeader) return `the system "${name}" has no leader`;
  if (driver.reportsLeader !== false || !areWritersHidden({ traits })) return null;
  return `the system "${name}" reports no leader, and its responses do not show which node accepts writes; add \`leader\` to its file`;
}

/** What decides how a run aims at its leader. */
export interface LeaderScope {
  /** Why a fault for the leader is refused. Default: it is not. */
  readonly whyLeaderHidden?: string | null;
  /** Whether such a fault gets `needsLeader`. Default: false. */
  readonly looksForLeader?: boolean;
}

/**
 * A fault in the simulator never waits for the leader. The command that reproduces a seed names the
 * variants that its swarm drew, and many bugs need a fault during an election. dtest only looks for
 * the node that accepts writes there, if the program reports no leader.
 */
export function createLeaderScope(system: System, world: WorldName, nodes: number): LeaderScope {
  if (!worldTraits[world].hasVirtualTime)
    return { whyLeaderHidden: whyLeaderHidden(system), looksForLeader: nodes > 1 };
  if (system.traits.hasNoLeader) return { whyLeaderHidden: whyLeaderHidden(system) };
  return { looksForLeader: nodes > 1 && system.driver.reportsLeader === false };
}

/** Aims a fault that was named for the leader, or throws if the leader can never be known. */
export function requireLeader(planned: PlannedFault, scope: LeaderScope): PlannedFault {
  const { whyLeaderHidden: why = null, looksForLeader = false } = scope;
  if (why === null) return looksForLeader ? { ...planned, needsLeader: true } : planned;
  throw new UsageError(`the fault "${planned.kind}:${planned.variant}" is impossible: ${why}`);
}
