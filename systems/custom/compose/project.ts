import { resolve } from 'node:path';
import type { Companion } from '../../../core/system/container.ts';
import { nodeIds } from '../../../core/cluster/node-id.ts';
import type { ComposeNodes } from '../definition.ts';
import { type Service, readCompose } from './compose-file.ts';

/** The nodes and companion services that a Compose file defines. */
export interface ComposeProject {
  /** The client port of the first node that declares one. */
  readonly port: number | undefined;
  /** Keyed by node ID. */
  readonly nodes: ReadonlyMap<string, ComposeNode>;
  readonly companions: readonly Companion[];
  readonly warnings: readonly string[];
  /** The paths of the Compose files. */
  readonly files: readonly string[];
  /** The paths of the files of its `secrets`. */
  readonly secretFiles: readonly string[];
}

/** One replica of a service that is listed in `nodes`. */
interface ComposeNode extends Companion {
  /** The client port that the Compose file suggests. */
  readonly port: number | undefined;
  /** The client port in `compose.ports`. */
  readonly configuredPort: number | undefined;
}

/** Reads the Compose files of a system definition, whose paths are relative to `directory`. */
export function loadComposeProject(compose: ComposeNodes, directory: string): ComposeProject {
  const paths = [compose.file].flat().map((file) => resolve(directory, file));
  const { name: project, services, warnings, secretFiles } = readCompose(paths, compose.nodes);
  const { ports = {} } = compose;
  for (const [name, port] of Object.entries(ports)) {
    if (compose.nodes.includes(name) && Number.isInteger(port) && port > 0 && port < 65_536)
      continue;
    throw new Error(
      `expected services of \`nodes\` and their port numbers in \`compose.ports\`, got ${name}: ${port}`,
    );
  }
  const chosen = [...new Set(compose.nodes)].flatMap((name) =>
    services.filter((service) => service.name === name),
  );
  const port = chosen.find((service) => service.port !== undefined)?.port;
  const nodes = chosen.flatMap((service) =>
    listReplicas(service, project).map((replica) => ({
      ...replica,
      // Services of one kind may list the same ports in different orders.
      port: service.ports.find((each) => each === port) ?? service.port,
      configuredPort: ports[service.name],
    })),
  );
  if (nodes.length === 0) {
    throw new Error('expected at least one service with a replica in `nodes`, got none');
  }
  const ids = nodeIds(nodes.length);
  return {
    port,
    nodes: new Map(nodes.map((node, at) => [ids[at] ?? node.name, node])),
    companions: services
      .filter((service) => !chosen.includes(service))
      .flatMap((service) => listReplicas(service, project)),
    warnings: [...warnings, ...warnOfSharedVolumes(nodes)],
    files: paths,
    secretFiles,
  };
}

/** As in Compose, the service's name resolves to all replicas, and `project-service-N` to one. */
function listReplicas({ name, replicas, container, ports }: Service, project: string): Companion[] {
  return Array.from({ length: replicas }, (_, index) => ({
    ...container,
    name: replicas === 1 ? name : `${name}-${index + 1}`,
    service: name,
    declaredPorts: ports,
    aliases: [...(container.aliases ?? []), `${project}-${name}-${index + 1}`],
  }));
}

/** Compose gives all replicas of a service the same named volume, which is seldom meant. */
function warnOfSharedVolumes(nodes: readonly Companion[]): string[] {
  const uses = nodes.flatMap(({ name, mounts = [] }) =>
    mounts.flatMap((mount) =>
      mount.kind === 'volume' && mount.name !== null && !mount.readOnly
        ? { volume: mount.name, name }
        : [],
    ),
  );
  return [...Map.groupBy(uses, ({ volume }) => volume)].flatMap(([volume, users]) => {
    const names = [...new Set(users.map(({ name }) => name))];
    if (names.length === 1) return [];
    return `the nodes ${names.join(', ')} all write to the volume ${volume}, as they do under Compose, and may overwrite each other's files`;
  });
}
