import { Readable } from 'node:stream';
import { execa } from 'execa';
import type { Address } from '../../../core/cluster/cluster.ts';
import { postgres, redis } from '../../../systems/databases/roles.ts';
import { startProxiedCluster } from '../../../worlds/statements/testing/cluster.ts';
import { describeMachine } from '../machine.ts';
import { print } from '../print.ts';
import { readScriptFlags } from '../script-flags.ts';
import { median } from '../statistics.ts';

const usage = `Usage: npm run bench:statements -- [flags]

Measures the statement proxy on temporary servers: the throughput that pgbench and redis-benchmark
keep with one client, and the memory of the proxy's process while COPY streams through it.
Exits with 1 if a ratio is below 0.5, or the memory exceeds 200 MB.
  --rounds N      of a direct and a proxied measurement, in turn; default 5
  --seconds N     of each pgbench measurement; default 2
  --requests N    of each redis-benchmark measurement; default 30000
  --megabytes N   of each COPY; default 1000
`;

const defaults = { rounds: 5, seconds: 2, requests: 30_000, megabytes: 1000 };
const flags = readScriptFlags(usage, defaults, ['rounds', 'seconds', 'requests', 'megabytes']);
const minRatio = 0.5;
const maxMemoryMb = 200;

print(describeMachine());
await using cluster = await startProxiedCluster({ sql: postgres(), cache: redis() });
const [sql, cache] = cluster.nodes.map(({ id, addresses: { port: direct } }) => {
  const proxied = cluster.statements.getClientAddress(id);
  return direct && proxied && { direct, proxied };
});
if (sql === undefined || cache === undefined) throw new Error('expected two proxied databases');

// Waiting for the disk would hide the cost of the proxy.
await execa('redis-cli', [...toFlags(cache.direct), 'CONFIG', 'SET', 'appendonly', 'no']);
await execa('pgbench', [...toFlags(sql.direct), '-U', 'postgres', '--initialize', 'postgres']);
await compare('pgbench, select-only', sql, (at) => runPgbench(at, 'select-only'));
await compare('pgbench, tpcb-like', sql, (at) => runPgbench(at, 'tpcb-like'));
await compare('redis-benchmark, GET', cache, (at) => runRedisBenchmark(at, 'get'));
await compare('redis-benchmark, SET', cache, (at) => runRedisBenchmark(at, 'set'));
await measureCopies(sql.proxied);

function report(isMet: boolean, line: string): void {
  if (!isMet) process.exitCode = 1;
  print(`${isMet ? '✓' : '✗'} ${line}`);
}

function toFlags({ host, port }: Address): string[] {
  return ['-h', host, '-p', String(port)];
}

async function runPgbench(at: Address, script: string): Promise<number> {
  const options = ['-U', 'postgres', '-n', '-c', '1', '-b', script, '-T', String(flags.seconds)];
  const env = { PGDATABASE: 'postgres', PGOPTIONS: '-c synchronous_commit=off' };
  const { stdout } = await execa('pgbench', [...toFlags(at), ...options], { env });
  return Number(/^tps = ([\d.]+)/m.exec(stdout)?.[1]);
}

async function runRedisBenchmark(at: Address, command: string): Promise<number> {
  const options = ['-c', '1', '-t', command, '-n', String(flags.requests), '--csv'];
  const { stdout } = await execa('redis-benchmark', [...toFlags(at), ...options]);
  return Number(/^"\w+","([\d.]+)"/m.exec(stdout)?.[1]);
}

async function compare(
  name: string,
  { direct, proxied }: Readonly<Record<'direct' | 'proxied', Address>>,
  measure: (at: Address) => Promise<number>,
): Promise<void> {
  const rounds: (readonly [number, number])[] = [];
  for (let round = 0; round < flags.rounds; round++) {
    rounds.push([await measure(direct), await measure(proxied)]);
  }
  const ratios = rounds.map(([without, through]) => through / without);
  const [without, through] = [0, 1].map((side) => median(rounds.map((each) => each[side] ?? NaN)));
  const range = `${Math.min(...ratios).toFixed(2)} to ${Math.max(...ratios).toFixed(2)}`;
  report(
    median(ratios) >= minRatio,
    `${name}: ratio ${median(ratios).toFixed(2)} (${range}); ${without?.toFixed()}/s direct, ${through?.toFixed()}/s proxied`,
  );
}

/** The figure is the peak of the whole process, which includes Node.js and dtest's modules. */
async function measureCopies(at: Address): Promise<void> {
  const psql = [...toFlags(at), '-U', 'postgres', '-X', '-v', 'ON_ERROR_STOP=1', '-c'];
  const megabyte = Buffer.from(`${'x'.repeat(999)}\n`.repeat(1000));
  const rows = `SELECT repeat('x', 999) FROM generate_series(1, ${flags.megabytes * 1000})`;
  await execa('psql', [...psql, 'CREATE TABLE lines (line text)']);
  const beforeMb = process.memoryUsage.rss() / 1e6;
  for (const interceptor of [null, {}]) {
    cluster.statements.intercept(interceptor);
    await execa('psql', [...psql, `COPY (${rows}) TO STDOUT`], { stdout: 'ignore' });
    const input = Readable.from(Array.from({ length: flags.megabytes }, () => megabyte));
    await execa('psql', [...psql, 'COPY lines FROM STDIN WHERE false'], { input });
    const peakMb = (process.resourceUsage().maxRSS * 1024) / 1e6;
    report(
      peakMb < maxMemoryMb,
      `COPY of ${flags.megabytes} MB in each direction, ${interceptor === null ? 'without' : 'with'} an interceptor: peak ${peakMb.toFixed()} MB, from ${beforeMb.toFixed()} MB`,
    );
  }
}
