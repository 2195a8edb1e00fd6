import type Docker from 'dockerode';
import type { Companion } from '../../core/system/container.ts';
import { toCreateOptions, toHostConfig } from '../container-options.ts';
import type { PreparedMounts } from '../mounts.ts';
import type { Member } from './start-order.ts';
import { toRestartPolicy } from './start-retries.ts';

/** Where a companion runs, and under which name. */
export interface CompanionSpec {
  readonly name: string;
  readonly network: string;
  /** Default: Docker chooses one. */
  readonly address: string | undefined;
  readonly labels: Record<string, string>;
  readonly mounts: PreparedMounts;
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
  const { name, hostname = name, aliases = [], extraHosts = [] } = companion;
  const container = await docker.createContainer({
    ...toCreateOptions(companion),
    name: spec.name,
    Image: companion.image,
    Hostname: hostname,
    Labels: spec.labels,
    Env: Object.entries(companion.environment).map((each) => each.join('=')),
    HostConfig: {
      ...toHostConfig(companion),
      NetworkMode: spec.network,
      Init: companion.hasInit ?? true,
      Binds: [...spec.mounts.binds],
      Mounts: [...spec.mounts.volumes],
      ExtraHosts: [...extraHosts],
      RestartPolicy: toRestartPolicy(companion),
    },
    NetworkingConfig: {
      EndpointsConfig: {
        [spec.network]: {
          Aliases: [...new Set([name, ...aliases])],
          ...(spec.address !== undefined && { IPAMConfig: { IPv4Address: spec.address } }),
        },
      },
    },
  });
  return { name, settings: companion, container, start: () => container.start() };
}
