import Docker from 'dockerode';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { beforeAll, expect, it } from 'vitest';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';
import { ensureImages } from '../../docker/images/index.ts';
import { everyAction } from '../../systems/custom/testing/every-action.ts';
import smallKv from '../../systems/custom/testing/kv.system.ts';
import { importInstalled } from '../../cli/testing/installation.ts';

const { run } = await importInstalled();

const program = resolve(import.meta.dirname, '../../systems/custom/testing/kv-service.ts');

const directory = createSuiteDirectory();
beforeAll(async () => {
  // Any image with Node.js will do.
  const images = await ensureImages(new Docker(), { kind: 'bundled' }, () => undefined);
  const common = [
    `image: ${images.system.reference}`,
    'entrypoint: [node, /kv-service.ts]',
    `volumes: ['${program}:/kv-service.ts:ro']`,
  ];
  const service = (name: string, ...lines: readonly string[]): string =>
    [`  ${name}:`, ...[...common, ...lines].map((line) => `    ${line}`)].join('\n');
  const check = `fetch('http://beside:8080/status').then(() => process.exit(0), () => process.exit(1))`;
  const services = [
    service('a', 'environment: { ID: a, PEERS: "b=http://b:8080,c=http://c:8080" }'),
    service('b', 'environment: { ID: b, PEERS: "a=http://a:8080,c=http://c:8080" }'),
    service('c', 'environment: { ID: c, PEERS: "a=http://a:8080,b=http://b:8080" }'),
    service('beside', `healthcheck: { test: [CMD, node, -e, "${check}"], interval: 1s }`),
  ];
  writeFileSync(join(directory, 'compose.yml'), `services:\n${services.join('\n')}\n`);
});

function defineComposed() {
  const { command: _, image: __, env: ___, ...rest } = smallKv;
  const compose = { file: join(directory, 'compose.yml'), nodes: ['a', 'b', 'c'] };
  return { ...rest, compose, env: { DATA_DIR: '/var/lib/dtest' } };
}

it('a Compose project is tested under faults', async () => {
  const system = { ...defineComposed(), logs: ['*.jsonl'] };
  const { valid, reason, faults, path } = await run({
    system,
    store: directory,
    world: 'docker',
    nemesis: 'partition',
    nemesisInterval: '2s',
    time: '6s',
    concurrency: 3,
  });
  expect(valid, reason).toBe('valid');
  expect(faults[0]?.effective).toBeGreaterThan(0);
  const log = readFileSync(join(path, 'nodes/n1/node.log'), 'utf8');
  expect(log).toMatch(/a listens on 8080[^]*==> log\.jsonl <==/);
});

it('the default faults restart containers that wrote to their volumes', async () => {
  const options = { store: directory, world: 'docker', time: '3s', concurrency: 3 } as const;
  const { valid, reason, verdict } = await run({ ...options, system: defineComposed() });
  expect(valid, reason).toBe('valid');
  const recovery = verdict.parts?.find(({ checker }) => checker === 'recovery');
  expect(recovery?.details).toMatchObject({ restarted: true, readOn: ['n1', 'n2', 'n3'] });
});

it('a custom fault can use every action in containers', async () => {
  const { valid, reason } = await run({
    system: { ...defineComposed(), nemeses: [everyAction] },
    workload: 'rw',
    store: directory,
    world: 'docker',
    nemesis: [{ fault: 'every-action', nodes: ['n2'], for: '200ms' }],
    time: '1s',
    rate: 30,
  });
  expect(valid, reason).toBe('valid');
});
