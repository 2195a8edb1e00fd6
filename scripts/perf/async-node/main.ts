// Measures how many seeds of an async node a whole `dtest campaign` runs per CPU minute. Exits with 1 below the target.
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join, resolve } from 'node:path';
import { packageRoot } from '../../../core/host/package-root.ts';
import { measure } from '../command/measure.ts';
import { describeMachine } from '../machine.ts';
import { readScriptFlags } from '../script-flags.ts';

const usage = `Usage: npm run bench:node -- [flags]

Runs a campaign of three simulated seconds per seed on examples/async-node/yjs.node.ts, with all faults.
  --dtest FILE   the bin/dtest.js of an installed package; default this checkout's, which starts more slowly
  --seeds N      default 500
  --workers N    default that of a campaign

Needs GNU time.
`;
const minSeedsPerMinute = 500;
const load = '--workloads set --stale-reads allow --time 3s --rate 30 --nemesis-interval 500ms';

const { dtest, seeds, workers } = readScriptFlags(
  usage,
  { dtest: join(packageRoot, 'bin/dtest.js'), seeds: 500, workers: '' },
  ['seeds'],
);
process.stdout.write(`${describeMachine()}\n`);
await using store = await mkdtempDisposable(join(tmpdir(), 'dtest-bench-'));
const campaign = [
  'campaign',
  '--systems',
  'yjs.node.ts',
  '--seeds',
  `1..${seeds}`,
  ...load.split(' '),
  ...(workers === '' ? [] : ['--workers', workers]),
];
const { cpuSeconds } = await measure({
  argv: [process.execPath, resolve(dtest), ...campaign, '--store', store.path, '--json'],
  cwd: join(packageRoot, 'examples/async-node'),
  expected: { test: (json) => (JSON.parse(json) as { valid: string }).valid === 'valid' },
});
const seedsPerMinute = Math.round((60 * seeds) / cpuSeconds);
process.stdout.write(`${seedsPerMinute} seeds per CPU minute (target: ${minSeedsPerMinute})\n`);
process.exitCode = seedsPerMinute >= minSeedsPerMinute ? 0 : 1;
