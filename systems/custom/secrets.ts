import { dirname, resolve } from 'node:path';
import { findProjectRoot } from '../../core/host/project-root.ts';
import {
  discoverByValue,
  discoverInEnvironment,
  discoverSecrets,
} from '../../core/secrets/discover.ts';
import { addPublicTexts } from '../../core/secrets/mask.ts';
import { discoverInStart, discoverInVariables } from '../../core/secrets/origins.ts';
import type { Launch, System } from '../../core/system/system.ts';
import type { ComposeProject } from './compose/project.ts';
import type { SystemDefinition } from './definition.ts';
import { discoverAtPath, discoverSecretFile, readSmallFile } from './secret-files.ts';

/** These have prose and names. Requests and settings report their own secrets. */
const skippedFields = [
  'name',
  'summary',
  'settings',
  'workloads',
  'nemeses',
  'expectedExits',
  'logViolations',
  'mustSurvive',
  'leaderReports',
  'client',
];

/** Learns the secrets of a definition and of its service's `.env`, and the names and paths that masking must spare. */
export function discoverInDefinition(
  definition: SystemDefinition<unknown>,
  { directory, file }: { readonly directory: string } & Pick<System, 'file'>,
): void {
  const cwd = resolve(directory, definition.cwd ?? '.');
  const paths = [directory, process.cwd(), file?.path ?? ''];
  const { name, expectedExits = [], client } = definition;
  const rest = Object.entries(definition).flatMap(([field, value]: [string, unknown]) =>
    skippedFields.includes(field) ? [] : [value],
  );
  addPublicTexts([name, definition.image ?? '', ...paths, ...expectedExits.map(String)]);
  discoverInEnvironment(process.env);
  discoverSecrets([rest, 'command' in client ? client.command : null], process.env);
  for (const each of new Set([directory, cwd, findProjectRoot(cwd) ?? cwd])) discoverAtPath(each);
}

/** Learns the secrets in the commands, the variables and the files of a Compose project's services. */
export function discoverInCompose({ nodes, companions, files, secretFiles }: ComposeProject): void {
  const containers = [...nodes.values(), ...companions];
  addPublicTexts(containers.flatMap(({ name, image }) => [name, image]));
  discoverSecrets(containers);
  const written = files.map(readSmallFile).join('\n');
  for (const { environment, mounts = [] } of containers) {
    discoverByValue(environment);
    // These come from `env_file`, from `.env` or from the shell.
    const keptOut = Object.entries(environment).filter(([, value]) => !written.includes(value));
    discoverInVariables(Object.fromEntries(keptOut));
    for (const mount of mounts) if (mount.kind === 'bind') discoverAtPath(mount.source);
  }
  for (const file of files) discoverAtPath(dirname(file));
  for (const file of secretFiles) discoverSecretFile(file);
}

/** Learns the secrets in what a definition computes for each node, before the node starts. */
export function discoverInLaunch(launch: Launch): Launch {
  const discover = <Value extends object>(value: Value): Value => {
    discoverSecrets(value, process.env);
    discoverInStart(Object.values(value).map(String));
    return value;
  };
  return {
    ...launch,
    command: (...place) => discover(launch.command(...place)),
    environment(...place) {
      const variables = launch.environment?.(...place) ?? {};
      discoverByValue(variables);
      return discover(variables);
    },
    files: (...place) => discover(launch.files?.(...place) ?? {}),
  };
}
