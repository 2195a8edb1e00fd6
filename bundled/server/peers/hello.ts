import type { NodeId } from '../../../core/cluster/node-id.ts';

export const magic = 'dtest-peer';
export const version = 1;

/**
 * The handshake: source, destination and cluster name. `cluster` keeps different clusters apart.
 */
export interface Hello {
  readonly cluster: string;
  readonly from: NodeId;
  readonly to: NodeId;
}

/** A received handshake, before validation. */
export interface UnverifiedHello {
  readonly magic?: unknown;
  readonly version?: unknown;
  readonly cluster?: unknown;
  readonly from?: unknown;
  readonly to?: unknown;
}

/** The identified peer, or the reason for rejecting it. */
export type HandshakeResult =
  | { readonly kind: 'known'; readonly from: NodeId }
  | { readonly kind: 'stranger'; readonly reason: string };

/** Validates a peer's handshake, and returns its identity or the reason for rejecting it. */
export function validateHello(
  hello: UnverifiedHello | null,
  self: NodeId,
  nodes: readonly NodeId[],
  cluster: string,
): HandshakeResult {
  const reject = (reason: string): HandshakeResult => ({ kind: 'stranger', reason });
  if (hello?.magic !== magic) return reject(`expected a hello of ${magic}`);
  const { version: theirs, from, to } = hello;
  if (theirs !== version) {
    return reject(`expected version ${version}, got ${String(theirs).slice(0, 20)}`);
  }
  if (hello.cluster !== cluster) return reject('expected a member of the same cluster');
  if (to !== self) return reject(`expected a caller for ${self}, got one for another node`);
  if (typeof from !== 'string' || from === self || !nodes.includes(from)) {
    return reject(`expected one of the nodes ${nodes.join(', ')} other than ${self}`);
  }
  return { kind: 'known', from };
}
