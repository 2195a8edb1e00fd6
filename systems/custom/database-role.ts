import { setTimeout as sleep } from 'node:timers/promises';
import { type Address, formatAddress } from '../../core/cluster/cluster.ts';
import type { Database } from '../../core/system/database.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Role } from '../../core/system/roles.ts';
import type { ImageSpec } from '../../core/system/system.ts';
import type { SystemDefinition } from './definition.ts';
import type { RoleEndpoint, StartingNode } from './peer.ts';

const startDeadlineMs = 120_000;
const pollIntervalMs = 25;

/** Converts the roles that `postgres()` and `redis()` define. `directory` is the base of their paths. */
export function listDatabases(
  { roles: definitions = {}, startTimeoutMs = startDeadlineMs }: SystemDefinition<unknown>,
  roles: readonly Role[] = [],
  directory: string,
): readonly Database[] {
  return Object.entries(definitions).flatMap(([role, { database }]): Database[] => {
    if (database === undefined) return [];
    const node = roles.find(({ name }) => name === role)?.nodes[0] ?? '';
    const prepare: Database['prepare'] = async (address, isWorthWaiting) => {
      const url = database.formatUrl(address);
      const endMs = performance.now() + startTimeoutMs;
      for (;;) {
        try {
          await database.ping(url);
          break;
        } catch (cause) {
          if (!(await isWorthWaiting()) || performance.now() > endMs) {
            const problem = `expected ${role} to answer at ${formatAddress(address)}, got: ${messageOf(cause)}`;
            throw new Error(problem, { cause });
          }
        }
        await sleep(pollIntervalMs);
      }
      await database.setUp(url, directory).catch((cause: unknown) => {
        const problem = `expected the setup of ${role} to succeed, but: ${messageOf(cause)}`;
        throw new Error(problem, { cause });
      });
    };
    const { protocol, address, isDisposable, formatUrl, checkInstalled } = database;
    const server = address ?? node;
    return [{ role, protocol, server, isDisposable, formatUrl, checkInstalled, prepare }];
  });
}

/** Returns the image of a node that is a database. */
export function findDatabaseImage(
  definition: SystemDefinition<unknown>,
  roles: readonly Role[] | undefined,
  id: string,
): ImageSpec | undefined {
  const role = roles?.find(({ nodes }) => nodes.includes(id));
  return definition.roles?.[role?.name ?? '']?.database?.image;
}

/**
 * Returns where a node reaches each role: its first node, or the server that the user started.
 * `roles` has the proxies in front of such servers.
 */
export function listRoleEndpoints(
  { roles = {} }: SystemDefinition<unknown>,
  {
    nodes,
    roles: proxies = {},
  }: Pick<StartingNode, 'nodes'> & Partial<Pick<StartingNode, 'roles'>>,
): StartingNode['roles'] {
  const endpoints = Object.entries(roles).flatMap(([name, { database }]) => {
    const first = nodes.find(({ role }) => role === name);
    const address = proxies[name] ?? database?.address ?? first;
    if (address === undefined) return [];
    return [[name, toRoleEndpoint(address, database?.formatUrl(address) ?? first?.url)] as const];
  });
  return Object.fromEntries(endpoints);
}

/** Describes the address of a role. The default URL is that of an HTTP service. */
export function toRoleEndpoint({ host, port }: Address, url?: string): RoleEndpoint {
  const address = formatAddress({ host, port });
  return { host, port, address, url: url ?? `http://${address}` };
}
