// The topology of a system. Whatever depends on a majority, a leader or a tier reads it from here.
import { type NodeId, nodeIds } from '../cluster/node-id.ts';

export const roleKinds = ['quorum', 'replicas', 'server'] as const;

/**
 * - `quorum`: peers that replicate data or elect a leader, and need a majority of each other.
 * - `replicas`: interchangeable processes whose state is in other roles.
 * - `server`: a single node without a standby, such as a database.
 */
export type RoleKind = (typeof roleKinds)[number];

/** A group of nodes that do the same job. */
export interface Role {
  readonly name: string;
  readonly kind: RoleKind;
  readonly nodes: readonly NodeId[];
  /** What users call these nodes, in the same order: `db`, `web-2`. */
  readonly nodeNames: readonly string[];
  /** The roles to which its nodes connect. */
  readonly dependsOn: readonly string[];
  /** Whether clients send operations to these nodes. */
  readonly hasClients: boolean;
  /** Whether faults may choose these nodes as targets. */
  readonly hasFaults: boolean;
  /** Set if its nodes accept no connections, as workers do. They are up while their process runs. */
  readonly listens?: false;
  /** Set if one node is the primary, and the others need not respond until they take over. */
  readonly hasStandbys?: true;
}

/** The size of a cluster, and its roles if the system declares any. A plan is one. */
export interface Topology {
  readonly nodes: number;
  readonly roles?: readonly Role[] | undefined;
}

/** Returns the roles of a cluster. A system that declares none is one quorum, or one server. */
export function listRoles({ nodes: count, roles }: Topology): readonly Role[] {
  if (roles !== undefined) return roles;
  const nodes = nodeIds(count);
  const kind = count === 1 ? 'server' : 'quorum';
  return [
    { name: '', kind, nodes, nodeNames: nodes, dependsOn: [], hasClients: true, hasFaults: true },
  ];
}

/** Returns the roles among which faults choose their targets. */
export function listFaultableRoles(topology: Topology): readonly Role[] {
  return listRoles(topology).filter(({ hasFaults }) => hasFaults);
}

/** Returns the nodes that faults may choose as targets. */
export function listFaultableNodes(topology: Topology): readonly NodeId[] {
  return listFaultableRoles(topology).flatMap(({ nodes }) => nodes);
}

/** Returns the roles in which faults can cause a failover. */
export function listFailoverRoles(topology: Topology): readonly Role[] {
  return listFaultableRoles(topology).filter(({ kind }) => kind === 'quorum');
}

/** Groups the nodes so that each group depends only on earlier ones. Roles in a cycle start together. */
export function listStartStages(topology: Topology): readonly (readonly NodeId[])[] {
  const stages: NodeId[][] = [];
  let waiting = listRoles(topology);
  while (waiting.length > 0) {
    const names = waiting.map(({ name }) => name);
    const free = waiting.filter(({ dependsOn }) => !dependsOn.some((name) => names.includes(name)));
    const stage = free.length > 0 ? free : waiting;
    stages.push(stage.flatMap(({ nodes }) => nodes));
    waiting = waiting.filter((role) => !stage.includes(role));
  }
  return stages;
}

/** Returns how many of a role's nodes can fail while a majority remains. */
export function countMinority({ nodes }: Pick<Role, 'nodes'>): number {
  return Math.floor((nodes.length - 1) / 2);
}

/**
 * Returns how many nodes of a role may be affected once another fault has begun. One fault takes a
 * minority, or one node if there is no minority. Only in a quorum do all faults share that limit.
 */
export function countMaxAffected(
  role: Pick<Role, 'kind' | 'nodes'>,
  { affected, isSharded }: { readonly affected: number; readonly isSharded: boolean },
): number {
  // Which nodes replicate a shard is unknown, so any two of them may be its majority.
  const perFault = isSharded ? 1 : Math.max(1, countMinority(role));
  return role.kind === 'quorum' ? perFault : Math.min(role.nodes.length, affected + perFault);
}

/** Returns the nodes to which clients send operations. Without roles, that is all of them. */
export function listClientNodes<Node extends { readonly id: NodeId }>(
  { traits }: { readonly traits: { readonly roles?: readonly Role[] } },
  nodes: readonly Node[],
): readonly Node[] {
  const hidden = traits.roles?.flatMap((role) => (role.hasClients ? [] : role.nodes)) ?? [];
  return nodes.filter(({ id }) => !hidden.includes(id));
}

/** Returns what users call each node, by its ID. */
export function mapNodeNames(topology: Topology): ReadonlyMap<NodeId, string> {
  return new Map(
    listRoles(topology).flatMap(({ nodes, nodeNames }) =>
      nodes.map((id, at) => [id, nodeNames[at] ?? id] as const),
    ),
  );
}

/** Returns the nodes that each word denotes: an ID, the name of a node, or the name of a role. */
export function mapNodeReferences(topology: Topology): ReadonlyMap<string, readonly NodeId[]> {
  const names = [...mapNodeNames(topology)];
  return new Map([
    ...(topology.roles ?? []).map(({ name, nodes }) => [name, nodes] as const),
    ...names.map(([id, name]) => [name, [id]] as const),
    ...names.map(([id]) => [id, [id]] as const),
  ]);
}

/** Describes roles as `db (server), web (2 replicas, using db)`. */
export function formatRoles(roles: readonly Role[]): string {
  const format = ({ name, kind, nodes: { length }, dependsOn, hasStandbys }: Role): string => {
    const replicas = length === 1 ? '1 replica' : `${length} replicas`;
    const standbys = length === 2 ? 'standby' : `${length - 1} standbys`;
    const quorum = hasStandbys ? `primary and ${standbys}` : `quorum of ${length}`;
    const what = { quorum, replicas, server: 'server' }[kind];
    return `${name} (${what}${dependsOn.length === 0 ? '' : `, using ${dependsOn.join(' and ')}`})`;
  };
  return roles.map(format).join(', ');
}
