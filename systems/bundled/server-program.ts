import { type Node, clientAddress } from '../../core/cluster/cluster.ts';
import { entryPath } from '../../core/entry-point.ts';
import type { HostConfig } from '../../core/protocol/host-config.ts';
import { type NodeStatus, type PortSpec, isInspectable } from '../../core/system/system.ts';
import { type RespConnection, isDialable } from '../../core/wire/resp-connection.ts';
import { fetchStatus } from '../http-status.ts';
import { openResp } from '../resp/connection.ts';

/** The ports of the bundled server. */
export const serverPorts: readonly PortSpec[] = [
  { name: 'client', port: 7000, reachedBy: 'clients' },
  { name: 'peer', port: 7001, reachedBy: 'peers' },
  { name: 'http', port: 7002, reachedBy: 'clients' },
];

const programs = {
  main: entryPath('bundled/server/main.ts'),
  'own-protocol': entryPath('bundled/server/own-protocol.ts'),
  'async-node': entryPath('bundled/async-node/real/main.ts'),
};

export type ServerProgram = keyof typeof programs;

/**
 * Fixes the size of the young generation. A growing one copies survivors (keys, values, log
 * entries) more often, and a larger one makes each GC pause longer. Parallel GC threads cost more
 * than they save on few cores, because nodes share the machine with each other and often with the
 * clients.
 */
const memoryFlags = [
  '--min-semi-space-size=16',
  '--max-semi-space-size=16',
  '--single-threaded-gc',
];

/** Builds the command that runs a protocol in one of the programs in `bundled/server/`. */
export function buildServerCommand(
  program: ServerProgram,
  config: HostConfig,
  ...more: readonly string[]
): readonly string[] {
  // A command that differs after a restart would need a new container.
  const { start: _start, ...place } = config.place;
  const path = `${place.packageRoot}/${programs[program]}`;
  return [place.nodeBinary, ...memoryFlags, path, JSON.stringify({ ...config, place }), ...more];
}

/**
 * Opens a RESP connection to a node. It looks up the address on every call, because it may change
 * when the node restarts.
 */
export function openNode(node: Node, timeoutMs: number, name?: string): Promise<RespConnection> {
  if (isDialable(node)) return node.dial(timeoutMs, name);
  return openResp(clientAddress(node), timeoutMs);
}

/** Fetches a node's status, directly if possible and otherwise over HTTP. */
export function inspectNode(node: Node): Promise<NodeStatus> {
  return isInspectable(node) ? node.inspect() : fetchStatus(clientAddress(node, 'http'));
}
