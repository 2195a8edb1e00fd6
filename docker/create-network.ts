import type Docker from 'dockerode';
import { networkInterfaces } from 'node:os';
import { messageOf } from '../core/message-of.ts';
import { defaultPool, gatewayOf, isOverlapError, overlaps, listSubnets } from './subnets.ts';

/** The number of subnets to try before the pool counts as exhausted. */
const maxTries = 64;

/**
 * Creates the cluster's network on the first free subnet of the pool, and resolves with that
 * subnet. Docker detects overlaps with its own networks, and the host's interfaces are checked
 * here.
 */
export async function createNetwork(
  docker: Docker,
  name: string,
  labels: Record<string, string>,
): Promise<string> {
  const pool = process.env.DTEST_SUBNETS ?? defaultPool;
  const taken = Object.values(networkInterfaces()).flatMap((each) =>
    (each ?? []).flatMap(({ family, cidr }) => (family === 'IPv4' && cidr !== null ? [cidr] : [])),
  );
  const candidates = listSubnets(pool, name).filter(
    (subnet) => !taken.some((range) => overlaps(subnet, range)),
  );
  let refusal: unknown = 'this machine is connected to networks that cover it';
  for (const subnet of candidates.slice(0, maxTries)) {
    try {
      await docker.createNetwork({
        Name: name,
        Driver: 'bridge',
        Labels: labels,
        IPAM: { Driver: 'default', Config: [{ Subnet: subnet, Gateway: gatewayOf(subnet) }] },
      });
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
