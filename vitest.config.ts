import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { defineConfig } from 'vitest/config';

// What a test file takes, by its ending. All others take a second or so, and nothing but Node.js.
const endings = {
  // Real clusters, browsers, processes by the dozen, hunts for bugs.
  long: '**/*.long.test.ts',
  // A Docker engine.
  docker: '**/*.docker.test.ts',
  // A package registry.
  package: '**/*.package.test.ts',
};
const every = '**/*.test.ts';

// `npm test`, `npm run test:long`, `npm run test:docker`, `npm run test:package`. Several may be named, with
// commas between them.
const suites = {
  plain: { include: [every], exclude: Object.values(endings) },
  long: { include: [endings.long], exclude: [] },
  docker: { include: [endings.docker], exclude: [] },
  package: { include: [endings.package], exclude: [] },
};
const names = (process.env['DTEST_SUITE'] ?? 'plain').split(',') as (keyof typeof suites)[];
const chosen = names.map((name) => suites[name]);
const cores = availableParallelism();

export default defineConfig({
  test: {
    include: chosen.flatMap(({ include }) => include),
    exclude: ['node_modules/**', 'dist/**', ...chosen.flatMap(({ exclude }) => exclude)],
    // Files share a process, because half of the time went into loading the same modules for each.
    isolate: false,
    maxWorkers: cores,
    // As `bin/start.js` has it. Otherwise each node and thread that a test starts would strip its types anew.
    env: { NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/dtest') },
    // Half of the time of the long ones goes into waiting: for faults, elections, containers and timeouts. So some
    // go on at once, but not so many that clusters have no time left to answer.
    maxConcurrency: 3,
    // Only a test that hangs takes so long, on the busiest of machines too.
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 300_000 } },
  },
});
