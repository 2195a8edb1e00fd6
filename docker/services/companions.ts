import type Docker from 'dockerode';
import type { Companion } from '../../core/system/container.ts';
import { toCreateOptions, toHostConfig } from '../container-options.ts';
import type { PreparedMounts } from '../mounts.ts';
import type { Holder, PodSpec } from '../node-containers.ts';
import type { Member } from './start-order.ts';
import { toRestartPolicy } from './start-retries.ts';

/** Where a companion runs, and under which name. */
export interface CompanionSpec {
  readonly name: string;
  readonly network: string;
  /** Default: Docker chooses one. */
  readonly address: string | undefined;
  /** If present, it has the companion's address and names, as for a node. */
  readonly holder: Holder | undefined;
  readonly labels: Record<string, string>;
  readonly mounts: PreparedMounts;
}

export function getCompanionNames({
  name,
  hostname = name,
  aliases = [],
  extraHosts = [],
}: Companion): Required<Pick<PodSpec, 'hostname' | 'aliases' | 'extraHosts'>> {
  return { hostname, aliases: [...new Set([name, ...aliases])], extraHosts };
}

/**
 * Creates a companion's container in the cluster's network, without starting it. It carries the
 * cluster's labels and is removed with it.
 */
export async function createCompanion(
  docker: Docker,
  companion: Companion,
  spec: CompanionSpec,
): Promise<Member> {
  const { HostConfig: network, ...endpoint } = toNetworkOptions(companion, spec);
  const container = await docker.createContainer({
    ...toCreateOptions(companion),
    ...endpoint,
    name: spec.name,
    Image: companion.image,
    Labels: spec.labels,
    Env: Object.entries(companion.environment).map((each) => each.join('=')),
    HostConfig: {
      ...toHostConfig(companion),
      ...network,
      Init: companion.hasInit ?? true,
      Binds: [...spec.mounts.binds],
      Mounts: [...spec.mounts.volumes],
      RestartPolicy: toRestartPolicy(companion),
    },
  });
  return { name: companion.name, settings: companion, container, start: () => container.start() };
}

function toNetworkOptions(
  companion: Companion,
  { network, address, holder }: CompanionSpec,
): Docker.ContainerCreateOptions {
  if (holder !== undefined)
    return { HostConfig: { NetworkMode: `container:${holder.container.id}` } };
  const { hostname, aliases, extraHosts = [] } = getCompanionNames(companion);
  return {
    Hostname: hostname,
    HostConfig: { NetworkMode: network, ExtraHosts: [...extraHosts] },
    NetworkingConfig: {
      EndpointsConfig: {
        [network]: {
          Aliases: [...aliases],
          ...(address !== undefined && { IPAMConfig: { IPv4Address: address } }),
        },
      },
    },
  };
}
