// Lets a killed node lose its DNS names, as a container does under Compose.
//
// The names belong to the node's holder, which outlives a kill. Docker withdraws a name only together with
// the holder's interface, on which the link faults act. So the nodes resolve names through a filter instead.
import type Docker from 'dockerode';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { NameControl } from '../../core/cluster/real-node.ts';
import { execute } from '../execute.ts';
import type { Holder } from '../node-containers.ts';
import { createTar } from '../tar.ts';

export interface NameFilterSpec {
  readonly name: string;
  readonly image: string;
  readonly labels: Record<string, string>;
  readonly network: string;
  /** Default: Docker chooses one. */
  readonly address: string | undefined;
}

/** The filter creates its directory once it listens. */
const awaitFilter = "timeout 30 sh -c 'until [ -d /withdrawn ]; do sleep 0.05; done'";

/** Makes the nodes of these holders use a new filter. Resolves with a function that creates the control of a node's names. */
export async function startNameFilter(
  docker: Docker,
  { name, image, labels, network, address }: NameFilterSpec,
  holders: readonly Holder[],
): Promise<(holder: Holder) => NameControl> {
  const endpoint = address === undefined ? {} : { IPAMConfig: { IPv4Address: address } };
  const container = await docker.createContainer({
    name,
    Image: image,
    Labels: labels,
    Cmd: ['perl', '/name-filter.pl'],
    HostConfig: { NetworkMode: network, CapDrop: ['ALL'], CapAdd: ['NET_BIND_SERVICE'] },
    NetworkingConfig: { EndpointsConfig: { [network]: endpoint } },
  });
  const content = await readFile(join(import.meta.dirname, 'name-filter.pl'), 'utf8');
  await container.putArchive(await createTar([{ path: 'name-filter.pl', mode: 0o644, content }]), {
    path: '/',
  });
  await container.start();
  await execute(container, ['sh', '-c', awaitFilter]);
  const own = (await container.inspect()).NetworkSettings.Networks[network]?.IPAddress ?? '';
  // The file is a mount that the node's container shares, so it must be changed in place.
  const useFilter = `rest=$(sed '/^nameserver/d' /etc/resolv.conf); printf 'nameserver ${own}\\n%s\\n' "$rest" > /etc/resolv.conf`;
  await Promise.all(holders.map((holder) => execute(holder.container, ['sh', '-ec', useFilter])));
  return (holder) => createNameControl(container, `/withdrawn/${holder.address}`);
}

function createNameControl(filter: Docker.Container, marker: string): NameControl {
  let kills = 0;
  let isWithdrawn = false;
  return {
    async mayWithdrawNames() {
      // The other kills stand for a process that dies on a machine which keeps its name.
      if (kills++ % 2 === 1) return false;
      isWithdrawn = true;
      await execute(filter, ['touch', marker]);
      return true;
    },
    async restoreNames() {
      if (isWithdrawn) await execute(filter, ['rm', '-f', marker]);
      isWithdrawn = false;
    },
  };
}
