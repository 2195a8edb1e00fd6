import { afterEach, describe, expect, it, vi } from 'vitest';
import type { Launch } from '../../core/system/system.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';
import { detectNamespaces } from './namespaces/support.ts';
import { chooseNetworkMode } from './network-mode.ts';
import { assignPorts } from './node-config.ts';
import { heartbeats } from './testing/heartbeats.ts';

function choose(launch: Partial<Launch>, options: Partial<WorldOptions> = {}) {
  const system = { ...heartbeats, launch: { ...heartbeats.launch, ...launch } };
  const run = { runId: 'run', owner: 'test', keep: false, workDir: '/work', settings: {} };
  return chooseNetworkMode(
    { ...run, nodes: ['n1'], system, linkFaults: true, ...options },
    assignPorts(['n1'], system.launch.ports, [23_456, 23_457]),
  );
}

const custom = { mayBypassProxies: true, fixedPorts: 'auto' } as const;
const withoutPort = { ...custom, command: () => ['server'] };

afterEach(() => vi.unstubAllEnvs());

describe.skipIf(detectNamespaces().tools === undefined)('with network namespaces', () => {
  it.each<[string, Partial<Launch>, Partial<WorldOptions>, object]>([
    ['a bundled system keeps its proxies', {}, {}, { kind: 'proxies' }],
    ['a run without link faults is direct', custom, { linkFaults: false }, { kind: 'direct' }],
    ['a custom system stays on 127.0.0.1', custom, {}, { addressing: 'loopback' }],
    ['advertised addresses can be cut', { sharesAddresses: true }, {}, { kind: 'namespaces' }],
    ['fixed ports get addresses', withoutPort, { linkFaults: false }, { addressing: 'per-node' }],
    ['a stream fault gets proxies', custom, { needsStreams: true }, { kind: 'proxies' }],
    [
      'a node in a container of its own gets proxies',
      { ...custom, command: () => ['sh', '-c', 'exec docker run -p 23456:80 app'] },
      {},
      { kind: 'proxies', fallback: { reason: expect.stringContaining('docker') as string } },
    ],
  ])('%s', (_claim, launch, options, expected) => {
    expect(choose(launch, options)).toMatchObject(expected);
  });
});

describe('without network namespaces', () => {
  it('a custom system falls back to proxies, with the reason', () => {
    vi.stubEnv('DTEST_LOCAL_NETWORK', 'proxies');
    const fallback = {
      reason: 'DTEST_LOCAL_NETWORK is "proxies"',
      remedy: 'unset DTEST_LOCAL_NETWORK',
    };
    expect(choose(custom)).toEqual({ kind: 'proxies', fallback });
  });

  it.each([{ sharesAddresses: true }, { ...custom, fixedPorts: true }])(
    'a system that proxies cannot serve is refused: %o',
    (launch) => {
      vi.stubEnv('DTEST_LOCAL_NETWORK', 'proxies');
      expect(() => choose(launch)).toThrow('use --world docker');
    },
  );

  it.each([true, false])('inferred fixed ports get a warning (link faults: %s)', (linkFaults) => {
    vi.stubEnv('DTEST_PLATFORM', 'macos');
    const warning = expect.stringMatching(
      /fixed one, but .* need Linux; .*pass each node its/,
    ) as string;
    expect(choose(withoutPort, { linkFaults })).toMatchObject({ warning });
  });
});

it('an unknown value of DTEST_LOCAL_NETWORK is rejected', () => {
  vi.stubEnv('DTEST_LOCAL_NETWORK', 'bridge');
  expect(() => choose(custom)).toThrow('to be auto, namespaces or proxies, got "bridge"');
});
