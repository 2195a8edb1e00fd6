import { mkdtemp } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { createBalancerNode } from '../../core/cluster/balancer-node.ts';
import type { Node } from '../../core/cluster/cluster.ts';
import type { LoadBalancer } from '../../core/system/load-balancer.ts';
import { loopback, reservePorts, waitUntilListening } from '../local/ports.ts';
import { createFile } from '../../core/host/files.ts';
import { type BalancerProgram, formatAddress } from './programs.ts';

/**
 * Runs a program until standard input closes, which also happens if dtest is killed. Then it prints
 * the count of each log line and removes the directory. nginx logs every backend that it tried; the
 * last one served the request.
 */
const supervisor = `
directory=$1 signal=$2; shift 2
# After dtest is killed, a message to standard error must not end the script.
trap : PIPE
exec 3<&0
PATH=$PATH:/usr/sbin "$@" >>backends.log 2>>error.log &
program=$!
(read -r _ <&3; kill -s "$signal" $program) &
wait $program
kill $! 2>/dev/null
sed 's/.*, //' backends.log | sort | uniq -c
tail -n 1 error.log >&2
rm -r "$directory"`;

const startMs = 30_000;

/**
 * Starts the locally installed HAProxy or nginx, with one listener for each client port of the
 * nodes.
 */
export async function openExternalBalancer(
  program: BalancerProgram,
  { nodes, isHttp }: { readonly nodes: readonly Node[]; readonly isHttp: boolean },
): Promise<LoadBalancer> {
  await using undo = new AsyncDisposableStack();
  const names = Object.keys(nodes[0]?.addresses ?? {});
  const { ports } = undo.use(await reservePorts(names.length));
  const routes = names.map((name, at) => ({
    name,
    listen: { host: loopback, port: ports[at] ?? 0 },
    backends: nodes.flatMap(({ addresses }) => addresses[name] ?? []),
  }));
  const { ended, stop } = await start(program, program.config(routes, isHttp));
  undo.defer(async () => {
    await stop();
  });
  const addresses = Object.fromEntries(routes.map(({ name, listen }) => [name, listen]));
  await waitUntilListening(Object.values(addresses), startMs, ended);
  if (ended.aborted) {
    const { command, packages } = program;
    throw new Error(
      `expected ${command[0]} to run for --via-balancer, got: ${(await stop()).stderr}. On Debian: apt-get install ${packages}`,
    );
  }
  const rest = undo.move();
  return {
    node: createBalancerNode(addresses),
    shares: async () => parseRequestCounts((await stop()).stdout, nodes),
    [Symbol.asyncDispose]: () => rest.disposeAsync(),
  };
}

async function start({ command, signal }: BalancerProgram, config: string) {
  const cwd = await mkdtemp(join(tmpdir(), 'dtest-balancer-'));
  createFile(join(cwd, 'balancer.conf'), config);
  // Detached, so that it still serves the final reads after Ctrl-C.
  const options = { cwd, detached: true, reject: false } as const;
  const shell = execa('sh', ['-c', supervisor, 'sh', cwd, signal, ...command], options);
  const ending = new AbortController();
  void shell.then(() => ending.abort());
  const stop = async () => {
    shell.stdin.end();
    return await shell;
  };
  return { ended: ending.signal, stop };
}

function parseRequestCounts(counted: string, nodes: readonly Node[]): Record<string, number> {
  const lines = [...counted.matchAll(/^\s*(\d+) (\S+)$/gmu)];
  const counts = new Map(lines.map(([, count, address]) => [address, Number(count)]));
  const countFor = ({ addresses }: Node): number =>
    Object.values(addresses).reduce((sum, each) => sum + (counts.get(formatAddress(each)) ?? 0), 0);
  return Object.fromEntries(nodes.map((node) => [node.id, countFor(node)]));
}
