import { assertKnown } from '../../core/options/nearest.ts';
import { type NodeId, nodeIds } from '../../core/cluster/node-id.ts';
import { type Role, type RoleKind, roleKinds } from '../../core/system/roles.ts';
import { listRoleEndpoints } from './database-role.ts';
import type { RoleDefinition, SystemDefinition } from './definition.ts';
import type { Directory } from './directory.ts';
import { resultShapes } from './field-shapes.ts';
import type { StartingNode } from './peer.ts';
import { assertMatches } from './shapes.ts';

type Definition = SystemDefinition<unknown>;

const launchFields = ['command', 'env', 'files'] as const;
type LaunchField = (typeof launchFields)[number];
const fields = [
  ...launchFields,
  'go',
  'nodes',
  'kind',
  'dependsOn',
  'afterStart',
  'ready',
  'leader',
  'clients',
  'faults',
  'listens',
  'standby',
];

/**
 * Assigns every node to one of the definition's roles, or returns undefined if it has none.
 * `declaredNames` has the Compose services or the keys of `addresses`. Throws if the roles are invalid.
 */
export function assignRoles(
  definition: Definition,
  declaredNames: ReadonlyMap<NodeId, string>,
): readonly Role[] | undefined {
  const { roles, nodes: wantedCount } = definition;
  if (roles === undefined) return undefined;
  const entries = Object.entries(roles);
  for (const [name, role] of entries) validateRole(name, role, Object.keys(roles));
  const total = entries.reduce((sum, [, role]) => sum + countNodes(role), 0);
  const expected = declaredNames.size > 0 ? declaredNames.size : (wantedCount ?? total);
  if (total !== expected) {
    throw new Error(`expected \`roles\` to cover the system's ${expected} nodes, got ${total}`);
  }

  const ids = new Map(nodeIds(total).map((id) => [declaredNames.get(id) ?? id, id]));
  const listed = entries.flatMap(([, { nodes }]) => (typeof nodes === 'number' ? [] : nodes));
  assertKnown(listed, [...ids.keys()], 'the nodes of a role');
  const repeated = listed.find((name, index) => listed.indexOf(name) !== index);
  if (repeated !== undefined) {
    throw new Error(`expected each node to have one role, but ${repeated} is listed twice`);
  }
  const unlisted = [...ids].flatMap(([name, id]) => (listed.includes(name) ? [] : id));
  // A server that the user started is not part of the cluster.
  const started = entries.filter(([, role]) => countNodes(role) > 0);
  const isStarted = (name: string): boolean => started.some(([other]) => other === name);
  const assigned = started.map(([name, role]): Role => {
    const nodes =
      typeof role.nodes === 'number'
        ? unlisted.splice(0, role.nodes)
        : role.nodes.flatMap((each) => ids.get(each) ?? []);
    const nodeNames = nodes.map((id, at) => {
      const declared = declaredNames.get(id) ?? id;
      if (declared !== id) return declared;
      return nodes.length === 1 ? name : `${name}-${at + 1}`;
    });
    return {
      name,
      kind: inferKind(role, definition),
      nodes,
      nodeNames,
      dependsOn: (role.dependsOn ?? inferDependencies(role, definition)).filter(isStarted),
      hasClients: role.clients ?? true,
      hasFaults: role.faults ?? true,
      ...(role.listens === false && { listens: false }),
      ...(role.standby === true && { hasStandbys: true }),
    };
  });
  // A scenario of `explore` may itself be the only client of databases and workers.
  if (entries.every(([, role]) => role.database ?? role.listens === false) && entries.length > 0)
    return assigned;
  if (!assigned.some(({ hasClients }) => hasClients)) {
    throw new Error('expected a role that clients talk to, but all have `clients: false`');
  }
  if (!assigned.some(({ hasFaults }) => hasFaults)) {
    throw new Error(
      'expected a role that faults may target, but all have `faults: false`; to run without faults, use --nemesis none',
    );
  }
  return assigned;
}

/** Returns the number of a role's nodes. */
export function countNodes({ nodes }: RoleDefinition): number {
  return typeof nodes === 'number' ? nodes : nodes.length;
}

/** Lists the other roles that can hold a role's state: databases, and those that only nodes talk to. */
function listBackends(role: RoleDefinition, { roles = {} }: Definition) {
  return Object.entries(roles).filter(
    ([, other]) => other !== role && (other.clients === false || other.database !== undefined),
  );
}

