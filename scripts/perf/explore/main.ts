// Measures what a case of `explore` costs beyond its scenario. Exits with 1 above the limit.
import { writeFile, mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { defineShop, schema } from '../../../commands/explore/testing/shop-system.ts';
import { explore, postgres } from '../../../index.ts';
import { median } from '../statistics.ts';

const maxOverheadMs = 100;

await using store = await mkdtempDisposable(join(tmpdir(), 'dtest-bench-'));
const setup = join(store.path, 'schema.sql');
await writeFile(setup, schema);
const runs: { readonly startMs: number; readonly endMs: number }[] = [];
const { scenarios } = await explore(
  defineShop(postgres({ setup })),
  async ({ web, id }) => {
    const startMs = performance.now();
    await Promise.all([1, 2].map(() => web.request(`POST /orders/${id}`, { retries: 2 })));
    runs.push({ startMs, endMs: performance.now() });
  },
  // The other faults restart a process or wait on purpose.
  { faults: 'reset,close,idle-close,failover,conflict', time: '5m', store: store.path },
);
const scenarioMs = median(runs.map(({ startMs, endMs }) => endMs - startMs));
const overheadMs = median(
  runs.slice(1).map(({ startMs }, at) => startMs - (runs[at]?.endMs ?? NaN)),
);
process.stdout.write(
  `${scenarios[0]?.cases.length ?? 0} cases; median scenario ${scenarioMs.toFixed(1)} ms, ` +
    `median overhead ${overheadMs.toFixed(1)} ms (limit: ${maxOverheadMs} ms)\n`,
);
process.exitCode = overheadMs <= maxOverheadMs ? 0 : 1;
