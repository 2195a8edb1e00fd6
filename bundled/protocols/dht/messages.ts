import type { Cell } from '../cell.ts';

/** Reads a replica's version of a key. */
export interface ReadRequest {
  readonly kind: 'ask';
  readonly id: number;
  readonly key: string;
}

export interface ReadResponse {
  readonly kind: 'told';
  readonly id: number;
  readonly cell: Cell;
}

/** Asks a replica to store a version, unless it has a newer one. */
export interface StoreRequest {
  readonly kind: 'keep';
  readonly id: number;
  readonly key: string;
  readonly cell: Cell;
}

/** Confirms that the version is durable, or returns the replica's newer version in `later`. */
export interface StoreResponse {
  readonly kind: 'kept';
  readonly id: number;
  readonly later: Cell | null;
}

/** Tells a node to join or leave, on behalf of an administrator. */
export interface MembershipRequest {
  readonly kind: 'attend';
  readonly id: number;
  readonly isWanted: boolean;
}

/** Reports whether the join or leave is complete. */
export interface MembershipResponse {
  readonly kind: 'attending';
  readonly id: number;
  readonly isDone: boolean;
}

export type StoreMessage =
  | ReadRequest
  | ReadResponse
  | StoreRequest
  | StoreResponse
  | MembershipRequest
  | MembershipResponse;

/** A message between nodes: either a storage message or an overlay message. */
export type DhtMessage<Inner> =
  | StoreMessage
  | { readonly kind: 'overlay'; readonly message: Inner };
