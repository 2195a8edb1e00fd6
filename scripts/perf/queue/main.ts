import { randomInt } from 'node:crypto';
import { readFile, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { type CampaignOptions, campaign, merge } from '../../../index.ts';
import { type TestRedis, startTestRedis } from '../../../commands/campaign/queue/testing/redis.ts';
import { print } from '../print.ts';
import { readScriptFlags } from '../script-flags.ts';
import { median } from '../statistics.ts';
import { idleWorker } from './idle-worker.ts';

const usage = `Usage: npm run bench:queue -- [flags]

Measures campaigns by a queue on a temporary Redis: whether results stay those of one machine while workers
are killed, what a second worker gains, how many runs a second one Redis hands out, and what it
takes to merge a million results.
  --seeds N     of the campaign whose workers are killed; default 20000
  --kills N     at random moments of it; default 50
  --rounds N    of one worker against two, in turn; default 3
`;

const { seeds, kills, rounds } = readScriptFlags(usage, { seeds: 20_000, kills: 50, rounds: 3 }, [
  'rounds',
]);
await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-bench-queue-'));
const bin = join(import.meta.dirname, '../../../bin/dtest.js');

/** Runs that take tens of milliseconds each, including faults. */
const short: CampaignOptions = {
  workloads: 'register',
  nodes: 3,
  rate: 50,
  time: '2s',
  nemesis: 'kill',
  nemesisInterval: '1s',
  swarm: 'off',
  reads: 'local',
  save: 0,
};

await compareWorkerCounts();
await mergeInLittleMemory(await measureDispatchRate());
await measureWithKills();

function startWorker({ url }: TestRedis) {
  return execa(process.execPath, [bin, 'worker', '--queue', url, '--workers', '1', '--quiet'], {
    reject: false,
  });
}

async function measureWithKills(): Promise<void> {
  await using redis = await startTestRedis();
  const workers = [startWorker(redis), startWorker(redis)];
  const killPoints = Array.from({ length: kills }, () => randomInt(1, seeds)).sort((a, b) => a - b);
  const shared = await campaign({
    ...short,
    seeds: `1..${seeds}`,
    queue: redis.url,
    store: join(directory.path, 'shared'),
    onProgress(step) {
      while (step.phase === 'simulating' && step.done > (killPoints[0] ?? Infinity)) {
        killPoints.shift();
        const at = randomInt(workers.length);
        workers[at]?.kill('SIGKILL');
        workers[at] = startWorker(redis);
      }
    },
  });
  for (const worker of workers) worker.kill('SIGKILL');
  const alone = await campaign({
    ...short,
    seeds: `1..${seeds}`,
    store: join(directory.path, 'alone'),
  });
  const isSame = (await readResults(shared.path)) === (await readResults(alone.path));
  print(
    `${shared.done} runs, workers killed ${kills} times: ${isSame ? 'the results of one machine, byte for byte' : 'OTHER RESULTS than one machine'}`,
  );
  if (!isSame) process.exitCode = 1;
}

/** Returns the results in seed order, without their durations. */
async function readResults(path: string): Promise<string> {
  const merged = await merge({ folders: [path], store: join(directory.path, 'merged') });
  const text = await readFile(join(merged.path, 'results.jsonl'), 'utf8');
  return text.replaceAll(/"wallMs":\d+/gu, '');
}

async function compareWorkerCounts(): Promise<void> {
  await using one = await startWarmWorkers(1);
  await using two = await startWarmWorkers(2);
  const ratios: number[] = [];
  for (let round = 0; round < rounds; round++) {
    const alone = await one.runsPerSecond();
    const both = await two.runsPerSecond();
    ratios.push(both / alone);
    print(`one worker ${alone.toFixed(1)} runs/s, two ${both.toFixed(1)}`);
  }
  print(`two workers do ${median(ratios).toFixed(2)} times the work of one (median of ${rounds})`);
}

/**
 * Starts workers and warms them up with two campaigns, during which V8 compiles on a second core.
 */
async function startWarmWorkers(count: number) {
  const redis = await startTestRedis();
  const workers = Array.from({ length: count }, () => startWorker(redis));
  const runsPerSecond = async (): Promise<number> => {
    const { done, elapsedMs } = await campaign({
      workloads: 'register',
      time: '10s',
      swarm: 'off',
      save: 0,
      seeds: `1..${150 * count}`,
      queue: redis.url,
      store: join(directory.path, 'crews'),
    });
    return (1000 * done) / elapsedMs;
  };
  await runsPerSecond();
  await runsPerSecond();
  return {
    runsPerSecond,
    async [Symbol.asyncDispose]() {
      for (const worker of workers) worker.kill('SIGKILL');
      await redis[Symbol.asyncDispose]();
    },
  };
}

/**
 * Measures the queue's own overhead with a worker that takes no time. Returns the campaign's
 * directory.
 */
async function measureDispatchRate(): Promise<string> {
  await using redis = await startTestRedis();
  await using _ = await idleWorker(new URL(redis.url));
  const { done, elapsedMs, path } = await campaign({
    ...short,
    seeds: '1..1000000',
    queue: redis.url,
    store: join(directory.path, 'handouts'),
  });
  const perSecond = (1000 * done) / elapsedMs;
  print(`one Redis and one campaign hand out ${Math.round(perSecond)} runs a second`);
  return path;
}

/** Merges with a heap smaller than the results file, and fails if that is not enough. */
async function mergeInLittleMemory(path: string): Promise<void> {
  const heapMb = 96;
  const args = ['merge', path, '--json', '--store', join(directory.path, 'merged')];
  const limit = `--max-old-space-size=${heapMb}`;
  const { stdout, durationMs } = await execa(process.execPath, [limit, bin, ...args]);
  const { done } = JSON.parse(stdout) as { readonly done: number };
  print(`${done} results merge in ${(durationMs / 1000).toFixed(1)} s, in a heap of ${heapMb} MB`);
}
