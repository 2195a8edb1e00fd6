/** A node's name inside its cluster: `n1`, `n2`, … */
export type NodeId = string;

/** Returns the ids of a cluster of `count` nodes, in order. */
export function nodeIds(count: number): NodeId[] {
  return Array.from({ length: count }, (_, at) => `n${String(at + 1)}`);
}

export function isNodeId(text: string): boolean {
  return /^n\d+$/u.test(text);
}
