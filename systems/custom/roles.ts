import { assertKnown } from '../../core/nearest.ts';
import { type NodeId, nodeIds } from '../../core/node-id.ts';
import type { Role } from '../../core/roles.ts';
import type { RoleDefinition, SystemDefinition } from './definition.ts';
import type { Directory } from './directory.ts';
import type { StartingNode } from './peer.ts';

type Definition = SystemDefinition<unknown>;

const launchFields = ['command', 'env', 'files'] as const;
type LaunchField = (typeof launchFields)[number];
const fields = [...launchFields, 'nodes', 'ready', 'leader', 'clients', 'faults'];

/**
 * Assigns every node to one of the definition's roles, or returns undefined if it has none.
 * `declaredNames` has the Compose services or the keys of `addresses`. Throws if the roles are invalid.
 */
export function assignRoles(
  { roles, nodes: wantedCount }: Definition,
  declaredNames: ReadonlyMap<NodeId, string>,
): readonly Role[] | undefined {
  if (roles === undefined) return undefined;
  const entries = Object.entries(roles);
  for (const [name, role] of entries) validateRole(name, role);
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
  const assigned = entries.map(([name, { nodes, clients = true, faults = true }]) => ({
    name,
    nodes:
      typeof nodes === 'number'
        ? unlisted.splice(0, nodes)
        : nodes.flatMap((each) => ids.get(each) ?? []),
    hasClients: clients,
    hasFaults: faults,
  }));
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

function countNodes({ nodes }: RoleDefinition): number {
  return typeof nodes === 'number' ? nodes : nodes.length;
}

function validateRole(name: string, role: RoleDefinition): void {
  assertKnown(Object.keys(role), fields, `fields of the role ${name}`);
  const isValid = Number.isInteger(role.nodes) || Array.isArray(role.nodes);
  if (isValid && countNodes(role) > 0) return;
  throw new Error(
    `expected \`nodes\` of the role ${name} to be a positive integer or an array of names, got ${JSON.stringify(role.nodes)}`,
  );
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
  const lacking = roles.filter(([, role]) => (role.command ?? definition.command) === undefined);
  if (lacking.length > 0 && lacking.length < roles.length) {
    const names = lacking.map(([name]) => name).join(', ');
    throw new Error(`expected a \`command\` for every role or for none, got none for ${names}`);
  }
  const evaluate = (field: LaunchField, starting: StartingNode): unknown => {
    const node = {
      ...complete(starting),
      nodes: starting.nodes.map(complete),
      peers: starting.peers.map(complete),
    };
    const value = definition.roles?.[node.role ?? '']?.[field] ?? definition[field] ?? {};
    return typeof value === 'function' ? value(node) : value;
  };
  const dependsOnNode = (field: LaunchField): boolean =>
    typeof definition[field] === 'function' || roles.some(([, role]) => role[field] !== undefined);
  const functions = launchFields
    .filter(dependsOnNode)
    .map((field) => [field, (node: StartingNode) => evaluate(field, node)] as const);
  return { ...definition, ...Object.fromEntries(functions) };
}
