import type { Host } from '../world/program.ts';

/** What a node believes. */
export interface View {
  readonly leader: string | null;
  readonly term: number;
}

const electionMs = { usual: 600, slow: 4500 };

/**
 * The leader election of a replicated subject. It sees the whole cluster, and so needs no protocol to be
 * correct: a leader that has had no majority for the time of an election is replaced by a node that has one.
 */
export class Election {
  readonly #host: Host;
  readonly #onElected: () => void;
  readonly #views = new Map<string, View>();
  #current: View = { leader: null, term: 0 };
  #cancelTimeout: (() => void) | undefined;

  constructor(host: Host, onElected: () => void) {
    this.#host = host;
    this.#onElected = onElected;
  }

  /** The latest leader and its term, whether or not it still has a majority. */
  get current(): View {
    return this.#current;
  }

  getView(node: string): View {
    return this.#views.get(node) ?? { leader: null, term: 0 };
  }

  /** Returns the leader if it has a majority, and the node can reach it. */
  findLeader(node: string): string | undefined {
    const { leader } = this.#current;
    if (leader === null || !this.#hasMajority(leader)) return undefined;
    return this.#host.areConnected(node, leader) ? leader : undefined;
  }

  /** A process that has ended remembers only its term. */
  forget(node: string): void {
    this.#views.set(node, { ...this.getView(node), leader: null });
    if (this.#current.leader === node) this.#current = { ...this.#current, leader: null };
  }

  /** Must be called after any change of the processes or the links. */
  update(): void {
    const host = this.#host;
    const informed = host.nodes.filter((node) => this.findLeader(node) !== undefined);
    for (const node of informed) this.#views.set(node, this.#current);
    if (informed.length > 0) {
      this.#cancelTimeout?.();
      this.#cancelTimeout = undefined;
      return;
    }
    const timeoutMs = host.has('slow-elections') ? electionMs.slow : electionMs.usual;
    this.#cancelTimeout ??= host.clock.after(timeoutMs, () => this.#elect());
  }

  #elect(): void {
    const host = this.#host;
    this.#cancelTimeout = undefined;
    for (const node of host.nodes) this.forget(node);
    const candidates = host.nodes.filter((node) => this.#hasMajority(node));
    if (candidates.length === 0) return;
    const leader = host.rng.pick(candidates);
    this.#current = { leader, term: this.#current.term + 1 };
    host.recordEvent('elected', leader);
    this.update();
    this.#onElected();
  }

  #hasMajority(node: string): boolean {
    const { nodes } = this.#host;
    return 2 * nodes.filter((peer) => this.#host.areConnected(node, peer)).length > nodes.length;
  }
}
