import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { readFileSync, readdirSync } from 'node:fs';
import { join } from 'node:path';
import { eventually } from '../../../core/testing/eventually.ts';
import type { HostConfig } from '../../../core/protocol/host-config.ts';
import { nodeIds } from '../../../core/cluster/node-id.ts';
import type { FullStatus } from '../../../core/system/system.ts';
import { allocateAddresses } from './ports.ts';

/** A server running as a child process, for tests. */
export interface HostProcess extends AsyncDisposable {
  readonly config: HostConfig;
  readonly pid: number;
  readonly clientPort: number;
  readonly httpPort: number;
  readonly peerPort: number;
  /** Standard output and standard error so far. */
  output(): string;
  signal(signal: NodeJS.Signals): void;
  /** Resolves with the exit code or signal name when the process exits. */
  ended(): Promise<number | string>;
  status(): Promise<FullStatus>;
  /** Read from /proc. */
  rssBytes(): number;
  openFiles(): number;
}

export interface HostProcessOptions {
  readonly dataDir: string;
  readonly program?: 'single-main.ts' | '../main.ts';
  readonly config?: Partial<HostConfig>;
}

/** `prefix` is a wrapper command, such as `unshare …`, that changes the program's environment. */
export interface LaunchOptions extends Pick<HostProcessOptions, 'program'> {
  readonly prefix?: readonly string[];
}

/** Starts a single-node cluster and waits until it serves requests. */
export async function startHostProcess(options: HostProcessOptions): Promise<HostProcess> {
  const [config] = await clusterConfigs(1, options);
  if (config === undefined) throw new Error('expected one config');
  const host = launch(config, options);
  await waitUntilServing(host);
  return host;
}

/** Creates the configs of a cluster, with free ports and one data directory per node. */
export async function clusterConfigs(
  count: number,
  { dataDir, config }: HostProcessOptions,
): Promise<readonly HostConfig[]> {
  const nodes = nodeIds(count);
  const peers = await allocateAddresses(count);
  const others = await allocateAddresses(2 * count);
  return nodes.map((id, node) => ({
    protocol: 'single',
    settings: {},
    seed: 1,
    ...config,
    place: {
      cluster: 'test',
      id,
      nodes,
      host: '127.0.0.1',
      listen: { client: others[2 * node]!, peer: peers[node]!, http: others[2 * node + 1]! },
      peers: Object.fromEntries(nodes.map((name, at) => [name, { peer: peers[at]! }])),
      dataDir: join(dataDir, id),
      packageRoot: join(import.meta.dirname, '../../..'),
      nodeBinary: process.execPath,
    },
  }));
}

/** Tracks child processes, so that none outlives a failed test. */
const alive = new Set<ChildProcess>();
process.once('exit', () => {
  for (const child of alive) child.kill('SIGKILL');
});

/** Spawns a node of the bundled server and captures its output. */
export function launch(
  config: HostConfig,
  { program = 'single-main.ts', prefix = [] }: LaunchOptions = {},
): HostProcess {
  const path = join(import.meta.dirname, program);
  const [file, ...args] = [...prefix, process.execPath, path, JSON.stringify(config)];
  const child = spawn(file, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  alive.add(child);
  child.once('exit', () => alive.delete(child));
  let output = '';
  const keep = (chunk: Buffer): void => {
    output = (output + chunk.toString()).slice(-1_000_000);
  };
  child.stdout.on('data', keep);
  child.stderr.on('data', keep);
  const ended = waitForExit(child);
  const { client, http, peer } = config.place.listen;
  const proc = `/proc/${String(child.pid)}`;
  const httpPort = http?.port ?? 0;
  return {
    config,
    pid: child.pid ?? 0,
    httpPort,
    clientPort: client?.port ?? 0,
    peerPort: peer?.port ?? 0,
    output: () => output,
    signal: (signal) => void child.kill(signal),
    ended: () => ended,
    async status() {
      const response = await fetch(`http://127.0.0.1:${httpPort}/status`);
      return (await response.json()) as FullStatus;
    },
    rssBytes() {
      const line = /VmRSS:\s+(\d+) kB/.exec(readFileSync(`${proc}/status`, 'utf8'));
      return Number(line?.[1]) * 1024;
    },
    openFiles: () => readdirSync(`${proc}/fd`).length,
    async [Symbol.asyncDispose]() {
      child.kill('SIGKILL');
      await ended;
    },
  };
}

async function waitForExit(child: ChildProcess): Promise<number | string> {
  const [code, signal] = (await once(child, 'close')) as [number | null, NodeJS.Signals | null];
  return code ?? signal ?? 'unknown';
}

/** Waits until the node's health check passes. */
export async function waitUntilServing(host: HostProcess): Promise<void> {
  await eventually('the node to serve', async () => {
    const over = await Promise.race([host.ended(), Promise.resolve(null)]);
    if (over !== null) throw new Error(`expected the node to serve, it ended: ${host.output()}`);
    const response = await fetch(`http://127.0.0.1:${host.httpPort}/healthz`).catch(() => null);
    return response?.status === 200;
  });
}
