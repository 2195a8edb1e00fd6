import Docker from 'dockerode';
import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, writeFileSync } from 'node:fs';
import { type AddressInfo, type ListenOptions, connect, createServer } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { expect, it, onTestFinished, vi } from 'vitest';
import { nodeIds } from '../core/cluster/node-id.ts';
import { collectFaultNeeds } from '../core/faults/fault-needs.ts';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { findSystem } from '../plan/registry/find-system.ts';
import { http } from '../systems/custom/clients/http-requests.ts';
import { ownerMark } from '../worlds/shared/owner.ts';
import { execute } from './execute.ts';
import { ensureImages } from './images/index.ts';
import { docker as world } from './index.ts';
import { resourceName } from './labels.ts';
import { gatewayOf } from './subnets.ts';

const root = createSuiteDirectory();
const runId = `fence-${process.pid}`;
const greet =
  'my $s = IO::Socket::INET->new(LocalPort => 80, Listen => 5); print {$s->accept} "hi" while 1';

/** Starts the node `n1` and the service `db`, which both greet on port 80. */
async function start(project: string, isIsolated: boolean, settings: object) {
  const { helper } = await ensureImages(new Docker(), { kind: 'bundled' }, () => undefined);
  const entrypoint = ['perl', '-MIO::Socket::INET', '-e', greet.replaceAll('$', '$$$$')];
  const service = { image: helper.reference, entrypoint, expose: [80], ...settings };
  const file = join(project, 'compose.json');
  writeFileSync(file, JSON.stringify({ services: { n1: service, db: service } }));
  const client = http({ read: 'GET /{key}' });
  return world.start({
    runId,
    owner: ownerMark(),
    keep: false,
    nodes: nodeIds(1),
    system: await findSystem({ name: 'pair', compose: { file, nodes: ['n1'] }, port: 80, client }),
    settings: {},
    workDir: project,
    isIsolated,
    ...collectFaultNeeds([]),
  });
}

async function listen(options: ListenOptions): Promise<number> {
  const server = createServer((socket) => socket.end('hi'));
  onTestFinished(() => void server.close());
  await once(server.listen(options), 'listening');
  return (server.address() as AddressInfo).port;
}

function run(service: string, ...command: string[]): Promise<string> {
  return execute(new Docker().getContainer(resourceName(runId, service)), command);
}

/** Resolves with the greeting at an address or a Unix socket, or with `refused`. */
function dial(service: string, peer: string): Promise<string> {
  const socket = peer.startsWith('/') ? 'UNIX->new(Peer => shift)' : 'INET->new(shift)';
  const script = `my $s = IO::Socket::${socket}; print $s ? <$s> : "refused"`;
  return run(service, 'perl', '-MIO::Socket', '-e', script, peer);
}

it.for([
  { isIsolated: false, reach: 'address', outside: 'hi' },
  { isIsolated: true, reach: 'address', outside: 'refused' },
  { isIsolated: true, reach: 'published', outside: 'refused' },
])('services get $outside from this machine: %j', async ({ isIsolated, reach, outside }) => {
  vi.stubEnv('DTEST_DOCKER_REACH', reach);
  onTestFinished(() => void vi.unstubAllEnvs());
  const project = mkdtempSync(join(root, 'project-'));
  mkdirSync(join(project, 'sockets'));
  writeFileSync(join(project, 'notes'), 'mine');
  await listen({ path: join(project, 'sockets/own') });
  const volumes = ['./sockets:/sockets:ro', './notes:/notes', '/etc/localtime:/etc/localtime:ro'];
  await using cluster = await start(project, isIsolated, { volumes });
  const gateway = gatewayOf(cluster.facts.subnet as string);
  const port = await listen({ host: gateway, port: 0 });

  for (const [service, peer] of [
    ['n1', 'db'],
    ['db', 'n1'],
  ] as const) {
    await expect.poll(() => dial(service, `${peer}:80`), { timeout: 20_000 }).toBe('hi');
    expect(await dial(service, `${gateway}:${port}`)).toBe(outside);
    expect(await dial(service, '/sockets/own')).toBe(outside);
    await run(service, 'sh', '-c', 'echo changed > /notes');
  }
  expect(readFileSync(join(project, 'notes'), 'utf8')).toBe('mine');
  const [address] = Object.values(cluster.nodes[0]!.addresses);
  expect(await text(connect(address!))).toBe('hi');
});

it('an isolated cluster has no IPv6, and rejects it too', async () => {
  await using cluster = await start(mkdtempSync(join(root, 'project-')), true, {});
  const docker = new Docker();
  const container = await docker.getContainer(resourceName(runId, cluster.nodes[0]!.id)).inspect();
  const holder = docker.getContainer(container.HostConfig.NetworkMode!.replace('container:', ''));
  const rules = await execute(holder, [
    'sh',
    '-c',
    'ip6tables-nft-save; ip6tables-legacy-save; true',
  ]);
  expect(rules).toContain('-A OUTPUT -j REJECT');
  expect(await execute(holder, ['ip', '-6', 'address', 'show', 'eth0'])).not.toContain('inet6');
});

it('an isolated cluster refuses a socket of this machine', async () => {
  const project = mkdtempSync(join(root, 'project-'));
  await listen({ path: join(project, 'own') });
  await expect(start(project, true, { volumes: ['./own:/own'] })).rejects.toThrow(
    'expected only mounts that dtest can copy',
  );
});
