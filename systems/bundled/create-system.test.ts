import { describe, expect, it } from 'vitest';
import { type Settings, withDefaults } from '../../core/options/settings.ts';
import type { NodeConfig } from '../../core/system/system.ts';
import { bundledSystems as systems } from '../index.ts';
import { type Socket, createServer } from 'node:net';
import { realClock } from '../../worlds/shared/real-clock.ts';
import { eventually } from '../../core/testing/eventually.ts';
import { listen } from '../../worlds/local/proxy/forwarder.ts';
import { quorum } from './quorum.ts';

describe('a bundled system', () => {
  it('starts the server of the same package with its full configuration', () => {
    const place = {
      cluster: 'run',
      id: 'n1',
      nodes: ['n1', 'n2'],
      listen: {},
      peers: {},
      dataDir: '/data',
      packageRoot: '/package',
      nodeBinary: '/bin/node',
      host: '127.0.0.1',
    };
    const { raft } = systems;
    const args = raft!.launch.command(place, { reads: 'lease' });
    expect([args[0], args.at(-2)]).toEqual(['/bin/node', '/package/bundled/server/main.ts']);
    expect(JSON.parse(args.at(-1) ?? '')).toEqual({
      protocol: 'raft',
      place,
      settings: { reads: 'lease' },
      seed: 1,
    });
  });

  it('passes a non-default transport to the server', () => {
    const place = { packageRoot: '/package', nodeBinary: '/bin/node' } as NodeConfig;
    const configWith = (transport: string): unknown =>
      JSON.parse(systems.raft!.launch.command(place, { transport }).at(-1) ?? '');
    expect(configWith('grpc')).toMatchObject({ transport: 'grpc', settings: {} });
    expect(configWith('tcp')).not.toHaveProperty('transport');
  });

  it.each(Object.values(systems))('$name declares only settings that it accepts', (system) => {
    const defaults = withDefaults(system.settings);
    const init = (settings: Settings): unknown =>
      system.simulation?.createProtocol!({}).init({
        self: 'n1',
        nodes: ['n1'],
        durable: { records: [] },
        seed: 1,
        nowMs: 0,
        settings,
      });
    init(defaults);
    // Sessions, stalls and some bugs belong to the client, and the transport belongs to the server.
    const others = new Set(['sessions', 'clientStallMs', 'bug', 'transport']);
    for (const { name } of system.settings.filter((spec) => !others.has(spec.name))) {
      expect(() => init({ ...defaults, [name]: 'nonsense' })).toThrow(name);
    }
  });

  it('is registered under its name', () => {
    for (const [name, system] of Object.entries(systems)) expect(system.name).toBe(name);
  });
});

it('load clients have their own connections over a distance', async () => {
  const sockets: Socket[] = [];
  await using server = createServer((socket) => sockets.push(socket.resume()));
  const target = { id: 'n1', addresses: { client: await listen(server) } };
  const options = { settings: {}, timeoutMs: 60_000, clock: realClock, onEnd: () => undefined };
  const clients = [1, 2].map(() =>
    quorum.driver.createLoadClient!(target, { ...options, hasDistances: true })!,
  );
  for (const client of clients) client.read('k');
  await eventually('two connections', () => sockets.length === 2);
  for (const each of sockets) each.destroy();
  for (const client of clients) client.close();
  expect(sockets).toHaveLength(2);
});
