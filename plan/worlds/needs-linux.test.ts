import { afterEach, beforeEach, expect, it, vi } from 'vitest';
import { type SystemDefinition, defineSystem, http, program } from '../../index.ts';
import { createSystemFromDefinition } from '../../systems/custom/load.ts';
import {
  assertWorldSupported,
  whyNotSimulatedByCommand,
  whyWorldUnsupported,
} from './compatibility.ts';
import { NeedsLinux, chooseImage } from './needs-linux.ts';

beforeEach(() => void vi.stubEnv('DTEST_PLATFORM', 'macos'));
afterEach(() => void vi.unstubAllEnvs());

const client = http({ read: 'GET /{key}', write: 'PUT /{key} {value}' });
const load = (fields: Partial<SystemDefinition>) =>
  createSystemFromDefinition(defineSystem({ name: 'store', client, ...fields }));

it.each<[Partial<SystemDefinition>, object]>([
  [{ go: '.', image: 'distroless' }, { kind: 'bundled' }],
  [
    {
      go: '.',
      image: 'ruby',
      client: program(['ruby', 'client.rb']),
    },
    { reference: 'ruby' },
  ],
  [{ command: 'node server.js' }, { kind: 'bundled' }],
  [{ go: '.', image: 'distroless', setup: ['curl localhost/init'] }, { packages: ['curl'] }],
  [
    { command: ({ port }) => ['python3', 'server.py', String(port)] },
    { packages: ['python3', 'python-is-python3'] },
  ],
  [{ command: 'node server.js', image: 'node:26' }, { reference: 'node:26' }],
  [{ command: 'redis-server', packages: ['redis-server'] }, { packages: ['redis-server'] }],
])('on a Mac, a system with %j is simulated in the image %j', async (fields, image) => {
  expect(chooseImage(await load(fields))).toMatchObject(image);
});

it.each(['java', '.venv/bin/python'])('on a Mac, %s needs an image', async (command) => {
  const reason = await whyNotSimulatedByCommand(await load({ command }));
  expect(reason).toContain(`not for ${command}; add an \`image\``);
});

it.each([
  ['unix:///nonexistent/docker.sock', /install and start Docker Desktop.*ENOENT/],
  [
    'tcp://engine.invalid:2375',
    /expected a Docker engine on this machine, got one on engine.invalid/,
  ],
])('on a Mac, the engine at %s is of no use to the simulator', async (host, reason) => {
  vi.stubEnv('DOCKER_HOST', host);
  expect(await whyNotSimulatedByCommand(await load({ command: 'node server.js' }))).toMatch(reason);
});

it.each([
  [{}, /use --world local$/],
  [{ image: 'store' }, /use --world local or docker$/],
])(
  'a refusal on a Mac names only the worlds in which a system with %j runs',
  async (fields, advice) => {
    expect(whyWorldUnsupported(await load({ command: './store', ...fields }), 'sim')).toMatch(
      advice,
    );
  },
);

it('no container is started for a system that Linux could not simulate either', async () => {
  const [possible, impossible] = [
    await load({ command: './store' }),
    await load({ image: 'store' }),
  ];
  expect(() => assertWorldSupported(possible, 'sim')).toThrow(NeedsLinux);
  expect(() => assertWorldSupported(impossible, 'sim')).toThrow('has no `command`');
  expect(() => assertWorldSupported(impossible, 'sim')).not.toThrow(NeedsLinux);
});
