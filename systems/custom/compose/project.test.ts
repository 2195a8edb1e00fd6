import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { lacksCompose } from '../testing/compose.ts';
import { loadComposeProject } from './project.ts';

let directory = '';
beforeEach(() => {
  directory = mkdtempSync(join(tmpdir(), 'dtest-compose-'));
});
afterEach(() => {
  rmSync(directory, { recursive: true });
});

const file = 'docker-compose.yml';
const write = (text: string): void => writeFileSync(join(directory, file), text);

const whole = `
x-node: &node
  image: "kv:\${TAG:-1.4}"
  build: .
  ports: ['127.0.0.1:9000:8080/tcp']
  command: node "server.js" --fast
  volumes: [./app.yml:/etc/app.yml:ro, data:/data]
services:
  kv1:
    <<: *node
    environment: { NODE_ID: kv1, SIZE: 5 }
    init: true
  kv2:
    <<: *node
    environment: [NODE_ID=kv2, EQUATION=a=b]
  db:
    image: postgres:17
    environment: { PASSWORD: secret }
    healthcheck: { test: pg_isready, interval: 1m2s, retries: 3 }
volumes: { data: }
`;

describe.skipIf(lacksCompose)('a Compose file', () => {
  it('defines the nodes and their companion services', () => {
    write(whole);
    const { port, nodes, companions } = loadComposeProject(
      { file, nodes: ['kv2', 'kv1'] },
      directory,
    );
    expect(port).toBe(8080);
    expect([...nodes].map(([id, { name }]) => [id, name])).toEqual([
      ['n1', 'kv2'],
      ['n2', 'kv1'],
    ]);
    expect(nodes.get('n2')).toMatchObject({
      image: 'kv:1.4',
      hasInit: true,
      command: ['node', 'server.js', '--fast'],
      environment: { NODE_ID: 'kv1', SIZE: '5' },
      mounts: [
        { kind: 'bind', source: `${directory}/app.yml`, target: '/etc/app.yml', readOnly: true },
        { kind: 'volume', name: 'data', target: '/data', readOnly: false },
      ],
    });
    expect(nodes.get('n1')?.environment).toEqual({ NODE_ID: 'kv2', EQUATION: 'a=b' });
    expect(companions).toMatchObject([
      {
        name: 'db',
        hasInit: false,
        healthCheck: { test: ['CMD-SHELL', 'pg_isready'], intervalMs: 62_000 },
      },
    ]);
  });

  it('gives each replica and each tier its own node, image and port', () => {
    write(`
name: shop
services:
  store: { build: ., deploy: { replicas: 2 }, expose: ['53/udp', 7001] }
  gate: { image: gate, ports: ['80:7002'] }
  audit: { image: gate, expose: [9, 7001] }
  spare: { image: gate, scale: 0 }
`);
    const { nodes, companions } = loadComposeProject(
      { file, nodes: ['store', 'gate', 'audit'] },
      directory,
    );
    expect([...nodes.values()]).toMatchObject([
      { name: 'store-1', image: 'shop-store', port: 7001, aliases: ['store', 'shop-store-1'] },
      { name: 'store-2', image: 'shop-store', port: 7001, aliases: ['store', 'shop-store-2'] },
      { name: 'gate', image: 'gate', port: 7002 },
      { name: 'audit', port: 7001 },
    ]);
    expect(companions).toEqual([]);
  });

  it('gives no access to the host, and names every key that is not applied', () => {
    write(`
services:
  a:
    image: a
    privileged: true
    network_mode: host
    pid: host
    devices: [/dev/null:/dev/other]
    cap_add: [IPC_LOCK, SYS_ADMIN]
    restart: always
    deploy: { resources: { limits: { memory: 1g } } }
    volumes: ['/var/run/docker.sock:/engine:ro', '/run:/host-run:ro']
`);
    writeFileSync(join(directory, 'docker-compose.override.yml'), 'services: {}');
    const { nodes, warnings } = loadComposeProject({ file, nodes: ['a'] }, directory);
    expect(nodes.get('n1')).toMatchObject({
      capabilities: ['IPC_LOCK'],
      mounts: [{ source: '/run' }],
    });
    expect(warnings.map((warning) => /key `(.*)` of a /.exec(warning)?.[1] ?? warning)).toEqual([
      expect.stringContaining('docker-compose.override.yml is not applied'),
      ...['cap_add: SYS_ADMIN', 'deploy.resources', 'devices', 'network_mode', 'pid'],
      ...['privileged', 'volumes: the Docker socket'],
      'a mounts /run, through which it can act on the host',
    ]);
  });

  const load = (service: string, rest = '') => {
    write(`services:\n  a: { image: a, ${service} }\n${rest}`);
    const { nodes, warnings } = loadComposeProject({ file, nodes: ['a'] }, directory);
    return { ...nodes.get('n1'), warnings };
  };
  const subnet = 'networks: { inner: { ipam: { config: [{ subnet: 10.77.0.0/16 }] } } }';

  it.each<[string, object]>([
    ['restart: "on-failure:4"', { restart: { policy: 'on-failure', maxRetries: 4 } }],
    ['restart: unless-stopped', { restart: { policy: 'unless-stopped' } }],
    [
      'restart: on-failure, deploy: { restart_policy: { condition: any } }',
      { restart: { policy: 'always' } },
    ],
    [
      'ulimits: { nproc: 900, memlock: { soft: -1, hard: -1 } }',
      { limits: { nproc: { soft: 900, hard: 900 }, memlock: { soft: -1, hard: -1 } } },
    ],
    ['healthcheck: { test: ok, retries: 4 }', { healthCheck: { intervalMs: 0, retries: 4 } }],
    [
      'extra_hosts: { far: 192.0.2.7 }, tmpfs: /t',
      { extraHosts: ['far:192.0.2.7'], tmpfs: ['/t'] },
    ],
  ])('applies `%s`', (service, expected) => {
    expect(load(service)).toMatchObject({ ...expected, warnings: [] });
  });

  it('gives a service its static address, and refuses one that Docker would refuse', () => {
    const at = (address: string) => `networks: { inner: { ipv4_address: ${address} } }`;
    expect(load(at('10.77.3.4'), subnet)).toMatchObject({
      staticAddress: { address: '10.77.3.4', subnet: '10.77.0.0/16' },
      warnings: [],
    });
    expect(() => load(at('10.78.3.4'), subnet)).toThrow('(10.77.0.0/16), got 10.78.3.4');
    expect(() => load(`scale: 2, ${at('10.77.3.4')}`, subnet)).toThrow('expected one replica');
  });

  it('says that the replicas of a service share their named volume', () => {
    expect(load('scale: 2, volumes: ["rows:/rows"]', 'volumes: { rows: }').warnings).toEqual([
      expect.stringContaining('the nodes a-1, a-2 all write to the volume rows'),
    ]);
  });

  const withProfiles = `
services:
  app: { image: app }
  replica: { image: app, profiles: [ha], depends_on: [arbiter] }
  arbiter: { image: arbiter, profiles: [ha], depends_on: [vault] }
  vault: { image: vault, profiles: [ha] }
  chaos: { image: chaos, profiles: [ha] }
  metrics: { image: metrics, profiles: [debug, ops] }
  purge: { build: ., env_file: missing.env, profiles: [manual] }
`;

  it.each([
    ['no profile is active', ['app'], '', []],
    ['COMPOSE_PROFILES names a profile', ['app'], 'other, ops', ['metrics']],
    ['a node has a profile', ['app', 'replica'], '', ['arbiter', 'vault']],
  ])('starts only the enabled services when %s', (_, nodes, profiles, expected) => {
    write(withProfiles);
    writeFileSync(join(directory, '.env'), `COMPOSE_PROFILES=${profiles}`);
    const { companions } = loadComposeProject({ file, nodes }, directory);
    expect(companions.map(({ name }) => name)).toEqual(expected);
  });

  it.each([
    ['/cache', { kind: 'volume', name: null, target: '/cache' }],
    ['logs:/logs:ro', { kind: 'volume', name: 'logs', readOnly: true }],
    [
      '{ type: volume, source: wal, target: /wal/ }',
      { kind: 'volume', name: 'wal', target: '/wal' },
    ],
    ['{ type: bind, source: conf, target: /conf }', { kind: 'bind', containsProject: false }],
    ['".:/app:ro,z"', { kind: 'bind', readOnly: true, options: ['z'], containsProject: true }],
  ])('parses the mount %s', (text, expected) => {
    write(`services: { a: { image: a, volumes: [${text}] } }\nvolumes: { logs: {}, wal: {} }`);
    expect(
      loadComposeProject({ file, nodes: ['a'] }, directory).nodes.get('n1')?.mounts,
    ).toMatchObject([expected]);
  });

  it.each([
    ['names no such service', whole, ['kv3'], '(db, kv1, kv2, or one with a profile), got kv3'],
    ['has no services', 'volumes: {}', ['a'], 'service'],
    ['lacks a variable', 'services:\n  a:\n    image: ${NO_TAG?}', ['a'], 'NO_TAG'],
    ['depends on itself', 'services: { a: { image: a, depends_on: [a] } }', ['a'], 'cycle'],
  ])('is rejected if it %s', (_, text, nodes, words) => {
    write(text);
    expect(() => loadComposeProject({ file, nodes }, directory)).toThrow(words);
  });
});
