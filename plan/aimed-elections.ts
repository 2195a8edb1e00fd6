import { type Role, listFailoverRoles } from '../core/system/roles.ts';
import { isAvailableIn } from '../core/faults/mechanisms.ts';
import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import { type RecordEntry, createUntried } from '../core/verdict/obligations.ts';
import { completeNemesis } from '../core/faults/complete-nemesis.ts';
import { ambush } from '../nemesis/ambush.ts';
import { minTimeForElectionsMs } from '../runner/faults/election-plan.ts';
import { whyFaultUnsupported } from './worlds/compatibility.ts';

type RunShape = Pick<Plan, 'world' | 'nodes' | 'timeMs'>;

/**
 * Finds the nodes that can replace their leader by a vote among themselves. The leader of a role
 * that depends on another usually holds a lease there.
 */
export function findElectingRole({ traits }: System, nodes: number): Role | undefined {
  if (traits.hasNoLeader) return undefined;
  return listFailoverRoles({ nodes, roles: traits.roles }).find(
    (role) => role.nodes.length >= 3 && role.dependsOn.length === 0,
  );
}

/** Why the default faults do not aim at elections, and how to change that; null if they do. */
export function whyElectionsUnaimed(system: System, { world, timeMs }: RunShape): string | null {
  if (!isAvailableIn(world, completeNemesis(ambush))) return 'they need --world local or docker';
  const unsupported = whyFaultUnsupported(system, ambush.name, world);
  if (unsupported !== null) return unsupported;
  return timeMs < minTimeForElectionsMs
    ? `use --nemesis ambush, or the default faults for at least ${minTimeForElectionsMs / 1000} s`
    : null;
}

/** Says so if a run with faults on real nodes that hold elections has none that aims at them. */
export function listUnaimedElections(plan: Plan, system: System): RecordEntry[] {
  const isLeftOut =
    !worldTraits[plan.world].hasVirtualTime &&
    plan.faults.length > 0 &&
    plan.faults.every(({ kind }) => kind !== ambush.name) &&
    findElectingRole(system, plan.nodes) !== undefined;
  if (!isLeftOut) return [];
  return [
    createUntried(
      'faults during elections',
      whyElectionsUnaimed(system, plan) ?? 'add ambush to --nemesis',
    ),
  ];
}
