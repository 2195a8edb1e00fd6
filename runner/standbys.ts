// A standby runs, but may open no port and pass no readiness check until it takes over.
import type { Cluster, WorldName } from '../core/cluster/cluster.ts';
import type { StatusSample } from '../core/faults/nemesis.ts';
import type { NodeId } from '../core/cluster/node-id.ts';
import { type Role, type Topology, listRoles } from '../core/system/roles.ts';
import type { SystemTraits } from '../core/system/system.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import type { Observer } from './observer.ts';

export interface StandbyContext {
  readonly cluster: Cluster;
  readonly observer: Observer;
  readonly traits: SystemTraits;
}

export const adviceOnStandbys =
  'if only one node serves at a time, set `standby: true` in its role';

/** Lists the nodes of a role that passed their readiness check in a sample. */
function listReadyNodes({ nodes }: Role, { statuses }: StatusSample): readonly NodeId[] {
  return nodes.filter((node) => statuses[node] != null);
}

/**
 * Lists the roles that consist of a primary and standbys: those that declare it, and those of which
 * exactly one node has been ready at a time. In an existing cluster, the others may simply be down.
 */
function listStandbyRoles(
  plan: Topology & { readonly world: WorldName },
  samples: readonly StatusSample[],
): readonly Role[] {
  const { hasRealProcesses, startsNodes } = worldTraits[plan.world];
  const mayInfer = hasRealProcesses && startsNodes;
  const hasOneReady = (role: Role): boolean =>
    samples.every((sample) => listReadyNodes(role, sample).length <= 1) &&
    samples.some((sample) => listReadyNodes(role, sample).length === 1);
  return listRoles(plan).filter(
    (role) => role.hasStandbys === true || (mayInfer && role.nodes.length > 1 && hasOneReady(role)),
  );
}

/** Lists the roles of a running cluster that consist of a primary and standbys. */
export function observeStandbyRoles({
  cluster,
  observer,
  traits,
}: StandbyContext): readonly Role[] {
  const { world, nodes } = cluster;
  const topology = { world, nodes: nodes.length, roles: traits.roles };
  return listStandbyRoles(
    topology,
    observer.presumesStandbys === true ? observer.statusSamples : [],
  );
}

/** Removes from a sample the nodes of these roles that run, and wait beside a ready primary. */
export async function omitStandbys(
  sample: StatusSample,
  roles: readonly Role[],
  cluster: Cluster,
): Promise<StatusSample> {
  const waiting = roles.flatMap((role) => {
    const ready = listReadyNodes(role, sample);
    return ready.length === 0 ? [] : role.nodes.filter((node) => !ready.includes(node));
  });
  const statuses = new Map(Object.entries(sample.statuses));
  for (const node of cluster.nodes) {
    if (waiting.includes(node.id) && (await node.isRunning())) statuses.delete(node.id);
  }
  return { ...sample, statuses: Object.fromEntries(statuses) };
}

/** Takes a sample of the nodes that are expected to be ready. */
export function sampleWithoutStandbys(context: StandbyContext): Promise<StatusSample> {
  const roles = observeStandbyRoles(context);
  const looking = context.observer.look();
  if (roles.length === 0) return looking;
  return looking.then((sample) => omitStandbys(sample, roles, context.cluster));
}

/** Only a takeover distinguishes an undeclared standby from a node that failed to start. */
export function describeUnprovenStandbys(
  roles: readonly Role[],
  samples: readonly StatusSample[],
): string[] {
  return roles.flatMap((role) => {
    const ready = new Set(samples.flatMap((sample) => listReadyNodes(role, sample)));
    if (role.hasStandbys === true || ready.size > 1) return [];
    const others = role.nodes.filter((node) => !ready.has(node));
    return `${others.join(', ')} never became ready, and did not take over from ${[...ready].join()}. Check the logs and the ports; ${adviceOnStandbys}`;
  });
}
