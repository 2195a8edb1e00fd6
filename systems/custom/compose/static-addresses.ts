// The addresses that a project gives its services. A run has one network, so it takes over one subnet.
import { BlockList, isIPv4 } from 'node:net';
import type { StaticAddress } from '../../../core/system/container.ts';
import { type ComposeModel, type ServiceModel, isMapping } from './model.ts';

/** Returns the name of the network whose static addresses apply: the first in which a service has one. */
export function findStaticNetwork(model: ComposeModel): string | undefined {
  const names = Object.values(model.services).flatMap((service) =>
    Object.entries(service.networks ?? {}).flatMap(([name, network]) =>
      network?.ipv4_address === undefined ? [] : name,
    ),
  );
  return names.sort()[0];
}

export function findStaticAddress(
  service: ServiceModel,
  model: ComposeModel,
): StaticAddress | undefined {
  const network = findStaticNetwork(model) ?? '';
  const address = service.networks?.[network]?.ipv4_address;
  if (address === undefined) return undefined;
  if (!isIPv4(address))
    throw new Error(`expected an IPv4 address in \`ipv4_address\`, got "${address}"`);
  const { ipam } = model.networks[network] ?? {};
  const pools = isMapping(ipam) && Array.isArray(ipam.config) ? ipam.config.filter(isMapping) : [];
  // The file does not have the subnet of an external network.
  if (pools.length === 0)
    return { address, subnet: `${address.slice(0, address.lastIndexOf('.'))}.0/24` };
  const { subnet, gateway } = pools.find((pool) => contains(String(pool.subnet), address)) ?? {};
  if (typeof subnet === 'string')
    return { address, subnet, ...(typeof gateway === 'string' && { gateway }) };
  const subnets = pools.map((pool) => String(pool.subnet)).join(', ');
  throw new Error(
    `expected an \`ipv4_address\` in the network ${network} (${subnets}), got ${address}`,
  );
}

function contains(subnet: string, address: string): boolean {
  const [first = '', prefix] = subnet.split('/');
  if (!isIPv4(first)) return false;
  const range = new BlockList();
  range.addSubnet(first, Number(prefix));
  return range.check(address);
}
