import type Docker from 'dockerode';
import { networkInterfaces } from 'node:os';
import type { NodeId } from '../core/cluster/node-id.ts';
import type { WorldOptions } from '../core/cluster/world.ts';
import { messageOf } from '../core/message-of.ts';
import type { Container, StaticAddress } from '../core/system/container.ts';
import {
  assignAddresses,
  createAddressPool,
  defaultPool,
  gatewayOf,
  isOverlapError,
  overlaps,
  listSubnets,
} from './subnets.ts';

/** The number of subnets to try before the pool counts as exhausted. */
const maxTries = 64;

export interface ClusterNetwork {
  readonly subnet: string;
  readonly nodeAddresses: ReadonlyMap<NodeId, string>;
  /** Returns the address of any other container, or undefined if Docker can choose it. */
  readonly chooseAddress: (container?: Container) => string | undefined;
}

/** Creates the cluster's network, in the subnet of its static addresses if it has any. */
export async function createClusterNetwork(
  docker: Docker,
  spec: NetworkSpec,
  { nodes, system: { launch }, isIsolated }: Pick<WorldOptions, 'nodes' | 'system' | 'isIsolated'>,
): Promise<ClusterNetwork> {
  const containers = [...nodes.map((id) => launch.container?.(id)), ...(launch.companions ?? [])];
  const statics = containers.flatMap((container) => container?.staticAddress ?? []);
  if (statics[0] === undefined) {
    const subnet = await createNetwork(docker, spec);
    const nodeAddresses = assignAddresses(subnet, nodes);
    // The fence lists the addresses of all services before they start.
    const takeFree = createAddressPool(subnet, [gatewayOf(subnet), ...nodeAddresses.values()]);
    return { subnet, nodeAddresses, chooseAddress: isIsolated ? takeFree : () => undefined };
  }
  const { subnet, gateway = gatewayOf(subnet) } = statics[0];
  await createStaticNetwork(docker, spec, { subnet, gateway });
  // Docker would hand out the address of a service that has not started yet.
  const takeFree = createAddressPool(subnet, [gateway, ...statics.map(({ address }) => address)]);
  const chooseAddress = (container?: Container): string =>
    container?.staticAddress?.address ?? takeFree();
  const nodeAddresses = new Map(nodes.map((id) => [id, chooseAddress(launch.container?.(id))]));
  return { subnet, nodeAddresses, chooseAddress };
}

interface NetworkSpec {
  readonly name: string;
  readonly labels: Record<string, string>;
  /** Whether Docker routes nothing out of it. Default: false. */
  readonly isInternal?: boolean;
}

type Subnet = Required<Pick<StaticAddress, 'subnet' | 'gateway'>>;

async function createStaticNetwork(
  docker: Docker,
  spec: NetworkSpec,
  given: Subnet,
): Promise<void> {
  const describeConflict = (reason: string): string =>
    `Expected the subnet ${given.subnet} of the static addresses to be free, but ${reason}. ` +
    'Only one network can have it: stop the project with docker compose down, start one run at a time, or use another subnet.';
  const taken = listOwnRanges().find((range) => overlaps(given.subnet, range));
  if (taken !== undefined)
    throw new Error(describeConflict(`this machine has the address ${taken}`));
  await createBridge(docker, spec, given).catch((error: unknown) => {
    if (!isOverlapError(error)) throw error;
    throw new Error(describeConflict("another of Docker's networks overlaps it"), { cause: error });
  });
}

/**
 * Creates a network on the first free subnet of the pool, and resolves with that subnet. Docker detects
 * overlaps with its own networks, and the host's interfaces are checked here.
 */
export async function createNetwork(docker: Docker, spec: NetworkSpec): Promise<string> {
  const pool = process.env.DTEST_SUBNETS ?? defaultPool;
  const taken = listOwnRanges();
  const candidates = listSubnets(pool, spec.name).filter(
    (subnet) => !taken.some((range) => overlaps(subnet, range)),
  );
  let refusal: unknown = 'this machine is connected to networks that cover it';
  for (const subnet of candidates.slice(0, maxTries)) {
    try {
      await createBridge(docker, spec, { subnet, gateway: gatewayOf(subnet) });
      return subnet;
    } catch (error) {
      if (!isOverlapError(error)) throw error;
      refusal = error;
    }
  }
  throw new Error(
    `Expected a free subnet among the first ${String(maxTries)} of ${pool}, found none ` +
      `(${messageOf(refusal)}). Run dtest clean, or set another pool: DTEST_SUBNETS=10.50.0.0/16.`,
    { cause: refusal },
  );
}

function listOwnRanges(): string[] {
  return Object.values(networkInterfaces()).flatMap((each) =>
    (each ?? []).flatMap(({ family, cidr }) => (family === 'IPv4' && cidr !== null ? [cidr] : [])),
  );
}

async function createBridge(
  docker: Docker,
  { name, labels, isInternal = false }: NetworkSpec,
  { subnet, gateway }: Subnet,
): Promise<void> {
  await docker.createNetwork({
    Name: name,
    Driver: 'bridge',
    Internal: isInternal,
    // The daemon may enable it by default, and the rules of link faults cover only IPv4.
    EnableIPv6: false,
    Labels: labels,
    IPAM: { Driver: 'default', Config: [{ Subnet: subnet, Gateway: gateway }] },
  });
}
