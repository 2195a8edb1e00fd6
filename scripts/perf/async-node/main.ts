// Measures how many seeds of an async node a whole `dtest campaign` runs per CPU minute. Exits with 1 below the target.
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { delayJitOptimization } from '../../../api/compile-late.ts';
import { campaign } from '../../../index.ts';
import { readScriptFlags } from '../script-flags.ts';

const usage = `Usage: npm run bench:node -- [flags]

Runs a campaign of three simulated seconds per seed on examples/async-node/yjs.node.ts, with all faults.
  --seeds N   default 500
`;
const minSeedsPerMinute = 500;

const { seeds } = readScriptFlags(usage, { seeds: 500 }, ['seeds']);
delayJitOptimization();
const store = await mkdtemp(join(tmpdir(), 'dtest-bench-'));
try {
  const { valid, reason } = await campaign({
    systems: [join(import.meta.dirname, '../../../examples/async-node/yjs.node.ts')],
    workloads: ['set'],
    staleReads: 'allow',
    time: '3s',
    rate: 30,
    nemesisInterval: '500ms',
    seeds: `1..${seeds}`,
    workers: 1,
    store,
  });
  // It includes the start of this process, the worker thread, the compiler and the garbage collector.
  const { user, system } = process.cpuUsage();
  const seedsPerMinute = Math.round((60e6 * seeds) / (user + system));
  process.stdout.write(
    `${reason}; ${seedsPerMinute} seeds per CPU minute (target: ${minSeedsPerMinute})\n`,
  );
  process.exitCode = valid === 'valid' && seedsPerMinute >= minSeedsPerMinute ? 0 : 1;
} finally {
  await rm(store, { recursive: true });
}