/** Nodes are replicas if something behind them can hold their state. If in doubt, they are a quorum. */
function inferKind(role: RoleDefinition, definition: Definition): RoleKind {
  if (role.kind !== undefined) return role.kind;
  if (role.standby === true) return 'quorum';
  if (role.listens === false) return 'replicas';
  const isSingle = countNodes(role) === 1;
  // The system's `leader` is one election among all roles except the servers behind them.
  const isElecting =
    definition.leader === undefined
      ? !isSingle && role.leader !== undefined
      : !isSingle || role.clients !== false;
  if (isElecting) return 'quorum';
  const backends = listBackends(role, definition);
  const isInFront =
    role.clients === false
      ? !isSingle && backends.some(([, other]) => countNodes(other) <= 1)
      : backends.length > 0;
  if (role.dependsOn === undefined ? isInFront : role.dependsOn.length > 0) return 'replicas';
  return isSingle ? 'server' : 'quorum';
}

/** Replicas use the backends that hold state. A single node in front of replicas is their proxy. */
function inferDependencies(role: RoleDefinition, definition: Definition): readonly string[] {
  // Clients may write to a database that workers read, but it connects to none of them.
  if (role.database !== undefined) return [];
  const isEntry = role.clients !== false;
  if (!isEntry && inferKind(role, definition) !== 'replicas') return [];
  const mayBeProxy = isEntry && countNodes(role) === 1;
  return listBackends(role, definition)
    .filter(([, other]) => mayBeProxy || inferKind(other, definition) !== 'replicas')
    .map(([name]) => name);
}

function validateRole(name: string, role: RoleDefinition, names: readonly string[]): void {
  const { database, ...documented } = role;
  assertKnown(Object.keys(documented), fields, `fields of the role ${name}`);
  const reject = (field: keyof RoleDefinition, wanted: string): never => {
    throw new Error(
      `expected \`${field}\` of the role ${name} to be ${wanted}, got ${JSON.stringify(role[field])}`,
    );
  };
  const { nodes, kind, dependsOn = [] } = role;
  const minNodes = database?.address === undefined ? 1 : 0;
  if (!(Number.isInteger(nodes) || Array.isArray(nodes)) || countNodes(role) < minNodes) {
    reject('nodes', 'a positive integer or an array of names');
  }
  if (kind !== undefined && !roleKinds.includes(kind)) {
    reject('kind', `one of ${roleKinds.join(', ')}`);
  }
  if (kind === 'server' && countNodes(role) > 1)
    reject('nodes', 'one node, because it is a server');
  if (role.listens === false && role.clients !== false)
    reject('clients', 'false, because it does not listen');
  if (role.standby === true && countNodes(role) < 2)
    reject('nodes', 'at least 2, because it has a standby');
  if (role.standby === true && (kind ?? 'quorum') !== 'quorum')
    reject('kind', 'quorum or omitted, because it has a standby');
  const others = names.filter((other) => other !== name);
  if (!Array.isArray(role.dependsOn ?? []) || dependsOn.some((each) => !others.includes(each))) {
    reject('dependsOn', `an array of other roles (${others.join(', ') || 'there are none'})`);
  }
}

/** Returns why a run cannot have this number of nodes, or null if it can. */
export function checkNodeCount(roles: readonly Role[] | undefined, count: number): string | null {
  const total = roles?.flatMap(({ nodes }) => nodes).length ?? count;
  if (total === count) return null;
  return `expected the ${total} nodes that \`roles\` defines, got --nodes ${count}; change the roles instead`;
}

/**
 * Returns the definition with a `command`, `env` and `files` that use those of a node's role, and
 * that receive nodes with their names and roles.
 */
export function applyRoles(definition: Definition, { complete }: Directory): Definition {
  const roles = Object.entries(definition.roles ?? {});
  const programs = roles.filter(([, role]) => role.database === undefined);
  const lacking = programs.filter(([, role]) => (role.command ?? definition.command) === undefined);
  if (lacking.length > 0 && lacking.length < programs.length) {
    const names = lacking.map(([name]) => name).join(', ');
    throw new Error(`expected a \`command\` for every role or for none, got none for ${names}`);
  }
  const evaluate = (field: LaunchField, starting: StartingNode): unknown => {
    const nodes = starting.nodes.map(complete);
    const node = {
      ...complete(starting),
      nodes,
      roles: listRoleEndpoints(definition, { nodes, roles: starting.roles }),
      peers: starting.peers.map(complete),
    };
    const value = definition.roles?.[node.role ?? '']?.[field] ?? definition[field] ?? {};
    if (typeof value !== 'function') return value;
    const result = value(node);
    assertMatches(result, resultShapes[field], `the result of \`${field}\` for ${node.id}`);
    return result;
  };
  const dependsOnNode = (field: LaunchField): boolean =>
    typeof definition[field] === 'function' || roles.some(([, role]) => role[field] !== undefined);
  const functions = launchFields
    .filter(dependsOnNode)
    .map((field) => [field, (node: StartingNode) => evaluate(field, node)] as const);
  return { ...definition, ...Object.fromEntries(functions) };
}
