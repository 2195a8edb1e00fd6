import { expect, it, onTestFinished, vi } from 'vitest';
import { createSystemFromDefinition } from '../custom/load.ts';
import { defineSystem } from '../custom/definition.ts';
import { postgres, redis } from './roles.ts';

it('a server that the user started is no node, and the other roles get its URL', async () => {
  const url = 'postgres://app@db.test:6432/shop?application_name=web';
  const { traits, launch } = await createSystemFromDefinition(
    defineSystem({
      name: 'shop',
      roles: {
        db: postgres({ url }),
        cache: redis(),
        web: {
          nodes: 1,
          command: 'web',
          env: ({ roles }) => ({ DB: roles.db?.url, CACHE: roles.cache?.url }),
        },
      },
    }),
  );
  expect(traits.roles).toMatchObject([
    { name: 'cache', kind: 'server', nodes: ['n1'], hasClients: false },
    { name: 'web', kind: 'replicas', nodes: ['n2'], dependsOn: ['cache'] },
  ]);
  const config = {
    cluster: 'shop',
    id: 'n2',
    nodes: ['n1', 'n2'],
    host: '127.0.0.1',
    listen: { port: { host: '127.0.0.1', port: 7002 } },
    peers: { n1: { port: { host: '127.0.0.1', port: 7001 } } },
    dataDir: '/data',
    packageRoot: '/dtest',
    nodeBinary: 'node',
  };
  expect(launch.environment?.(config, {})).toEqual({ DB: url, CACHE: 'redis://127.0.0.1:7001' });
});

it('workers depend on a database that clients use too, and not the reverse', async () => {
  const workers = { nodes: 2, clients: false, command: 'worker' };
  const roles = { store: { ...redis(), clients: true }, workers };
  const { traits } = await createSystemFromDefinition(defineSystem({ name: 'jobs', roles }));
  expect(traits.roles).toMatchObject([
    { name: 'store', kind: 'server', dependsOn: [] },
    { name: 'workers', kind: 'replicas', dependsOn: ['store'] },
  ]);
});

it('a missing program has a message that says how to install it', () => {
  vi.stubEnv('PATH', '/nonexistent');
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(redis().database?.checkInstalled()).toContain('apt-get install redis-server');
  expect(redis({ url: 'redis://localhost' }).database?.checkInstalled()).toBeNull();
});

it('a URL of another kind is refused without its password', () => {
  expect(() => postgres({ url: 'mysql://root:hunter2@localhost/shop' })).toThrow(
    /got mysql:\/\/localhost$/,
  );
});
