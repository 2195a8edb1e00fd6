import { runOptions } from '../../plan/options.ts';
import { exitCodes, type Status } from '../../core/verdict/exit-codes.ts';
import { defaultPool } from '../../docker/subnets.ts';
import { latencyFigures, minOperationsByFigure } from '../../runner/verdict/thresholds.ts';
import { code, codes, fence, formatList, formatTerms, joinPage } from './markdown.ts';
import { readMemberComments } from './member-comments.ts';

/** The variables that users may set. Each module reads its own, so a test compares this list with the source. */
export const environmentVariables: Readonly<Record<string, string>> = {
  DTEST_DEBUG: 'With `1`, errors are printed with their stack traces.',
  DTEST_DOCKER_REACH:
    'Whether dtest connects to containers at their own `address` or at `published` ports. Default: detected.',
  DTEST_LOCAL_NETWORK:
    'Whether local nodes get network `namespaces` or `proxies`. Default: `auto`.',
  DTEST_QUEUE_PASSWORD: 'The password of the Redis server of `--queue`.',
  DTEST_SUBNETS: `The address pool for the Docker networks of clusters. Default: ${code(defaultPool)}.`,
  DTEST_VOLUMES: 'With `off`, dtest uses no loop devices for disk faults.',
  DTEST_WALL_CLOCK:
    'With `libfaketime`, the fault `wall-clock` uses that library instead of patching the process.',
  DOCKER_HOST: 'The Docker daemon, as for the `docker` command.',
  DOCKER_CONTEXT: 'The Docker context, as for the `docker` command.',
  DOCKER_CONFIG: "The directory with Docker's contexts and logins. Default: `~/.docker`.",
  NO_COLOR: 'Disables colors.',
  XDG_CACHE_HOME: "The parent directory of dtest's cache. Default: `~/.cache`.",
};

/** Generates docs/reference/configuration.md. */
export function formatConfigurationPage(): string {
  return joinPage('Configuration', 'the options and scripts/docs/configuration-page.ts', [
    '## Configuration file',
    '`dtest.config.ts` (or `.mts`, `.js`, `.mjs`, `.cjs`, `.json`) sets default [flags](cli.md) for a project. dtest looks for it in the current directory, and then upwards to the root of the repository or package. The command line overrides the file, and paths in the file are relative to it.',
    fence('ts', [
      "import { defineConfig } from 'dtest';",
      '',
      "export default defineConfig({ nodes: 3, time: '60s', threshold: ['p99<200ms'] });",
    ]),
    'The keys are the flags of [`dtest run`](cli.md#dtest-run), in camel case or with dashes. Other commands take some of them too:',
    formatList([
      `\`campaign\`, \`bench\` and \`try\` take the keys that describe the system: ${listKeys('system')}. So does \`explore\`, except for \`system\`, \`nodes\` and \`timeout\`.`,
      `All four take the keys that state the guarantee: ${listKeys('promise')}.`,
      '`try` also takes `world`. `bench` also takes `time`, `seed`, and any `world` but `sim`.',
      'Every command that saves or opens results takes `store`.',
    ]),
    'A saved run, a bug file and a resumed campaign keep the options that they began with.',
    '## Default system',
    "A command tests the system on its command line, or else the `system` of the configuration file, or else the project's system file. That is `dtest.system.ts`, or else the only script that defines a system, in the nearest directory that has one. Only a project without a system file defaults to the bundled Raft.",
    '## Thresholds',
    "`--threshold` takes a metric, a comparison and a limit, as in `--threshold 'p99<50ms'`, and can be repeated. A valid run that misses a threshold exits with code 3.",
    formatList([
      `${codes([...latencyFigures.keys()])}: The latency of successes and timeouts, from their scheduled start.`,
      '`throughput`: Successful operations per second, as in `throughput>500`.',
      '`errors`: The error rate, as in `errors<1%`. A cas mismatch is not an error.',
    ]),
    `A threshold on a percentile is missed unless enough operations succeeded: ${listMinOperations()}.`,
    '## Environment variables',
    formatTerms(Object.entries(environmentVariables)),
    '## Exit codes',
    formatTerms(
      readMemberComments('core/verdict/exit-codes.ts', 'exitCodes').map(([status, comment]) => [
        String(exitCodes[status as Status]),
        comment,
      ]),
    ),
    'After a second Ctrl-C, dtest exits at once with code 130.',
  ]);
}

function listKeys(scope: 'system' | 'promise'): string {
  const keys = Object.entries(runOptions).filter(([, option]) => option.scope === scope);
  return codes(keys.map(([name]) => name));
}

function listMinOperations(): string {
  return [...latencyFigures]
    .flatMap(([name, figure]) => {
      const count = minOperationsByFigure[figure];
      return count === undefined ? [] : `${count} for ${code(name)}`;
    })
    .join(', ');
}
