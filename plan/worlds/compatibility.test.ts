import { afterEach, expect, it, vi } from 'vitest';
import { defineSystem, http } from '../../index.ts';
import { createSystemFromDefinition } from '../../systems/custom/load.ts';
import { whyFaultUnsupported, whyWorldUnsupported } from './compatibility.ts';

afterEach(() => vi.unstubAllEnvs());

const launches = {
  'known ports': { commands: ['a', 'b', 'c'], nodePorts: [18_001, 18_002, 18_003] },
  'no image': { command: 'server', sharesAddresses: true },
  'an image': { command: 'server', image: 'server', sharesAddresses: true },
};
const container = 'run dtest in a Linux container';
const sysctl = 'sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0';

it.for([
  ['macos', 'known ports', container, false],
  ['macos', 'no image', container, false],
  ['macos', 'an image', container, true],
  ['ubuntu', 'known ports', sysctl, false],
  ['ubuntu', 'no image', sysctl, true],
  ['ubuntu', 'an image', sysctl, true],
] as const)(
  'on %s, a refused partition of a system with %s names Docker only if it runs there',
  async ([platform, launch, remedy, runsInDocker], { skip }) => {
    skip(platform === 'ubuntu' && process.platform !== 'linux', 'Ubuntu is emulated on Linux');
    vi.stubEnv('DTEST_PLATFORM', platform);
    const client = http({ read: 'GET /{key}', write: 'PUT /{key} {value}' });
    const system = await createSystemFromDefinition(
      defineSystem({ name: 'store', client, ...launches[launch] }),
    );
    const refusal = whyFaultUnsupported(system, 'partition', 'local');
    expect(refusal).toContain(remedy);
    expect(refusal?.includes('--world docker')).toBe(runsInDocker);
    expect(whyWorldUnsupported(system, 'docker') === null).toBe(runsInDocker);
  },
);
