import { type SyncResult, execaSync } from 'execa';
import { ComposeError } from './compose-error.ts';
import type { ComposeModel } from './model.ts';

/** The Docker plugin, and the same program installed on its own. */
const installations = [['docker', 'compose'], ['docker-compose']];

const runOptions = { timeout: 60_000, reject: false } as const;

/** What Compose made of a project. */
export interface ComposeConfig {
  /** It has only the services that are enabled. */
  readonly model: ComposeModel;
  /** The variables that the files use, but that are not set. */
  readonly unset: readonly string[];
}

let installed: readonly string[] | undefined;

/** Returns the command of Compose, or undefined if version 2 or newer is not installed. */
export function findCompose(): readonly string[] | undefined {
  installed ??= installations.find((command) => {
    const version = run([...command, 'version', '--short']);
    // Version 1 cannot print JSON.
    return !version.failed && !/^v?1\./.test(version.stdout);
  });
  return installed;
}

/**
 * Resolves Compose files through `docker compose config`, which needs no daemon. As with
 * `docker compose up SERVICE`, a requested service and its dependencies are enabled whatever their profiles.
 */
export function runComposeConfig(
  paths: readonly string[],
  requested: readonly string[],
): ComposeConfig {
  const config = printConfig(paths, []);
  const missing = requested.filter((name) => !Object.hasOwn(config.model.services, name));
  if (missing.length === 0) return config;
  const known = Object.keys(config.model.services).join(', ');
  const { model: more } = printConfig(
    paths,
    missing,
    `expected services in \`nodes\` (${known}, or one with a profile), got ${missing.join(', ')}`,
  );
  const { name, services, volumes, networks, secrets, configs } = config.model;
  const model = {
    name,
    services: { ...more.services, ...services },
    volumes: { ...more.volumes, ...volumes },
    networks: { ...more.networks, ...networks },
    secrets: { ...more.secrets, ...secrets },
    configs: { ...more.configs, ...configs },
  };
  return { ...config, model };
}

function printConfig(
  paths: readonly string[],
  services: readonly string[],
  problem = 'expected a project that Compose accepts',
): ComposeConfig {
  const compose = findCompose();
  if (compose === undefined) {
    throw new ComposeError(
      `expected Docker Compose 2 or newer, to read ${paths.join(' and ')}, but neither \`docker compose\` nor \`docker-compose\` is such a version. Install it: https://docs.docker.com/compose/install/`,
    );
  }
  const files = paths.flatMap((path) => ['--file', path]);
  const config = ['config', '--format', 'json', '--', ...services];
  const { failed, stdout, stderr, shortMessage = '' } = run([...compose, ...files, ...config]);
  if (failed) {
    const errors = stderr.split('\n').filter((line) => !line.includes('level=warning'));
    const message = errors.join('\n').trim() || shortMessage;
    throw new ComposeError(
      `${paths.join(', ')}: ${problem}; docker compose config says: ${message}`,
    );
  }
  // The output is itself a Compose file, so its dollar signs are escaped.
  const printed = JSON.parse(stdout.replaceAll('$$', '$')) as Partial<ComposeModel>;
  const empty = { name: '', services: {}, volumes: {}, networks: {}, secrets: {}, configs: {} };
  const unset = [...stderr.matchAll(/The \\?"(\w+)\\?" variable is not set/g)];
  return {
    model: { ...empty, ...printed },
    unset: [...new Set(unset.map(([, name = '']) => name))].sort(),
  };
}

function run([program = '', ...args]: readonly string[]): SyncResult<typeof runOptions> {
  return execaSync(program, args, runOptions);
}
