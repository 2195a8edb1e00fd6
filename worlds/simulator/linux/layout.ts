// The addresses of a simulated cluster. They follow the local world, so that one file suits both.
import type { Address } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Settings } from '../../../core/options/settings.ts';
import type { Launch, NodeConfig, PortSpec } from '../../../core/system/system.ts';
import { isToldItsPort } from '../../shared/told-port.ts';
import { virtualPaths } from './files/initial-files.ts';
import { loopback } from './network/socket-address.ts';

const firstPort = 20_000;
const portsPerNode = 20;
export const clientHostname = 'client';
export const clientIp = '10.0.255.1';

export function getNodeIp(index: number): string {
  return `10.0.${Math.floor(index / 250)}.${(index % 250) + 1}`;
}

/** Returns the content of /etc/hosts. */
export function formatHosts(nodes: readonly NodeId[]): string {
  return [
    `${loopback} localhost\n`,
    `${clientIp} ${clientHostname}\n`,
    ...nodes.map((id, index) => `${getNodeIp(index)} ${id}\n`),
  ].join('');
}

/** Gives the nodes different ports of `localhost`, or the declared ports at their own addresses. */
export function configureNodes(
  launch: Launch,
  nodes: readonly NodeId[],
  settings: Settings,
): NodeConfig[] {
  const configure = (
    place: (index: number, at: number, spec: PortSpec) => Address,
  ): NodeConfig[] => {
    const all = nodes.map((id, index) => {
      const ports = launch.ports.map((spec, at) => [spec.name, place(index, at, spec)] as const);
      return [id, Object.fromEntries(ports)] as const;
    });
    return all.map(([id, listen]) => ({
      cluster: 'simulated',
      id,
      nodes,
      host: Object.values(listen)[0]?.host ?? loopback,
      listen,
      peers: Object.fromEntries(all.filter(([other]) => other !== id)),
      dataDir: virtualPaths.data,
      program: virtualPaths.program,
      packageRoot: '',
      nodeBinary: '',
    }));
  };
  const shared = configure((index, at) => ({
    host: loopback,
    port:
      (at === 0 ? launch.nodePorts?.[index] : undefined) ?? firstPort + portsPerNode * index + at,
  }));
  const hasFixedPorts =
    launch.fixedPorts === 'auto'
      ? !isToldItsPort(launch, shared[0] as NodeConfig, settings)
      : launch.fixedPorts;
  return hasFixedPorts
    ? configure((index, _, { port }) => ({ host: getNodeIp(index), port }))
    : shared;
}
