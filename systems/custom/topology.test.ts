import { describe, expect, it } from 'vitest';
import type { Node } from '../../core/cluster/cluster.ts';
import type { NodeConfig, System } from '../../core/system/system.ts';
import type { SystemDefinition } from './definition.ts';
import { http } from './clients/http-requests.ts';
import { program } from './clients/program.ts';
import { createSystemFromDefinition } from './load.ts';
import { createNodeNames } from './node-names.ts';
import { attachSystem } from './testing/attached-system.ts';
import { nodeAt, oddServer } from './testing/odd-server.ts';

const client = http({ read: 'GET /say/200?1' });

function createSystem(definition: Partial<SystemDefinition<unknown>>): Promise<System> {
  return createSystemFromDefinition({ name: 'tiers', client, ...definition });
}

/** The configuration of a node of three in containers. */
function createConfig(id: string): NodeConfig {
  const nodes = ['n1', 'n2', 'n3'];
  const getHost = (node: string): string => `10.9.0.${node.slice(1)}`;
  const peers = nodes.map((node) => [node, { port: { host: getHost(node), port: 8080 } }] as const);
  return {
    cluster: 'test',
    id,
    nodes,
    host: getHost(id),
    listen: { port: { host: '0.0.0.0', port: 8080 } },
    peers: Object.fromEntries(peers.filter(([node]) => node !== id)),
    dataDir: '/data',
    packageRoot: '',
    nodeBinary: '',
  };
}

describe('addresses inside the cluster', () => {
  const names = createNodeNames();
  names.learn([
    { id: 'n1', address: 'kv1', addresses: { api: { host: '127.0.0.1', port: 4001 } } },
    {
      id: 'n1',
      addresses: { api: { host: '10.9.0.1', port: 80 }, raft: { host: '10.9.0.1', port: 81 } },
    },
    { id: 'n2', address: 'kv2', hasUnknownPorts: true },
  ]);

  it.each([
    ['kv1', 80, { id: 'n1', portName: 'api' }],
    ['10.9.0.1', 81, { id: 'n1', portName: 'raft' }],
    ['kv2.kv.svc', 9000, { id: 'n2' }],
    ['kv1', 9000, undefined],
    ['127.0.0.1', 80, undefined],
  ])('%s:%d denotes %j', (host, port, expected) => {
    expect(names.findByAddress({ host, port })).toEqual(expected);
  });

  it('a redirect to the name of a node is sent to the address of that node', async () => {
    await using first = await oddServer();
    await using second = await oddServer();
    const { invoke } = await attachSystem({
      addresses: { 'a.invalid': first.address, 'b.invalid': second.address },
      client: http({ read: `GET /goto/x?${encodeURIComponent('http://b.invalid:80/say/200?5')}` }),
    });
    expect(await invoke({ op: 'read', key: 1, value: null })).toMatchObject({
      value: 5,
      raw: { answeredBy: 'n2' },
    });
  });

  it('`setup` gets both addresses of a node', async () => {
    await using server = await oddServer();
    const seen: unknown[] = [];
    const system = await createSystem({
      setup: ([node]) => seen.push(node?.address, node?.internal.url),
    });
    system.launch.environment?.(createConfig('n1'), {});
    await system.driver.setup?.([server.node]);
    expect(seen).toEqual([server.address, 'http://10.9.0.1:8080']);
  });
});

describe('`setup`', () => {
  it('gets the settings', async () => {
    await using server = await oddServer();
    const seen: unknown[] = [];
    const system = await createSystem({ setup: (_, { settings }) => seen.push(settings) });
    await system.driver.setup?.([server.node], undefined, { settings: { mode: 'fast' } });
    expect(seen).toEqual([{ mode: 'fast' }]);
  });

  it.each([
    [client, 'join the cluster'],
    [program(['true'], ['read']), 'a name and a JSON object'],
  ])('is not repeated after a request that dtest cannot parse: %#', async (used, message) => {
    await using server = await oddServer();
    let attempts = 0;
    const system = await createSystem({
      client: used,
      setup([node]) {
        attempts++;
        return node?.request('join the cluster');
      },
    });
    await expect(system.driver.setup?.([server.node])).rejects.toThrow(message);
    expect(attempts).toBe(1);
  });

  it('ends when the user interrupts it', async () => {
    await using server = await oddServer();
    const interruption = new AbortController();
    const system = await createSystem({
      setup: () => new Promise(() => interruption.abort(new Error('Ctrl-C'))),
    });
    const running = system.driver.setup?.([server.node], undefined, {
      signal: interruption.signal,
    });
    await expect(running).rejects.toThrow('Ctrl-C');
  });

  it('does not wait for a node that has exited', async () => {
    const system = await createSystem({ setup: () => undefined });
    const node: Node = {
      ...nodeAt(0),
      isRunning: () => Promise.resolve(false),
      logs: () => Promise.resolve('starting\nunknown flag\n'),
    };
    await expect(system.driver.setup?.([node])).rejects.toThrow('its log:\nstarting\nunknown flag');
  });
});

