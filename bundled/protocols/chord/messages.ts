import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Point } from '../dht/overlay.ts';
import {
  type Fields,
  hasFields,
  isBoolean,
  isStringArray,
  isNatural,
  isString,
} from '../fields.ts';

/** Asks for the owner of a point, or for nodes closer to it. */
export interface FindRequest {
  readonly kind: 'find';
  readonly id: number;
  readonly point: Point;
}

export interface FindResponse {
  readonly kind: 'step';
  readonly id: number;
  /** Whether the responder is a member of a ring. */
  readonly isIn: boolean;
  /** Whether `nodes` is the owner followed by its successors. */
  readonly isLast: boolean;
  readonly nodes: readonly NodeId[];
}

/** Asks for a node's predecessor and successors. Also serves as a liveness probe. */
export interface NeighborsRequest {
  readonly kind: 'look';
  readonly id: number;
}

export interface NeighborsResponse {
  readonly kind: 'view';
  readonly id: number;
  readonly isIn: boolean;
  readonly predecessor: NodeId | null;
  readonly successors: readonly NodeId[];
}

/** Tells a node's successor that the sender may be its predecessor. */
export interface Notify {
  readonly kind: 'notify';
}

export type ChordMessage =
  | FindRequest
  | FindResponse
  | NeighborsRequest
  | NeighborsResponse
  | Notify;

const fields: Fields<ChordMessage['kind']> = {
  find: { id: isNatural, point: isNatural },
  step: { id: isNatural, isIn: isBoolean, isLast: isBoolean, nodes: isStringArray },
  look: { id: isNatural },
  view: {
    id: isNatural,
    isIn: isBoolean,
    predecessor: (value) => value === null || isString(value),
    successors: isStringArray,
  },
  notify: {},
};

/** Checks that an untrusted value is a Chord message of a known kind with valid fields. */
export function isChordMessage(value: unknown): value is ChordMessage {
  return hasFields(value, fields);
}
