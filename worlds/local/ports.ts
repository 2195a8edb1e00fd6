import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { type Server, createServer } from 'node:net';
import { setTimeout as sleep } from 'node:timers/promises';
import type { Address } from '../../core/cluster/cluster.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { isLinux, readSysctl } from '../../core/host/platform.ts';
import type { Launch } from '../../core/system/system.ts';
import { accepts } from '../shared/sockets.ts';
import { pollUntil } from '../shared/wait.ts';

export const loopback = '127.0.0.1';

/** Loopback ports that are reserved for one run until this is disposed. */
export interface PortBlock extends AsyncDisposable {
  readonly ports: readonly number[];
}

interface PortRange {
  readonly low: number;
  readonly high: number;
}

const blockSize = 64;
const maxTries = 200;

/**
 * Reserves free ports outside the ephemeral range. An ephemeral port could be taken by any outgoing
 * connection while its node is down, and a client that keeps retrying it could connect to itself
 * (TCP simultaneous open).
 *
 * The run listens on the first port of each block to claim the whole block, so concurrent runs of
 * any user do not collide even while nodes are down.
 */
export async function reservePorts(count: number): Promise<PortBlock> {
  const range = findUsableRange();
  await using claims = new AsyncDisposableStack();
  const ports: number[] = [];
  for (let tries = 0; tries < maxTries && ports.length < count; tries++) {
    const blocks = Math.floor((range.high - range.low + 1) / blockSize);
    const first = range.low + randomInt(blocks) * blockSize;
    const claim = (await isPortFree(first)) ? await listenOn(first) : null;
    if (claim === null) continue;
    claims.use(claim);
    for (let port = first + 1; port < first + blockSize && ports.length < count; port++) {
      if (await isPortFree(port)) ports.push(port);
    }
  }
  if (ports.length < count) {
    throw new Error(
      `expected ${count} free ports on ${loopback} between ${range.low} and ${range.high}, found ` +
        `${ports.length} in ${maxTries} tries; see what listens there (ss -ltn, or lsof -i)`,
    );
  }
  return Object.assign(claims.move(), { ports });
}

/**
 * Replaces the first port of each node by the one that the system asks for. `free` has the ports of
 * one node after the other. Rejects if a port is in use, since clients would reach another program.
 */
export async function applyNodePorts(
  { nodePorts, ports }: Pick<Launch, 'nodePorts' | 'ports'>,
  free: readonly number[],
): Promise<readonly number[]> {
  if (nodePorts === undefined) return free;
  const nodes = free.length / ports.length;
  if (nodes !== nodePorts.length) {
    throw new Error(
      `expected ${nodePorts.length} nodes, one for each port in \`nodePorts\`, got ${nodes}; change --nodes or \`nodePorts\``,
    );
  }
  for (const port of nodePorts) {
    if (await isPortFree(port)) continue;
    throw new Error(
      `expected port ${port} of \`nodePorts\` to be free, but it is in use; find the program with \`ss -ltnp\` or \`lsof -i :${port}\` and stop it`,
    );
  }
  return free.map((port, at) => nodePorts[at / ports.length] ?? port);
}

/** Covers the default ephemeral ranges of Linux and macOS, for a system that does not report its own. */
const usualEphemeral: PortRange = { low: 32768, high: 65535 };
/** `fetch` refuses to connect to some ports, of which 10080 is the highest. */
const lowest = 10_100;

function findUsableRange(): PortRange {
  const text = readSysctl('net.ipv4.ip_local_port_range') ?? '';
  const [low = usualEphemeral.low, high = usualEphemeral.high] = (text.match(/\d+/g) ?? []).map(
    Number,
  );
  const below = { low: lowest, high: low - 1 };
  const above = { low: high + 1, high: 65535 };
  const widest = below.high - below.low > above.high - above.low ? below : above;
  const isWide = widest.high - widest.low > 16 * blockSize;
  return isWide ? widest : { low: lowest, high: usualEphemeral.low - 1 };
}

const freeDeadlineMs = 3000;
const freePollMs = 50;

/** Waits until the addresses are free, which should be immediate. */
export async function waitUntilFree(addresses: readonly Address[], owner: NodeId): Promise<void> {
  for (const { host, port } of addresses) {
    if (await pollUntil(() => isPortFree(port), freeDeadlineMs, freePollMs)) continue;
    throw new Error(
      `expected ${host}:${port} of ${owner} to be free, but it has been in use for ` +
        `${freeDeadlineMs} ms; find it with \`ss -ltnp\` or \`lsof -i :${port}\` and stop it`,
    );
  }
}

const listenPollMs = 15;
/** A refresh starts a process. */
const refreshPollMs = 40;

/** Waits until every address accepts a connection, or until the timeout. `refresh` runs between attempts. */
export async function waitUntilListening(
  addresses: readonly Address[],
  timeoutMs: number,
  signal: AbortSignal,
  refresh?: () => Promise<void>,
): Promise<void> {
  const startedMs = performance.now();
  const isOver = (): boolean => signal.aborted || performance.now() - startedMs > timeoutMs;
  for (const address of addresses) {
    while (!isOver() && !(await accepts(address))) {
      await sleep(refresh === undefined ? listenPollMs : refreshPollMs);
      await refresh?.();
    }
  }
}

/**
 * Returns whether a port is free, by briefly listening on it. On macOS that succeeds beside a
 * listener on all addresses, because Node.js sets SO_REUSEADDR, so a connection must fail too.
 */
export async function isPortFree(port: number): Promise<boolean> {
  const server = await listenOn(port);
  if (server === null) return false;
  await server[Symbol.asyncDispose]();
  return isLinux() || !(await accepts({ host: loopback, port }));
}

/** Listens without keeping the process alive. Returns null if the port is in use. */
async function listenOn(port: number): Promise<Server | null> {
  const server = createServer((socket) => socket.destroy()).unref();
  server.listen({ port, host: loopback, exclusive: true });
  try {
    await once(server, 'listening');
    return server;
  } catch {
    return null;
  }
}