describe('roles', () => {
  it('give each node the command of its role, and tell it the roles of the others', async () => {
    const { launch, traits, constraints } = await createSystem({
      command: 'store',
      roles: {
        store: { nodes: 2, clients: false },
        gateway: {
          nodes: 1,
          command: ({ nodes }) => [
            'gateway',
            ...nodes.flatMap(({ role, host }) => (role === 'store' ? host : [])),
          ],
        },
      },
    });
    expect(launch.command(createConfig('n2'), {})).toEqual(['store']);
    expect(launch.command(createConfig('n3'), {})).toEqual(['gateway', '10.9.0.1', '10.9.0.2']);
    expect(traits.defaultNodes).toBe(3);
    expect(constraints?.checkSettings?.({}, ['n1', 'n2'])).toContain('got --nodes 2');
  });

  it('may name their nodes, and have leaders of their own', async () => {
    await using server = await oddServer();
    const { system, node } = await attachSystem({
      addresses: { meta: server.address, front: '127.0.0.1:1' },
      client,
      roles: { gateway: { nodes: 1 }, store: { nodes: ['meta'], leader: () => 'meta' } },
    });
    expect(system.traits.roles?.map(({ nodes }) => nodes)).toEqual([['n2'], ['n1']]);
    expect(await system.driver.inspect(node)).toMatchObject({
      shards: { store: { role: 'leader' } },
    });
  });

  it("do not ask a server without clients for the system's leader", async () => {
    await using server = await oddServer();
    const { system, node } = await attachSystem({
      addresses: { db: server.address, web: '127.0.0.1:1' },
      client,
      leader: () => Promise.reject(new Error('a database has no leader')),
      roles: { db: { nodes: ['db'], kind: 'server', clients: false }, web: { nodes: 1 } },
    });
    expect(await system.driver.inspect(node)).toEqual({ id: 'n1', role: 'other', term: 0 });
  });

  it.each([
    ['a database', () => Promise.reject(new Error('unknown command')), 'other'],
    ['a database that returns nothing', () => undefined, 'other'],
    ['a coordinator', () => true, 'leader'],
  ])(
    'find out whether a single backend takes part in the election: %s',
    async (_, leader, role) => {
      await using server = await oddServer();
      const { system, node } = await attachSystem({
        addresses: { backend: server.address, web: '127.0.0.1:1' },
        client,
        leader,
        roles: { backend: { nodes: ['backend'], clients: false }, web: { nodes: 1 } },
      });
      expect(await system.driver.inspect(node)).toMatchObject({ role });
      expect(system.traits.roles?.map(({ kind }) => kind)).toEqual(['server', 'quorum']);
    },
  );

  it.each<[Partial<SystemDefinition<unknown>>, string]>([
    [{ nodes: 4, roles: { a: { nodes: 3 } } }, "cover the system's 4 nodes, got 3"],
    [{ roles: { a: { nodes: 0 } } }, 'a positive integer'],
    [{ roles: { a: { nodes: ['n1'] }, b: { nodes: ['n1'] } } }, 'n1 is listed twice'],
    [{ roles: { a: { nodes: ['db'] } } }, 'db'],
    [{ roles: { a: { nodes: 3, clients: false } } }, 'a role that clients talk to'],
    [{ roles: { a: { nodes: 1, command: 'a' }, b: { nodes: 1 } } }, 'got none for b'],
  ])('%j is rejected', async (definition, message) => {
    await expect(createSystem(definition)).rejects.toThrow(message);
  });
});
