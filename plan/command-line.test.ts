import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { createSuiteDirectory } from '../core/testing/temporary-directory.ts';
import { bank } from '../workloads/bank.ts';
import { checkerOptions } from '../histories/check/checker-options.ts';
import { toFlagName } from './options/accept.ts';
import { parseArguments } from './options/arguments.ts';
import type { Option } from '../core/options/option.ts';
import { getBundledParts } from './registry/parts.ts';
import { formatRunCommand, listRunArguments } from './command-line.ts';
import { readFaultSchedule } from './fault-schedule.ts';
import { runOptions } from './options.ts';
import { createPlan } from './plan.ts';

const directory = createSuiteDirectory();
const schedule = join(directory, 'faults.json');
writeFileSync(schedule, JSON.stringify([{ at: '1s', for: '2s', fault: 'kill' }]));

/** The options that do not affect the plan. */
const unplanned = ['context', 'helperImage', 'store', 'keep'];

/** A value that is not the option's default, and the arguments that it needs. */
type Sample = readonly [value: string | null, context?: string];

/** The samples that `deriveSample` cannot provide. */
const samples: Record<string, Sample> = {
  system: ['paxos'],
  bug: ['raft-stale-leader-read'],
  world: ['local'],
  rtt: ['100ms', 'register --world local --set electionMs=300'],
  regions: ['world', 'register --world local --swarm on'],
  time: ['1500ms'],
  valueSizes: ['0,300'],
  readRatio: ['90%'],
  timeout: ['750ms'],
  viaBalancer: ['haproxy', 'register --world local'],
  nemesis: ['pause:leader,flaky'],
  nemesisInterval: ['5s', 'register --mode liveness'],
  upgradeTo: ['reads=lease', 'register --world local --nemesis upgrade --upgrade-to maxBatch=4'],
  nemesisFile: [schedule],
  swarm: ['wide'],
  date: ['2031-05-06T14:30Z'],
  forward: ['off'],
  transport: ['grpc', 'register --world local'],
  set: ['maxBatch=8'],
  staleReads: ['allow'],
  settle: ['1500ms', 'register --stale-reads allow'],
  consistency: ['serializable', 'txn-list-append'],
  assume: ['linearizable-keys,sequential-keys', 'txn-rw-register'],
  delivery: ['at-least-once', 'any'],
  negativeBalances: ['allow', 'bank'],
  total: ['-7', 'bank'],
  accounts: ['a,b', 'bank'],
  lease: ['none', 'lock'],
  fencing: ['none', 'lock'],
  reentrant: [null, 'lock'],
  scans: ['atomic', 'any'],
  realTime: ['allow', 'monotonic'],
  growth: ['strict', 'monotonic'],
  reading: ['get', 'monotonic'],
  readings: ['get,list', 'any'],
  order: ['ignored', 'any'],
  failedCas: ['assert'],
  init: ['"it\'s"'],
  fullRun: [null, 'register --world local'],
  threshold: ['p99<50ms'],
  logViolation: ['term \\d{1,3} went back', 'register --world=local'],
  expectedExit: ['--verbose is unknown'],
};

function deriveSample(option: Option): Sample {
  if (option.kind === 'switch') return [null];
  if (option.kind === 'number') return ['7'];
  return [(option.kind === 'text' ? option.values?.at(-1) : undefined) ?? "it's a text"];
}

async function plan([workload = '', ...args]: readonly string[]) {
  const options = parseArguments(runOptions, ['--world', 'sim', '--seed', '1', ...args]);
  const parts = findParts(workload, options.system);
  const { nemesisFile, world } = options;
  const schedule = nemesisFile === undefined ? undefined : await readFaultSchedule(nemesisFile);
  const created = createPlan(parts, world as 'sim', { ...options, schedule });
  return { plan: created, system: parts.system };
}

/** The workload `any` accepts every checker option, since those that Raft supports lack some. */
function findParts(name: string, system: string) {
  if (name !== 'any') return getBundledParts(name, system);
  const extraOptions = Object.values(checkerOptions).map(({ option }) => option);
  const workload = { ...bank, name, checkerSpec: { ...bank.checkerSpec!, extraOptions } };
  return { ...getBundledParts('bank', system), workload };
}

describe('the command that reproduces a run', () => {
  const options = Object.entries<Option>(runOptions).filter(([name]) => !unplanned.includes(name));

  it.each(options)('gives the same plan if %s is set', async (name, option) => {
    const [value, context = 'register'] = samples[name] ?? deriveSample(option);
    const flag = `--${toFlagName(name)}${value === null ? '' : `=${value}`}`;
    const given = await plan([...context.split(' '), flag]);
    expect(given.plan).not.toEqual((await plan(context.split(' '))).plan);
    expect((await plan(listRunArguments(given.plan, given.system))).plan).toEqual(given.plan);
  });

  it('names the system, world, faults and seed, and otherwise only what differs from the defaults', async () => {
    const given = await plan(['register', '--timeout', '2000ms', '--threshold', 'p99<50ms']);
    expect(formatRunCommand(given.plan, given.system)).toBe(
      "dtest run register --system raft --world sim --nemesis partition,kill --threshold 'p99<50ms' --seed 1",
    );
  });
});
