import { type NodeId, nodeIds } from '../../../core/cluster/node-id.ts';
import type { Administration } from '../../../core/protocol/protocol.ts';
import { type Rng, rngOf } from '../../../core/math/rng.ts';
import type { Command } from '../consensus.ts';
import { Ledger, type Proposal, type ReadRequest } from './ledger.ts';
import { type NodeOptions, type RangeMs, type SentMessage, TestNode } from './node.ts';
import { InvariantViolation } from './violation.ts';

/** Options of a test cluster. By default, a message and a sync take 1 ms each. */
export interface ClusterOptions<State, Message> extends NodeOptions<State, Message> {
  readonly nodes: number;
  readonly delayMs?: RangeMs;
  /**
   * Whether to check that reads are linearizable. Disable it for deliberately unsafe reads.
   * Default: true.
   */
  readonly linearizableReads?: boolean;
  /** Protocol-specific invariants. */
  readonly invariants?: readonly StepInvariant<State>[];
}

/**
 * A property that must hold after every step. The invariants of `core/protocol/invariant.ts` fit this
 * interface.
 */
interface StepInvariant<State> {
  readonly name: string;
  /**
   * Starts checking one run. `check` is called after each step of any node with the kind of input,
   * and returns a violation or null. It must not modify the state.
   */
  watch(): { check(node: NodeId, state: State, input: string): string | null };
}

/** Stops a protocol whose messages multiply without bound. */
const maxPendingEvents = 100_000;

/**
 * An in-memory cluster of a consensus protocol on virtual time, in which a seed determines the
 * execution. Its links are directed and preserve order, like TCP.
 */
export class TestCluster<State, Message> {
  readonly options: ClusterOptions<State, Message>;
  readonly ids: readonly NodeId[];
  readonly ledger: Ledger;
  /** Every message so far, including those that were dropped. */
  readonly sent: SentMessage<Message>[] = [];
  nowMs = 0;
  /** In the order of time. Simultaneous events run in insertion order. */
  readonly #events: { readonly atMs: number; readonly action: () => void }[] = [];
  readonly #cutLinks = new Set<string>();
  readonly #lastArrivalMs = new Map<string, number>();
  readonly #linkRng: Rng;
  readonly #watches;
  readonly #nodes: readonly TestNode<State, Message>[];

  constructor(options: ClusterOptions<State, Message>) {
    const { seed, nodes, invariants = [], linearizableReads = true } = options;
    const rng = rngOf(seed, 'cluster');
    this.options = options;
    this.ids = nodeIds(nodes);
    this.ledger = new Ledger({ linearizableReads });
    this.#linkRng = rng.split('links');
    this.#watches = invariants.map((each) => ({ name: each.name, watch: each.watch() }));
    this.#nodes = this.ids.map((id) => new TestNode(id, this, rng.split(id)));
    for (const node of this.#nodes) node.start();
  }

  node(id: NodeId): TestNode<State, Message> {
    const node = this.#nodes.find((each) => each.id === id);
    if (node === undefined) throw new Error(`expected one of ${this.ids.join(', ')}, got ${id}`);
    return node;
  }

  others(id: NodeId): readonly NodeId[] {
    return this.ids.filter((each) => each !== id);
  }

  /** Returns the running leader with the highest term, or undefined. */
  leader(): NodeId | undefined {
    let best: { readonly id: NodeId; readonly term: number } | undefined;
    for (const node of this.#nodes) {
      const status = node.status();
      if (status?.role !== 'leader' || status.term <= (best?.term ?? -1)) continue;
      best = { id: node.id, term: status.term };
    }
    return best?.id;
  }

  propose(node: NodeId, command: Command): Proposal {
    const proposal = this.ledger.addProposal(command);
    this.node(node).input({ kind: 'propose', id: proposal.id, command });
    return proposal;
  }

  read(node: NodeId): ReadRequest {
    const commitIndexes = this.#nodes.map((each) => each.status()?.commitIndex ?? 0);
    const read = this.ledger.addRead(node, Math.max(this.ledger.height, ...commitIndexes));
    this.node(node).input({ kind: 'read', id: read.id });
    return read;
  }

  /** Requests a membership change or leadership transfer. The response is ignored. */
  administer(node: NodeId, request: Administration): void {
    this.node(node).input({ kind: 'administer', id: this.ledger.addAdminRequest(), request });
  }

  /** Cuts a directed link. Its messages are dropped, including those in flight. */
  cut(from: NodeId, to: NodeId): void {
    this.#cutLinks.add(linkName(from, to));
  }

  heal(from: NodeId, to: NodeId): void {
    this.#cutLinks.delete(linkName(from, to));
  }

  /** Cuts the links between a node and these others, or all others, in both directions. */
  isolate(node: NodeId, others = this.others(node)): void {
    for (const other of others) {
      this.cut(node, other);
      this.cut(other, node);
    }
  }

  runFor(durationMs: number): void {
    const untilMs = this.nowMs + durationMs;
    while (this.#runNext(untilMs));
  }

  /** Runs until the condition holds. Throws, naming what was awaited, if the deadline passes first. */
  runUntil(awaited: string, reached: () => boolean, withinMs: number): void {
    const untilMs = this.nowMs + withinMs;
    while (!reached()) {
      if (this.#runNext(untilMs)) continue;
      throw new InvariantViolation('progress', `expected ${awaited} within ${withinMs} ms`);
    }
  }

  schedule(atMs: number, action: () => void): void {
    const place = this.#events.findLastIndex((event) => event.atMs <= atMs) + 1;
    this.#events.splice(place, 0, { atMs, action });
  }

  send(sent: SentMessage<Message>): void {
    const { from, to, message } = sent;
    const link = linkName(from, to);
    this.sent.push(sent);
    if (this.#cutLinks.has(link)) return;
    const [lowMs, highMs] = this.options.delayMs ?? [1, 1];
    const delayMs = lowMs + this.#linkRng.float() * (highMs - lowMs);
    const atMs = Math.max(this.nowMs + delayMs, this.#lastArrivalMs.get(link) ?? 0);
    this.#lastArrivalMs.set(link, atMs);
    this.schedule(atMs, () => {
      if (!this.#cutLinks.has(link)) this.node(to).input({ kind: 'message', from, message });
    });
  }

  checkInvariants(node: NodeId, state: State, input: string): void {
    for (const { name, watch } of this.#watches) {
      const violation = watch.check(node, state, input);
      if (violation !== null)
        throw new InvariantViolation(name, `${violation} at ${this.nowMs} ms`);
    }
  }

  /** Runs the next event. If none is due by `untilMs`, advances the clock to it and returns false. */
  #runNext(untilMs: number): boolean {
    const [event] = this.#events;
    if (event === undefined || event.atMs > untilMs) {
      this.nowMs = untilMs;
      return false;
    }
    if (this.#events.length > maxPendingEvents) {
      const detail = `expected at most ${maxPendingEvents} pending events, got ${this.#events.length}`;
      throw new InvariantViolation('bounded traffic', detail);
    }
    this.#events.shift();
    this.nowMs = Math.max(this.nowMs, event.atMs);
    event.action();
    return true;
  }
}

function linkName(from: NodeId, to: NodeId): string {
  return `${from}>${to}`;
}
