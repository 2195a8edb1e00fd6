import { discoverInEnvironment, discoverSecrets } from '../../core/secrets/discover.ts';
import { addPublicTexts } from '../../core/secrets/mask.ts';
import type { Launch } from '../../core/system.ts';
import type { ComposeProject } from './compose/project.ts';
import type { SystemDefinition } from './definition.ts';

/** Learns the secrets that a definition states, and the names and paths that masking must spare. */
export function discoverInDefinition(
  definition: SystemDefinition<unknown>,
  paths: readonly string[],
): void {
  // These have prose and names. Requests and settings report their own secrets.
  const {
    name,
    summary,
    settings,
    workloads,
    nemeses,
    expectedExits = [],
    client,
    ...rest
  } = definition;
  addPublicTexts([name, definition.image ?? '', ...paths, ...expectedExits.map(String)]);
  discoverInEnvironment(process.env);
  discoverSecrets([rest, 'command' in client ? client.command : null], process.env);
}

/** Learns the secrets in the commands and variables of a Compose project's services. */
export function discoverInCompose({ nodes, companions }: ComposeProject): void {
  const containers = [...nodes.values(), ...companions];
  addPublicTexts(containers.flatMap(({ name, image }) => [name, image]));
  discoverSecrets(containers);
}

/** Learns the secrets in what a definition computes for each node, before the node starts. */
export function discoverInLaunch(launch: Launch): Launch {
  const { command, environment, files } = launch;
  const discover = <Value>(value: Value): Value => {
    discoverSecrets(value, process.env);
    return value;
  };
  return {
    ...launch,
    command: (...place) => discover(command(...place)),
    ...(environment && { environment: (...place) => discover(environment(...place)) }),
    ...(files && { files: (...place) => discover(files(...place)) }),
  };
}
