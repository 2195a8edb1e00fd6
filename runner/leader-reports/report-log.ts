import type { NodeId } from '../../core/node-id.ts';
import type { NodeStatus, ShardStatus } from '../../core/node-status.ts';

/** One status request, on the run's clock. */
export interface Poll {
  readonly node: NodeId;
  /** Null if the node did not respond. */
  readonly status: NodeStatus | null;
  readonly askedNs: number;
  readonly answeredNs: number;
}

/** A node reported that it leads a term. */
export interface Claim {
  readonly node: NodeId;
  readonly term: number;
  readonly sinceNs: number;
  /** When the last request that repeated it was sent. Absent if it was reported only once. */
  untilNs?: number;
  /** Whether the node's previous report, a moment before, had a lower term. */
  readonly hasRaisedTerm: boolean;
}

/** A node reported the same hash for an applied index twice in a row. */
export interface AppliedState {
  readonly node: NodeId;
  readonly index: number;
  readonly hash: string;
  readonly sinceNs: number;
}

/** In a longer time, a node could apply an entry of one term and then win the next. */
const maxRaiseNs = 250e6;
/** Bounds the memory of a long run. The oldest indexes are forgotten first. */
const maxIndexes = 10_000;

/**
 * What the nodes reported about one shard. A report need not be atomic: its role may be older than
 * its term, or its index than its hash. So a fact counts only if two reports in a row have it.
 */
export class ShardLog {
  /** By term, in order of time. */
  readonly claims = new Map<number, Claim[]>();
  /** The first two states that have the same index and different hashes. */
  divergence: readonly [AppliedState, AppliedState] | undefined;
  /** Whether a term rose while its node kept leading, as that of the last applied entry does. */
  hasLaggingTerms = false;
  /** Whether any report had a hash. */
  hasHashes = false;
  /** The number of indexes at which the hashes of two nodes were compared. */
  comparedIndexes = 0;
  readonly #latest = new Map<NodeId, ShardStatus | undefined>();
  readonly #states = new Map<number, AppliedState & { isCompared?: true }>();
  readonly #lastInTermNs = new Map<string, number>();
  /** By term, the node that was alone in it without leading. */
  readonly #loneCandidates = new Map<number, NodeId>();

  /**
   * Whether terms count elections and not commits: some term had no leader, and only one node. A follower
   * that applies an entry before its leader is also alone in a term, but only for a while.
   */
  get hasElectionTerms(): boolean {
    const nodes = [...this.#latest.keys()];
    return [...this.#loneCandidates].some(
      ([term, candidate]) =>
        !this.claims.has(term) &&
        nodes.every((node) => node === candidate || !this.#lastInTermNs.has(`${node} ${term}`)),
    );
  }

  /** `status` is undefined if the node did not report on this shard. */
  add(poll: Poll, status: ShardStatus | undefined): void {
    const previous = this.#latest.get(poll.node);
    if (status === undefined && previous === undefined) return;
    this.#latest.set(poll.node, status);
    if (status === undefined) return;
    this.#addState(poll, status, previous);
    // A larger term may have been rounded.
    if (status.term <= 0 || status.term > Number.MAX_SAFE_INTEGER) return;
    this.#lastInTermNs.set(`${poll.node} ${status.term}`, poll.askedNs);
    if (status.role === 'leader') this.#addClaim(poll, status, previous);
    else if (previous?.term === status.term && this.#isCampaigning(poll.node, status))
      this.#loneCandidates.set(status.term, poll.node);
  }

  /** Returns the last time at which a node is known to have been in a term. */
  getLastInTermNs(node: NodeId, term: number): number {
    return this.#lastInTermNs.get(`${node} ${term}`) ?? -Infinity;
  }

  #addClaim(
    { node, askedNs, answeredNs }: Poll,
    { term }: ShardStatus,
    previous: ShardStatus | undefined,
  ): void {
    const claims = this.claims.get(term) ?? [];
    this.claims.set(term, claims);
    const own = claims.find((claim) => claim.node === node);
    if (own === undefined) {
      const hasRisen = previous !== undefined && previous.term > 0 && previous.term < term;
      this.hasLaggingTerms ||= hasRisen && previous.role === 'leader';
      const hasRaisedTerm =
        hasRisen && answeredNs - this.getLastInTermNs(node, previous.term) < maxRaiseNs;
      claims.push({ node, term, sinceNs: answeredNs, hasRaisedTerm });
    } else if (previous?.role === 'leader' && previous.term === term) own.untilNs = askedNs;
  }

  /** Whether a node is alone in the highest term, and cannot have it from a leader. */
  #isCampaigning(node: NodeId, { role, term }: ShardStatus): boolean {
    if (role === 'follower' || this.claims.has(term)) return false;
    const others = [...this.#latest].flatMap(([id, status]) => (id === node ? [] : [status]));
    const isBehind = (other: ShardStatus | undefined): boolean =>
      other !== undefined &&
      other.term > 0 &&
      other.term < term &&
      (role === 'candidate' || other.role !== 'leader');
    return others.length > 1 && others.every(isBehind);
  }

  #addState(
    { node, answeredNs }: Poll,
    { appliedIndex: index, stateHash: hash }: ShardStatus,
    previous: ShardStatus | undefined,
  ): void {
    if (index === undefined || hash === undefined) return;
    this.hasHashes = true;
    // A node that is still loading its data may report index 0 with any hash.
    if (index <= 0 || previous?.appliedIndex !== index || previous.stateHash !== hash) return;
    const state = { node, index, hash, sinceNs: answeredNs };
    const known = this.#states.get(index);
    if (known === undefined) {
      this.#states.set(index, state);
      const [oldest = index] = this.#states.keys();
      if (this.#states.size > maxIndexes) this.#states.delete(oldest);
      return;
    }
    if (known.hash !== hash) this.divergence ??= [known, state];
    if (known.node === node || known.isCompared) return;
    known.isCompared = true;
    this.comparedIndexes++;
  }
}

/** Collects the evidence of every status request. The saved samples have only the changes of roles. */
export class ReportLog {
  /** A cluster without shards has one, whose name is empty. */
  readonly shards = new Map<string, ShardLog>();
  readonly #answeredNs = new Map<NodeId, number>();

  add(poll: Poll): void {
    const { node, status, askedNs, answeredNs } = poll;
    // Overlapping requests may see the same instant, or return in the wrong order.
    if (askedNs < (this.#answeredNs.get(node) ?? -Infinity)) return;
    this.#answeredNs.set(node, answeredNs);
    const isElector = status !== null && status.role !== 'equal';
    const reports = new Map<string, ShardStatus>(
      isElector ? Object.entries(status.shards ?? { '': status }) : [],
    );
    for (const name of reports.keys()) {
      if (!this.shards.has(name)) this.shards.set(name, new ShardLog());
    }
    for (const [name, shard] of this.shards) shard.add(poll, reports.get(name));
  }
}
