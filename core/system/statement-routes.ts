import type { NodeId } from '../cluster/node-id.ts';
import { listRoles } from './roles.ts';
import { type StatementRoute, clientCaller } from './statement.ts';
import type { System } from './system.ts';

/**
 * Lists who may call whom: the clients and every node that is not a database, each to the databases
 * and to the nodes of other roles, which are assumed to speak HTTP. `dependsOn` does not limit the
 * routes, because it is usually inferred.
 */
export function listStatementRoutes(
  { launch: { databases, sharesAddresses, ports }, traits }: System,
  nodes: readonly NodeId[],
): readonly StatementRoute[] {
  const roles = listRoles({ nodes: nodes.length, roles: traits.roles });
  const services = roles.filter(({ name }) => !databases.some(({ role }) => role === name));
  const listFrom = (caller: NodeId, called: typeof services): StatementRoute[] => [
    ...databases.map(({ protocol, role, server }) => ({
      protocol,
      caller,
      callee: typeof server === 'string' ? server : role,
    })),
    ...called
      .filter(({ listens }) => listens !== false)
      .flatMap((role) =>
        role.nodes.map((callee) => ({ protocol: 'http', caller, callee }) as const),
      ),
  ];
  return [
    ...services.flatMap((role) => {
      // Nodes that advertise their addresses must all know the same ones, and a node's other
      // ports are not on the proxy's host.
      const keepsAddresses = sharesAddresses || ports.length > 1;
      const others = keepsAddresses ? [] : services.filter((other) => other !== role);
      return role.nodes.flatMap((caller) => listFrom(caller, others));
    }),
    ...listFrom(clientCaller, services),
  ];
}
