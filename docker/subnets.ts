import type { NodeId } from '../core/cluster/node-id.ts';
import { messageOf } from '../core/message-of.ts';

/** The address pool for cluster networks. `DTEST_SUBNETS` overrides it. */
export const defaultPool = '10.208.0.0/12';

/**
 * The host number of the first node. Lower ones are reserved for the gateway and for manual use.
 */
const firstNode = 11;
const nodesPerSubnet = 240;

interface Range {
  readonly first: number;
  readonly size: number;
}

/**
 * Lists all /24 subnets of the pool, starting at an offset derived from the seed, so that
 * concurrent runs rarely request the same one.
 */
export function listSubnets(pool: string, seed: string): string[] {
  const range = parse(pool);
  const count = Math.floor(range.size / 256);
  if (count === 0) {
    throw new Error(`Expected a pool of subnets of /24 or larger, got ${pool}.`);
  }
  const start = hashOf(seed) % count;
  return Array.from({ length: count }, (_, step) => {
    const at = (start + step) % count;
    return `${dotted(range.first + at * 256)}/24`;
  });
}

/** Whether two ranges such as `10.1.0.0/16` share an address. */
export function overlaps(one: string, other: string): boolean {
  const a = parse(one);
  const b = parse(other);
  return a.first < b.first + b.size && b.first < a.first + a.size;
}

/** Returns the gateway address of a subnet: its first host address. */
export function gatewayOf(subnet: string): string {
  return dotted(parse(subnet).first + 1);
}

/** Assigns addresses to the nodes in order. */
export function assignAddresses(subnet: string, nodes: readonly NodeId[]): Map<NodeId, string> {
  if (nodes.length > nodesPerSubnet) {
    throw new Error(
      `Expected at most ${String(nodesPerSubnet)} nodes, got ${String(nodes.length)}: a cluster has one /24.`,
    );
  }
  const { first } = parse(subnet);
  return new Map(nodes.map((node, at) => [node, dotted(first + firstNode + at)]));
}

/** Returns a function that hands out the host addresses of a subnet, apart from those that are taken. */
export function createAddressPool(subnet: string, taken: readonly string[]): () => string {
  const { first, size } = parse(subnet);
  let last = first;
  return () => {
    do last++;
    while (taken.includes(dotted(last)));
    if (last < first + size - 1) return dotted(last);
    throw new Error(
      `Expected a free address in ${subnet} for each service and for dtest's helpers, but it has too few. Use a larger subnet.`,
    );
  };
}

/** Whether Docker or Podman rejected a network because its subnet is in use. */
export function isOverlapError(error: unknown): boolean {
  return /overlap|subnet \S+ is already (?:being )?used/i.test(messageOf(error));
}

function parse(range: string): Range {
  const match = /^(\d+)\.(\d+)\.(\d+)\.(\d+)\/(\d+)$/.exec(range);
  const parts = match?.slice(1).map(Number) ?? [];
  const [a = 256, b = 256, c = 256, d = 256, prefix = 33] = parts;
  if ([a, b, c, d].some((part) => part > 255) || prefix > 32) {
    throw new Error(`Expected a range of IPv4 addresses such as 10.208.0.0/12, got ${range}.`);
  }
  const size = 2 ** (32 - prefix);
  const address = ((a * 256 + b) * 256 + c) * 256 + d;
  return { first: address - (address % size), size };
}

function dotted(address: number): string {
  return [24, 16, 8, 0].map((shift) => String(Math.floor(address / 2 ** shift) % 256)).join('.');
}

/** FNV-1a, used only to spread run IDs. */
function hashOf(text: string): number {
  let hash = 0x811c9dc5;
  for (const character of text) {
    hash = Math.imul(hash ^ (character.codePointAt(0) ?? 0), 0x01000193) >>> 0;
  }
  return hash;
}
