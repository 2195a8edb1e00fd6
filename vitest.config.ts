import { availableParallelism } from 'node:os';
import { join, matchesGlob, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import {
  getGateFilter,
  isGate,
  listGateFiles,
  suites,
  tierTags,
} from './scripts/repository/tiers.ts';

const toGlob = (suite: string): string => `**/*.${suite}.test.ts`;
const every = '**/*.test.ts';

// `npm test` runs the plain suite, and `npm run test:NAME` another. DTEST_SUITE may name several, with
// commas between them.
const names = (process.env.DTEST_SUITE ?? 'plain').split(',');
const chosen = names.map((name) => {
  if (name === 'plain') return { include: [every], exclude: Object.keys(suites).map(toGlob) };
  if (Object.hasOwn(suites, name))
    return { include: isGate ? listGateFiles(name) : [toGlob(name)], exclude: [] };
  throw new Error(
    `expected DTEST_SUITE to be plain, ${Object.keys(suites).join(', ')} or several, got ${name}`,
  );
});
/** These suites test the package as users install it. */
const needsInstallation = names.some((name) =>
  ['databases', 'docker', 'kubernetes', 'package'].includes(name),
);
const cores = availableParallelism();

/**
 * Without timings from an earlier run, Vitest starts the largest files first. These take minutes
 * although many are small, and would leave the other workers idle at the end.
 */
const slowFiles = [
  'cli/journeys.*',
  '**/*.package.test.ts',
  '**/{go,run,ambush,schedules,real-faults,maelstrom,corpus}.long.test.ts',
  '**/{thousand-nodes,mutation,html}.compute.test.ts',
];

class SlowFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => {
      const path = relative(import.meta.dirname, moduleId);
      return [...slowFiles, '**'].findIndex((glob) => matchesGlob(path, glob));
    };
    return (await super.sort(files)).sort((a, b) => rank(a) - rank(b));
  }
}

export default defineConfig({
  test: {
    include: chosen.flatMap(({ include }) => include),
    exclude: ['node_modules/**', 'dist/**', ...chosen.flatMap(({ exclude }) => exclude)],
    tags: tierTags,
    ...(isGate && { tagsFilter: [getGateFilter(!names.includes('plain'))] }),
    // Files share a process, because loading the same modules for each took half of the time.
    isolate: false,
    // Node.js loads the modules, as it does for the program: that is several times faster.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    globalSetup: needsInstallation ? ['cli/testing/install.ts'] : [],
    setupFiles: ['core/testing/set-up.ts'],
    reporters: [
      'default',
      [
        './.ci/skip-reporter.js',
        { otherSuites: names.includes('plain') ? Object.entries(suites) : [] },
      ],
    ],
    maxWorkers: cores,
    sequence: { sequencer: SlowFilesFirst },
    // As in `bin/start.js`. Otherwise each node and thread that a test starts would strip types
    // again.
    env: {
      NODE_COMPILE_CACHE: join(import.meta.dirname, 'node_modules/.cache/dtest'),
      // Each Go program would be built twice. The tests of the race detector set this themselves.
      GOFLAGS: `${process.env.GOFLAGS ?? '-buildvcs=false'} -race=false`,
    },
    // Long tests spend half of their time waiting for faults, elections, containers and timeouts,
    // so several run concurrently, but not so many that clusters starve.
    maxConcurrency: 3,
    // Only a test that hangs takes this long, even on a busy machine.
    testTimeout: 1_200_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 300_000 } },
  },
});
