// Whole runs against the servers on PATH. CI runs this file with Debian's servers, and with the newest.
import { expect, it } from 'vitest';
import { importInstalled } from '../../cli/testing/installation.ts';
import { isInstalled } from '../../core/testing/programs.ts';
import { createSuiteDirectory } from '../../core/testing/temporary-directory.ts';

const { run } = await importInstalled();
const common = { world: 'local', rate: 50, seed: 1, store: createSuiteDirectory() } as const;

/** Together, the workloads of an adapter use each of its kinds of request. */
const adapters = [
  { system: 'etcd', program: 'etcd', workloads: ['kv-cas', 'kv-txn'] },
  { system: 'postgresql', program: 'psql', workloads: ['kv-cas', 'txn-list-append', 'counter'] },
  { system: 'patroni', program: 'patroni', workloads: ['kv-cas'] },
  { system: 'redis', program: 'redis-server', workloads: ['kv-cas', 'txn-list-append', 'counter'] },
  { system: 'redis-sentinel', program: 'redis-server', workloads: ['kv-cas', 'queue'] },
  { system: 'nats', program: 'nats-server', workloads: ['rw', 'queue'] },
  { system: 'rabbitmq', program: 'epmd', workloads: ['queue'] },
];

it.for(
  adapters.flatMap(({ workloads, ...each }) =>
    workloads.map((workload) => ({ ...each, workload })),
  ),
)('$system passes $workload', async ({ system, program, workload }, { skip }) => {
  skip(!isInstalled(program));
  const { valid, reason } = await run({ ...common, system, workload, nemesis: 'none', time: '3s' });
  expect(valid, reason).toBe('valid');
});

// Only faults make a server send its errors, whose form differs between releases.
it.skipIf(!isInstalled('etcd')).each(['kv-scan', 'txn-list-append', 'watch'])(
  'etcd passes %s under the default faults',
  async (workload) => {
    const { valid, reason } = await run({
      ...common,
      system: 'etcd',
      workload,
      nodes: 3,
      time: '20s',
    });
    expect(valid, reason).toBe('valid');
  },
);
