import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { measurePeriod } from '../../../commands/bench/load/metrics/measurement.ts';
import { type LoadGenerator, createLoadGenerator } from '../../../commands/bench/load/generator.ts';
import type { LoadJob } from '../../../commands/bench/load/job.ts';
import { allocateAddresses } from '../../../bundled/server/testing/ports.ts';
import type { Address } from '../../../core/cluster/cluster.ts';

const keys = 1000;
const valueBytes = 16;
const settleMs = 200;

/** An in-memory Redis server with two load generators to compare. */
export interface Pair extends AsyncDisposable {
  /** Returns operations per second, half SET and half GET. */
  redisBenchmark(clients: number, seconds: number): Promise<number>;
  /**
   * Returns operations per second, half writes and half reads, and the CPU microseconds per
   * operation.
   */
  dtest(clients: number, seconds: number): Promise<{ throughput: number; cpuUs: number }>;
}

/**
 * Starts a local redis-server and dtest's load generator, so that the generator can be compared
 * with redis-benchmark. Requires redis-server and redis-benchmark on the PATH.
 */
export async function startPair(directory: string): Promise<Pair> {
  const [{ port }] = (await allocateAddresses(1)) as [Address];
  const args = ['--port', `${port}`, '--bind', '127.0.0.1', '--save', '', '--appendonly', 'no'];
  const server = execa('redis-server', args, { stdout: 'ignore' });
  server.catch(() => undefined);
  const generator = createLoadGenerator(1);
  let rounds = 0;
  // The throughput of the last round, used to size the next one.
  let perSecond = 20_000;
  await new Promise((resolve) => setTimeout(resolve, settleMs));

  return {
    async redisBenchmark(clients, seconds) {
      const requests = Math.max(1000, Math.round((perSecond * seconds) / 2));
      const load = `-p ${port} -c ${clients} -n ${requests} -t set,get -d ${valueBytes} -r ${keys}`;
      const { stdout } = await execa('redis-benchmark', [...load.split(' '), '--csv'], {
        timeout: 120_000,
      });
      const rates = [...stdout.matchAll(/^"(?:SET|GET)","([\d.]+)"/gm)].map(([, rate]) =>
        Number(rate),
      );
      if (rates.length !== 2) throw new Error(`expected rates of SET and GET, got:\n${stdout}`);
      // Both commands run equally often, so the overall rate is the harmonic mean.
      perSecond = 2 / rates.reduce((sum, rate) => sum + 1 / rate, 0);
      return perSecond;
    },
    async dtest(clients, seconds) {
      const journalDir = join(directory, `round-${rounds++}`);
      await mkdir(journalDir);
      const load = { kind: 'closed', clients } as const;
      return measure(generator, { ...jobFor(port), load, seed: rounds, journalDir }, seconds);
    },
    async [Symbol.asyncDispose]() {
      await generator[Symbol.asyncDispose]();
      server.kill('SIGKILL');
      await server.catch(() => undefined);
    },
  };
}

function jobFor(port: number): Omit<LoadJob, 'load' | 'seed' | 'journalDir'> {
  return {
    system: 'redis',
    settings: {},
    timeoutMs: 5000,
    valueBytes,
    nodes: [{ id: 'n1', addresses: { client: { host: '127.0.0.1', port } } }],
    mix: { name: 'r0.5', shares: { read: 0.5, write: 0.5 } },
    keys: { distribution: 'uniform', count: keys },
  };
}

async function measure(
  generator: LoadGenerator,
  job: LoadJob,
  seconds: number,
): Promise<{ readonly throughput: number; readonly cpuUs: number }> {
  const epochNs = process.hrtime.bigint();
  await generator.prepare(job, epochNs);
  const fromNs = Number(process.hrtime.bigint() - epochNs) + 2e7;
  const untilNs = fromNs + seconds * 1e9;
  const { columns, threads } = await generator.go(fromNs, untilNs);
  const { counts } = measurePeriod(columns, fromNs, untilNs);
  const cpuMs = threads.reduce((sum, { health }) => sum + health.cpuMs, 0);
  return { throughput: counts.ok / seconds, cpuUs: (cpuMs * 1000) / counts.ok };
}
