// Machines have IPv4 addresses. Of IPv6 they have the wildcard, loopback and mapped addresses.
import type { Address } from '../../../../core/cluster/cluster.ts';

export const families = { unix: 1, ipv4: 2, ipv6: 10, netlink: 16 } as const;
export const wildcard = '0.0.0.0';
export const loopback = '127.0.0.1';
export const ipv6Loopback = '::1';
/** It knows no names. Those of the nodes are in /etc/hosts. */
export const nameServer = '10.0.255.53';

const mappedPrefix = 'ffff'.padStart(24, '0');

export function isLoopback(host: string): boolean {
  return host.startsWith('127.') || host === ipv6Loopback;
}

export function isMulticast(host: string): boolean {
  return host.includes('.') ? Number.parseInt(host) >= 224 : host.startsWith('ff');
}

/** Decodes a `sockaddr_in` or `sockaddr_in6`. */
export function decodeAddress(bytes: Buffer): Address {
  const port = bytes.readUInt16BE(2);
  if (bytes[0] === families.ipv4) return { host: bytes.subarray(4, 8).join('.'), port };
  const hex = bytes.toString('hex', 8, 24);
  if (hex.startsWith(mappedPrefix)) return { host: bytes.subarray(20, 24).join('.'), port };
  return { host: [wildcard, ipv6Loopback][Number.parseInt(hex, 16)] ?? hex, port };
}

export function encodeAddress({ host, port }: Address, isIpv6: boolean): Buffer {
  const bytes = Buffer.alloc(isIpv6 ? 28 : 16);
  bytes[0] = isIpv6 ? families.ipv6 : families.ipv4;
  bytes.writeUInt16BE(port, 2);
  const octets = host.split('.').map(Number);
  if (!isIpv6) bytes.set(octets, 4);
  else if (host === ipv6Loopback) bytes[23] = 1;
  else if (host !== wildcard) bytes.set([0xff, 0xff, ...octets], 18);
  return bytes;
}
