import { afterEach, expect, it, vi } from 'vitest';
import { type SystemDefinition, defineSystem, http, run } from '../../index.ts';
import { whyNotSimulated } from '../../systems/custom/simulated/support.ts';
import { whyToolchainUnsupported } from '../../worlds/simulator/go/support.ts';

const kv = {
  name: 'kv',
  go: '.',
  client: http({ read: 'GET /{key}', write: 'PUT /{key} {value}' }),
};

afterEach(() => void vi.unstubAllEnvs());

it.each<[string, Partial<SystemDefinition>]>([
  ['it was passed as a value', { client: { read: () => null } }],
  ['its `commands` need a shell', { commands: ['{program} > log'], nodePorts: [7001] }],
])('a Go system is not simulated because of this: %s', (reason, fields) => {
  expect(whyNotSimulated(defineSystem({ ...kv, ...fields }), false)).toMatch(
    new RegExp(`${reason}.*--world local`),
  );
});

it('another operating system is refused before anything is built', async () => {
  vi.stubEnv('DTEST_PLATFORM', 'macos');
  await expect(run({ system: defineSystem(kv), world: 'sim' })).rejects.toThrow(
    /only on Linux.*container.*--world local/,
  );
});

it('a missing go is named', async () => {
  vi.stubEnv('PATH', '/nonexistent');
  await expect(run({ system: defineSystem(kv), world: 'local', nemesis: 'none' })).rejects.toThrow(
    'expected `go` on the PATH',
  );
});

it('Go 1.24 and every later release are tried', () => {
  const isSupported = (minor: number): boolean =>
    whyToolchainUnsupported({
      version: `go1.${minor}`,
      minor,
      arch: 'amd64',
      root: '',
      moduleCache: '',
    }) === null;
  expect([23, 24, 25, 26, 27, NaN].filter(isSupported)).toEqual([24, 25, 26, 27]);
});
