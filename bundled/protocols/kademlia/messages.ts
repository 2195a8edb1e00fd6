import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Fields, hasFields, isBoolean, isStringArray, isNatural } from '../fields.ts';
import type { Point } from '../dht/overlay.ts';

/**
 * FIND_NODE in the paper: asks for the contacts closest to a point. Also serves as a liveness
 * probe.
 */
export interface FindNodeRequest {
  readonly kind: 'find';
  readonly id: number;
  readonly point: Point;
  /** Whether the sender is a member, and so may be added as a contact. */
  readonly isIn: boolean;
}

export interface FindNodeResponse {
  readonly kind: 'near';
  readonly id: number;
  readonly isIn: boolean;
  /** Closest first. */
  readonly nodes: readonly NodeId[];
}

export type KademliaMessage = FindNodeRequest | FindNodeResponse;

const fields: Fields<KademliaMessage['kind']> = {
  find: { id: isNatural, point: isNatural, isIn: isBoolean },
  near: { id: isNatural, isIn: isBoolean, nodes: isStringArray },
};

/** Checks that an untrusted value is a Kademlia message of a known kind with valid fields. */
export function isKademliaMessage(value: unknown): value is KademliaMessage {
  return hasFields(value, fields);
}
