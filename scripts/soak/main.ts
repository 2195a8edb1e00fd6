import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { exitCodes } from '../../core/verdict/exit-codes.ts';
import { readScriptFlags } from '../perf/script-flags.ts';
import type { SoakRequest } from './harness.ts';
import { runLane } from './lane.ts';

const usage = `Runs raft and paxos under random combinations of all faults, and looks for what is left behind. Linux only.
Prints a line of JSON for each run, and exits with code 1 if one failed or left something.

  node scripts/soak/main.ts [--world local|docker] [--runs 500] [--first-seed 1] [--workers 4] [--kill-every 10]

In every tenth run, or as --kill-every says, dtest gets SIGKILL and a clean follows.
`;
const flags = readScriptFlags(
  usage,
  { world: 'local', runs: 500, 'first-seed': 1, workers: 4, 'kill-every': 10 },
  ['runs', 'workers', 'kill-every'],
);
const { world } = flags;
if (world !== 'local' && world !== 'docker') {
  process.stderr.write(`expected --world local or docker, got ${world}\n\n${usage}`);
  process.exit(exitCodes.badInput);
}

// Node startup dominates a short run.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, '../../node_modules/.cache/dtest');
const store = await mkdtemp(join(tmpdir(), 'dtest-soak-'));
const nameOf = (seed: number): string => `soak-${process.pid}-${seed}-run`;
const orders = Array.from({ length: flags.runs }, (_, at): SoakRequest => {
  const seed = flags['first-seed'] + at;
  return { world, seed, store, name: nameOf(seed), isKilled: seed % flags['kill-every'] === 0 };
}).values();

const counts = new Map<string, number>();
const failed: number[] = [];
await Promise.all(
  Array.from({ length: flags.workers }, async () => {
    for await (const line of runLane(orders)) {
      const { seed, verdict, left } = line;
      process.stdout.write(`${JSON.stringify(line)}\n`);
      counts.set(verdict, (counts.get(verdict) ?? 0) + 1);
      if (left.length > 0 || !['valid', 'vacuous', 'killed'].includes(verdict)) failed.push(seed);
      else await rm(join(store, nameOf(seed)), { recursive: true, force: true });
    }
  }),
);
const verdicts = [...counts].map(([verdict, count]) => `${count} ${verdict}`).join(', ');
if (failed.length === 0) await rm(store, { recursive: true });
const end =
  failed.length === 0
    ? 'nothing was left behind'
    : `seeds ${failed.join(', ')} failed, see ${store}`;
process.stderr.write(`${verdicts}; ${end}\n`);
process.exitCode = failed.length === 0 ? exitCodes.valid : exitCodes.invalid;
