import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { digits } from '../../../reports/format.ts';
import { readScriptFlags } from '../script-flags.ts';
import { textTable } from '../../../reports/text-table.ts';
import { median } from '../statistics.ts';
import { type Pair, startPair } from './pair.ts';

const usage = `Usage: npm run bench:load -- [flags]

dtest's load generator beside redis-benchmark, on one Redis server, in turn: operations a second with as
many clients, each with one operation at a time. dtest's journal is on. Exits with code 1 where it does less
than 0.7 of what redis-benchmark does.
  --rounds N      for each number of clients; default 5
  --seconds N     that each of the two has in a round; default 3
`;

const clientCounts = [1, 16, 50, 64, 256];
const goal = 0.7;

const { rounds, seconds } = readScriptFlags(usage, { rounds: 5, seconds: 3 }, [
  'rounds',
  'seconds',
]);

interface Row {
  readonly clients: number;
  readonly dtest: readonly number[];
  readonly redis: readonly number[];
  readonly cpuUs: readonly number[];
}

await using directory = await mkdtempDisposable(join(tmpdir(), 'dtest-bench-load-'));
const rows: Row[] = [];
await using pair = await startPair(directory.path);
for (const clients of clientCounts) rows.push(await measureRow(pair, clients));
process.stdout.write(`${formatTable(rows)}\n`);
const missed = rows.filter((row) => medianRatio(row) < goal);
process.stdout.write(
  missed.length === 0
    ? `the goal of ${goal} is met everywhere\n`
    : `the goal of ${goal} is missed with ${missed.map(({ clients }) => clients).join(', ')} clients\n`,
);
process.exitCode = missed.length === 0 ? 0 : 1;

/** Interleaves the two tools, so that background load affects both. */
async function measureRow(pair: Pair, clients: number): Promise<Row> {
  const row = { clients, dtest: [] as number[], redis: [] as number[], cpuUs: [] as number[] };
  for (let round = 0; round < rounds; round++) {
    row.redis.push(await pair.redisBenchmark(clients, seconds));
    const { throughput, cpuUs } = await pair.dtest(clients, seconds);
    row.dtest.push(throughput);
    row.cpuUs.push(cpuUs);
    process.stderr.write(`${clients} clients, round ${round + 1}/${rounds}\n`);
  }
  return row;
}

/**
 * Returns the median of the per-round ratios, because rounds vary more than the two tools within a
 * round.
 */
function medianRatio({ dtest, redis }: Row): number {
  return median(dtest.map((each, round) => each / (redis[round] ?? NaN)));
}

function formatTable(all: readonly Row[]): string {
  const columns = ['clients', 'dtest ops/s', 'redis-benchmark ops/s', 'ratio', 'CPU µs/op'];
  return textTable(
    columns.map((title) => ({ title, right: true })),
    all.map((row) => [
      String(row.clients),
      digits(median(row.dtest)),
      digits(median(row.redis)),
      medianRatio(row).toFixed(2),
      median(row.cpuUs).toFixed(1),
    ]),
  );
}
