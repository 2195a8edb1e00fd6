import { findEntryPoints } from './scripts/build/entry-points.js';

export default {
  entry: [
    ...findEntryPoints(import.meta.dirname),
    'scripts/**/{main,thread}.ts',
    'scripts/mutants/judges/watch-tests.ts',
    'scripts/perf/checkers/check-process.ts',
    'scripts/perf/command/parse-lines.ts',
    'scripts/perf/compare/*.ts',
    'scripts/perf/long-run/registers.system.ts',
    'scripts/docs/schema-types.ts',
    'docker/images/build.ts',
    'cli/testing/install.ts',
    '**/testing/*.system.ts',
    '.ci/{reporter,resume,skip-reporter,summarize}.js',
    'examples/**',
    '**/*.test.ts',
  ],
  // Tests start many of these as programs, by their paths.
  ignoreFiles: ['**/testing/**'],
  // The configuration of the site has a package of its own, which need not be installed.
  ignore: ['scripts/site/.vitepress/**'],
  ignoreExportsUsedInFile: true,
  // Loaded by name, or imported only by the programs in which they are bundled.
  ignoreDependencies: [
    'dtest-node',
    '@nats-io/transport-node',
    'amqplib',
    'express',
    'cassandra-driver',
    'mongodb',
    'socks',
    'tslib',
  ],
  rules: { binaries: 'off' },
};
