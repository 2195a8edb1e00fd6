import {
  discoverByValue,
  discoverInEnvironment,
  discoverSecrets,
} from '../../core/secrets/discover.ts';
import { addPublicTexts } from '../../core/secrets/mask.ts';
import type { Launch } from '../../core/system/system.ts';
import type { ComposeProject } from './compose/project.ts';
import type { SystemDefinition } from './definition.ts';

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

/** Learns the secrets that a definition states, and the names and paths that masking must spare. */
export function discoverInDefinition(
  definition: SystemDefinition<unknown>,
  paths: readonly string[],
): void {
  const { name, expectedExits = [], client } = definition;
  const rest = Object.entries(definition).flatMap(([field, value]: [string, unknown]) =>
    skippedFields.includes(field) ? [] : [value],
  );
  addPublicTexts([name, definition.image ?? '', ...paths, ...expectedExits.map(String)]);
  discoverInEnvironment(process.env);
  discoverSecrets([rest, 'command' in client ? client.command : null], process.env);
}

/** Learns the secrets in the commands and variables of a Compose project's services. */
export function discoverInCompose({ nodes, companions }: ComposeProject): void {
  const containers = [...nodes.values(), ...companions];
  addPublicTexts(containers.flatMap(({ name, image }) => [name, image]));
  discoverSecrets(containers);
  for (const { environment } of containers) discoverByValue(environment);
}

/** Learns the secrets in what a definition computes for each node, before the node starts. */
export function discoverInLaunch(launch: Launch): Launch {
  const discover = <Value>(value: Value): Value => {
    discoverSecrets(value, process.env);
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
