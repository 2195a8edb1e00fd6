import type { NodeId } from './node-id.ts';

/** A tier of a cluster whose nodes are not all alike, such as its gateways or its storage nodes. */
export interface Role {
  readonly name: string;
  readonly nodes: readonly NodeId[];
  /** Whether clients send operations to these nodes. */
  readonly hasClients: boolean;
  /** Whether faults may choose these nodes as targets. */
  readonly hasFaults: boolean;
}

/** Returns the nodes to which clients send operations. Without roles, that is all of them. */
export function listClientNodes<Node extends { readonly id: NodeId }>(
  { traits }: { readonly traits?: { readonly roles?: readonly Role[] } },
  nodes: readonly Node[],
): readonly Node[] {
  const hidden = traits?.roles?.flatMap((role) => (role.hasClients ? [] : role.nodes)) ?? [];
  return nodes.filter(({ id }) => !hidden.includes(id));
}
