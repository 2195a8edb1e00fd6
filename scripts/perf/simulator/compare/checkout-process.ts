import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { simulate as Simulate } from '../../../../api/run/simulate.ts';
import type { createSearchPlanner } from '../../../bugs/search.ts';
import type { RunMeasurement, RunRequest } from './checkout.ts';

const [directory = '.'] = process.argv.slice(2);

/** Imports the first of these exports that the checkout has. Later ones are former locations. */
async function importFirst<Export>(
  ...candidates: readonly (readonly [path: string, name: string])[]
): Promise<Export> {
  for (const [path, name] of candidates) {
    const file = join(directory, path);
    if (!existsSync(file)) continue;
    const found = ((await import(pathToFileURL(file).href)) as Record<string, Export>)[name];
    if (found !== undefined) return found;
  }
  throw new Error(`expected a checkout of dtest in ${directory}, got no ${candidates[0]?.[0]}`);
}

const simulate = await importFirst<typeof Simulate>(['api/run/simulate.ts', 'simulate']);
const createPlanner = await importFirst<typeof createSearchPlanner>(
  ['scripts/bugs/search.ts', 'createSearchPlanner'],
  ['scripts/bugs/hunt.ts', 'createSearchPlanner'],
  ['api/bugs/hunt.ts', 'plannerFor'],
);
const configureEngine = await importFirst<() => void>(
  ['api/compile-late.ts', 'delayJitOptimization'],
  ['api/compile-late.ts', 'compileLate'],
);
// Use the same V8 settings as the checkout's campaigns.
configureEngine();

/** Measuring from the end of the previous run includes the background work that it left. */
let usedMs = readCpuMs();

process.on('message', (request: RunRequest) => {
  void measure(request).then((measurement) => process.send?.(measurement));
});

async function measure({ search, seed }: RunRequest): Promise<RunMeasurement> {
  const run = await simulate(createPlanner(search)(seed)).catch(() => null);
  const beforeMs = usedMs;
  usedMs = readCpuMs();
  const outcome = run?.results.valid ?? 'broken';
  return { cpuMs: usedMs - beforeMs, events: run?.events ?? 0, outcome };
}

function readCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
