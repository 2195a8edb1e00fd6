import type { Node } from '../core/cluster/cluster.ts';
import type { LinkEnd } from '../worlds/links/link-end.ts';

/** 0A is the state LISTEN. grep fails if there is no match, or no IPv6. */
export const listListeners = "grep -hs ' 0A ' /proc/net/tcp /proc/net/tcp6 || true";

/** 127.0.0.0/8, the same mapped to IPv6, and ::1, in the little-endian words of /proc/net/tcp. */
const loopback = /^(?:(?:0{16}FFFF0000)?\w{6}7F|0{24}01000000)$/;

/**
 * Creates the queries of a node with published ports, which look at the sockets in its holder.
 * Connecting cannot tell: Docker's proxy accepts whether or not anything listens behind it.
 */
export function createListeningQueries({
  shell,
  forClients,
}: LinkEnd): Pick<Node, 'isListening' | 'refusesConnections'> {
  if (forClients === undefined) return {};
  const [firstPort = 0] = forClients.ports;
  // All clients of a dead node ask, and faults are injected through the same shell.
  let pending: Promise<readonly number[]> | undefined;
  const listPorts = (): Promise<readonly number[]> =>
    (pending ??= shell
      .run(listListeners)
      .then(parseListeningPorts)
      .finally(() => (pending = undefined)));
  return {
    isListening: async () => (await listPorts()).includes(firstPort),
    refusesConnections: async () =>
      !(await listPorts()).some((port) => forClients.ports.includes(port)),
  };
}

/** Returns the ports in rows of /proc/net/tcp or tcp6 on which other hosts can reach a listener. */
export function parseListeningPorts(rows: string): readonly number[] {
  return [...rows.matchAll(/^ *\d+: (\w+):(\w{4}) \S+ 0A /gm)]
    .filter(([, address = '']) => !loopback.test(address))
    .map(([, , port = '']) => Number.parseInt(port, 16));
}
