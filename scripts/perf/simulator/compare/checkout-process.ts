import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type * as CompileLate from '../../../../api/compile-late.ts';
import type * as Simulate from '../../../../api/plan/simulate.ts';
import type * as Search from '../../../bugs/search.ts';
import type { RunMeasurement, RunRequest } from './checkout.ts';

const [directory = '.'] = process.argv.slice(2);

/** Imports the first of these files that the checkout has. */
async function importFirst<Module>(...paths: readonly string[]): Promise<Module> {
  const file = paths.map((path) => join(directory, path)).find(existsSync);
  if (file !== undefined) return (await import(pathToFileURL(file).href)) as Module;
  throw new Error(`expected a checkout of dtest in ${directory}, got no ${paths[0]}`);
}

const { simulate } = await importFirst<typeof Simulate>(
  'api/plan/simulate.ts',
  // Its path in the last release.
  'api/run/simulate.ts',
);
const { createSearchPlanner } = await importFirst<typeof Search>('scripts/bugs/search.ts');
const { delayJitOptimization } = await importFirst<typeof CompileLate>('api/compile-late.ts');
// Use the same V8 settings as the checkout's campaigns.
delayJitOptimization();

/** Measuring from the end of the previous run includes the background work that it left. */
let usedMs = readCpuMs();

process.on('message', (request: RunRequest) => {
  void measure(request).then((measurement) => process.send?.(measurement));
});

async function measure({ search, seed }: RunRequest): Promise<RunMeasurement> {
  const run = await simulate(createSearchPlanner(search)(seed)).catch(() => null);
  const beforeMs = usedMs;
  usedMs = readCpuMs();
  const outcome = run?.results.valid ?? 'broken';
  return { cpuMs: usedMs - beforeMs, events: run?.events ?? 0, outcome };
}

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
