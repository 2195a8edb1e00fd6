import type { NodeId } from '../../core/cluster/node-id.ts';

/** A node of a sharded system may redirect a few keys in a row, and answer the next one itself. */
const minRedirects = 8;

/** Tracks which nodes have answered the reads that each node was asked for. */
export class Redirects {
  readonly #responders = new Map<NodeId, { readonly names: Set<string>; count: number }>();

  /** Records a successful read. `answeredBy` is absent if the client saw no redirect. */
  add(node: NodeId, answeredBy: string = node): void {
    const responders = this.#responders.get(node) ?? { names: new Set<string>(), count: 0 };
    this.#responders.set(node, responders);
    responders.names.add(answeredBy);
    responders.count++;
  }

  /**
   * Whether a node has redirected all of its reads to one node, which has answered all of its own.
   * A node that forwards reads without telling its client looks like a replica, and counts as one.
   */
  onlyRedirects(node: NodeId): boolean {
    const target = this.#findOnlyResponder(node);
    return (
      target !== undefined &&
      target !== node &&
      this.#findOnlyResponder(target) === target &&
      (this.#responders.get(node)?.count ?? 0) >= minRedirects
    );
  }

  #findOnlyResponder(node: NodeId): string | undefined {
    const [first, second] = this.#responders.get(node)?.names ?? [];
    return second === undefined ? first : undefined;
  }
}
