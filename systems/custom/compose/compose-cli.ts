import { dirname } from 'node:path';
import { type SyncResult, execaSync } from 'execa';
import { type ComposeModel, mapValues } from './model.ts';
import { normalizeService } from './normalize.ts';

/** The Docker plugin, and the same program installed on its own. */
const installations = [['docker', 'compose'], ['docker-compose']];

const runOptions = { timeout: 60_000, reject: false } as const;

/** What Compose made of a project. */
export type ConfigResult =
  | { readonly kind: 'resolved'; readonly model: ComposeModel; readonly unset: readonly string[] }
  | { readonly kind: 'rejected'; readonly message: string }
  | { readonly kind: 'not-installed' };

/** Resolves Compose files, with all profiles, through `docker compose config`. It needs no daemon. */
export function runComposeConfig(paths: readonly string[]): ConfigResult {
  const compose = installations.find((command) => {
    const version = run([...command, 'version', '--short']);
    // Version 1 cannot print JSON.
    return !version.failed && !/^v?1\./.test(version.stdout);
  });
  if (compose === undefined) return { kind: 'not-installed' };
  const files = paths.flatMap((path) => ['--file', path]);
  const config = ['--profile', '*', 'config', '--format', 'json'];
  const { failed, stdout, stderr, shortMessage = '' } = run([...compose, ...files, ...config]);
  if (failed)
    return { kind: 'rejected', message: (stderr.trim() || shortMessage).split('\n').at(-1) ?? '' };

  // The output is itself a Compose file, so its dollar signs are escaped.
  const printed = JSON.parse(stdout.replaceAll('$$', '$')) as Partial<ComposeModel>;
  const [path = ''] = paths;
  const services = mapValues(printed.services ?? {}, (service) =>
    normalizeService(service, dirname(path), () => path),
  );
  const unset = [...stderr.matchAll(/The \\?"(\w+)\\?" variable is not set/g)];
  return {
    kind: 'resolved',
    model: { name: '', volumes: {}, networks: {}, secrets: {}, configs: {}, ...printed, services },
    unset: unset.map(([, name = '']) => name),
  };
}

function run([program = '', ...args]: readonly string[]): SyncResult<typeof runOptions> {
  return execaSync(program, args, runOptions);
}
