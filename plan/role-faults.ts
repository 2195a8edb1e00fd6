import {
  type Role,
  type RoleKind,
  type Topology,
  listFaultableRoles,
} from '../core/system/roles.ts';
import { worldTraits } from '../core/cluster/world-traits.ts';
import type { PlannedFault } from '../core/run/run.ts';
import {
  type FaultPlanOptions,
  type NemesisChoice,
  planRounds,
} from '../runner/faults/fault-plan.ts';
import { type NemesisScope, chooseFaultOfRole, listClaimedKinds } from './nemesis-choice.ts';

/** The default faults of a role's own nodes. A quorum gets those of a system without roles. */
const faultsByKind: Readonly<Record<Exclude<RoleKind, 'quorum'>, readonly string[]>> = {
  replicas: ['kill', 'pause'],
  server: ['kill'],
};

/** The default faults of the links between a role and each role on which it depends. */
const dependencyFaults: readonly (readonly [kind: string, variant?: string])[] = [
  ['partition'],
  ['reset', 'frequent'],
  ['reset', 'fin'],
];

/**
 * These replace the resets of links to a database, where the world has statement proxies. They look
 * the same to an application, but reach every statement.
 */
const statementVariants = ['reset', 'fin'];

/** Some machines cannot inject these, and under a light load a reset may meet no traffic. */
const optionalKinds = ['pause', 'reset', 'statement'];

/** Whether the default faults differ from those of a system without roles. */
export function hasFaultsByRole(topology: Topology): boolean {
  const roles = listFaultableRoles(topology);
  return (
    roles.length > 1 ||
    roles.some(({ kind, dependsOn }) => kind === 'replicas' || dependsOn.length > 0)
  );
}

/** Lists the default faults of every role, as far as the system and the world support them. */
export function listRoleFaults(
  scope: NemesisScope & { readonly usual: readonly string[] },
): NemesisChoice[] {
  const hasProxies = 'intercept-statements' in worldTraits[scope.world].mechanisms;
  const databases = hasProxies ? (scope.databases ?? []) : [];
  const isDatabase = (name: string): boolean => databases.some(({ role }) => role === name);
  // A server that the user started is not part of the topology, so any role may depend on it.
  const hasExternalServer = databases.some(({ server }) => typeof server !== 'string');
  const claimed = listClaimedKinds(scope);
  const listOf = ({ name: role, kind: roleKind, dependsOn }: Role) => [
    ...[
      ...new Set([...(roleKind === 'quorum' ? scope.usual : faultsByKind[roleKind]), ...claimed]),
    ].map((kind) => ({ kind, role })),
    // Such a leader usually holds a lease in the other role, which can expire during a pause.
    ...(roleKind === 'quorum' && dependsOn.length > 0
      ? [{ kind: 'pause', variant: 'leader', role }]
      : []),
    ...dependsOn.flatMap((peerRole) =>
      dependencyFaults
        .filter(([kind]) => kind !== 'reset' || !isDatabase(peerRole))
        .map(([kind, variant]) => ({ kind, variant, role, peerRole })),
    ),
    ...(dependsOn.some(isDatabase) || (hasExternalServer && !isDatabase(role))
      ? statementVariants.map((variant) => ({ kind: 'statement', variant, role }))
      : []),
  ];
  return listFaultableRoles(scope.topology)
    .flatMap(listOf)
    .filter(({ kind }) => scope.impossible(kind) === null)
    .map((fault): NemesisChoice => ({
      ...chooseFaultOfRole(fault, scope),
      ...(optionalKinds.includes(fault.kind) ? { isOptional: true } : {}),
    }));
}

/** A short outage meets only a client's first reconnection. A server's last one also outlasts its timeouts. */
const longOutageMs = 6000;

/**
 * Plans the default faults of roles. A kill cures a process that another fault has left stuck, so
 * the roles that depend on others are killed at the beginning of each round.
 */
export function planRoleFaults(options: FaultPlanOptions, topology: Topology): PlannedFault[] {
  const dependents = listFaultableRoles(topology).filter(({ dependsOn }) => dependsOn.length > 0);
  const faults = planRounds(
    options,
    ({ nemesis, role }) => nemesis.name === 'kill' && dependents.some(({ name }) => name === role),
  );
  const dependencies = new Set(dependents.flatMap(({ dependsOn }) => dependsOn));
  const longOutages = listFaultableRoles(topology)
    .filter(({ name, kind }) => kind === 'server' && dependencies.has(name))
    .map(({ name }) => faults.findLast(({ kind, role }) => kind === 'kill' && role === name));
  const minMs = Math.min(longOutageMs, options.timeMs / 5);
  return faults.map((fault) =>
    longOutages.includes(fault)
      ? { ...fault, durationMs: Math.max(fault.durationMs, minMs) }
      : fault,
  );
}
