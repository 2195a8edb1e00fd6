import type { Address } from './cluster.ts';
import type { NodeId } from './node-id.ts';

/** Names and addresses by which a service may refer to a node. It is plain data. */
export interface KnownNode {
  readonly id: NodeId;
  readonly addresses?: Readonly<Record<string, Address>>;
  /** `addresses` are those at which the other nodes reach it. */
  readonly isInternal?: boolean;
  /** Another name of the node, or its `host:port`. */
  readonly address?: string;
  /** The ports behind that name are unknown, as those of an existing cluster are. */
  readonly hasUnknownPorts?: boolean;
}
