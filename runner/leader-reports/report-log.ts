import type { NodeId } from '../../core/cluster/node-id.ts';
import type { IncarnationStart } from '../../core/cluster/incarnation-start.ts';
import type { LeaderReports, NodeStatus, ShardStatus } from '../../core/cluster/node-status.ts';

/** One status request, on the run's clock. */
export interface Poll {
  readonly node: NodeId;
  /** Null if the node did not respond. */
  readonly status: NodeStatus | null;
  readonly askedNs: number;
  readonly answeredNs: number;
  /** Identifies the process that was asked, if dtest started it. */
  readonly start?: IncarnationStart | undefined;
}

/** A node reported that it leads a term. A further report can only extend a claim. */
export interface Claim {
  readonly node: NodeId;
  readonly term: number;
  /** When the first such response arrived. */
  readonly sinceNs: number;
  /** When the last such request was sent. It precedes `sinceNs` unless the claim was repeated. */
  untilNs: number;
  /** Whether the node had reported this term without leading, so its role is not an old one. */
  isNew: boolean;
}

/** The hash that a node reported for an applied index. */
export interface AppliedState {
  readonly node: NodeId;
  readonly index: number;
  readonly hash: string;
  readonly sinceNs: number;
}

export type StatePair = readonly [AppliedState, AppliedState];

/** Bounds the memory of a long run. The oldest indexes are forgotten first. */
const maxIndexes = 100_000;

/** What the nodes reported about one shard. Polls are added in the order of their responses. */
export class ShardLog {
  /** By term, in order of time. */
  readonly claims = new Map<number, Claim[]>();
  /** The first two states that have the same index and different hashes. */
  divergence: StatePair | undefined;
  /** Two such states that did not change while the healed cluster was idle. */
  lastingDivergence: StatePair | undefined;
  /** The first event which showed that a term can lag behind its role, as a clause. */
  termLag: string | undefined;
  /** The first event which showed that a hash can lag behind its index, as a clause. */
  hashLag: string | undefined;
  readonly nodesWithHashes = new Set<NodeId>();
  /** The number of indexes at which the hashes of two nodes were compared. */
  comparedIndexes = 0;
  readonly #declared: LeaderReports;
  readonly #latest = new Map<NodeId, { poll: Poll; status: ShardStatus | undefined }>();
  readonly #states = new Map<
    number,
    { first: AppliedState; trusted?: AppliedState; isCompared?: true }
  >();
  readonly #lastInTermNs = new Map<string, number>();
  readonly #firstFollowingNs = new Map<string, number>();
  readonly #lastFollowingNs = new Map<string, number>();

  constructor(declared: LeaderReports) {
    this.#declared = declared;
  }

  /** `status` is undefined if the node did not report on this shard. */
  add(poll: Poll, status: ShardStatus | undefined): void {
    const latest = this.#latest.get(poll.node);
    // Overlapping requests may see the same instant, or return in the wrong order.
    const isNext = latest === undefined || poll.askedNs >= latest.poll.answeredNs;
    if (isNext) this.#latest.set(poll.node, { poll, status });
    if (status === undefined) return;
    const previous = isNext && latest?.poll.start === poll.start ? latest?.status : undefined;
    this.#addState(poll, status, previous);
    this.#addTerm(poll, status, previous);
  }

  /** Returns the last time at which a node is known to have been in a term. */
  getLastInTermNs(node: NodeId, term: number): number {
    return this.#lastInTermNs.get(`${node} ${term}`) ?? -Infinity;
  }

  /** Returns the last time at which a node was in a term without leading it. */
  getLastFollowingNs(node: NodeId, term: number): number {
    return this.#lastFollowingNs.get(`${node} ${term}`) ?? -Infinity;
  }

  #addTerm(
    { node, askedNs, answeredNs }: Poll,
    { role, term }: ShardStatus,
    previous: ShardStatus | undefined,
  ): void {
    // A larger term may have been rounded.
    if (term <= 0 || term > Number.MAX_SAFE_INTEGER || this.#declared.term === 'approximate')
      return;
    const key = `${node} ${term}`;
    this.#lastInTermNs.set(key, Math.max(askedNs, this.getLastInTermNs(node, term)));
    if (role !== 'leader') {
      if (!this.#firstFollowingNs.has(key)) this.#firstFollowingNs.set(key, answeredNs);
      this.#lastFollowingNs.set(key, askedNs);
      return;
    }
    // A term that lags is that of an earlier leader. Its own term also rises if a leader is elected again between two reports.
    const firstClaimant = this.claims.get(previous?.term ?? 0)?.[0]?.node ?? node;
    if (previous?.role === 'leader' && previous.term < term && firstClaimant !== node)
      this.termLag ??= `the term of ${node} rose from ${previous.term} to ${term} while it kept leading`;
    const claims = this.claims.get(term) ?? [];
    this.claims.set(term, claims);
    const isNew = (this.#firstFollowingNs.get(key) ?? Infinity) <= askedNs;
    const own = claims.find((claim) => claim.node === node);
    if (own === undefined)
      claims.push({ node, term, sinceNs: answeredNs, untilNs: askedNs, isNew });
    else {
      own.untilNs = Math.max(own.untilNs, askedNs);
      own.isNew ||= isNew;
    }
  }

  #addState(
    { node, answeredNs }: Poll,
    { appliedIndex: index, stateHash: hash }: ShardStatus,
    previous: ShardStatus | undefined,
  ): void {
    if (index === undefined || hash === undefined) return;
    // A node that is still loading its data may report index 0 with any hash.
    if (index <= 0) return;
    this.nodesWithHashes.add(node);
    const state = { node, index, hash, sinceNs: answeredNs };
    const known = this.#states.get(index) ?? { first: state };
    this.#states.set(index, known);
    const [oldest = index] = this.#states.size > maxIndexes ? this.#states.keys() : [];
    if (oldest !== index) this.#states.delete(oldest);

    const hasStayed = previous?.appliedIndex === index && previous.stateHash !== undefined;
    if (hasStayed && previous.stateHash !== hash)
      this.hashLag ??= `the hash of ${node} changed while it stayed at index ${index}`;
    // Without a declaration, one report may have its index and its hash from two moments.
    const { hash: meaning } = this.#declared;
    const isRepeated = hasStayed && previous.stateHash === hash;
    const isTrusted = meaning === 'exact' || (meaning === undefined && isRepeated);
    if (isTrusted) {
      known.trusted ??= state;
      if (known.trusted.hash !== hash) this.divergence ??= [known.trusted, state];
    }
    if (known.isCompared || known.first.node === node) return;
    if (!isTrusted && !isRepeated && known.first.hash !== hash) return;
    known.isCompared = true;
    this.comparedIndexes++;
  }
}

/** In how many terms the claims to lead were compared, and at how many indexes the state hashes. */
export type ComparedReports = Readonly<Record<'terms' | 'hashes', number>>;

/** Collects the evidence of every status request. The saved samples have only the changes of roles. */
export class ReportLog {
  /** A cluster without shards has one, whose name is empty. */
  readonly shards = new Map<string, ShardLog>();
  readonly declared: LeaderReports;
  /** Whether any report had an applied index. */
  hasIndexes = false;

  constructor(declared: LeaderReports = {}) {
    this.declared = declared;
  }

  add(poll: Poll): void {
    const { status } = poll;
    const isElector = status !== null && status.role !== 'equal';
    const reports = new Map<string, ShardStatus>(
      isElector ? Object.entries(status.shards ?? { '': status }) : [],
    );
    for (const [name, { appliedIndex }] of reports) {
      this.hasIndexes ||= appliedIndex !== undefined;
      if (!this.shards.has(name)) this.shards.set(name, new ShardLog(this.declared));
    }
    for (const [name, shard] of this.shards) shard.add(poll, reports.get(name));
  }

  countCompared(): ComparedReports {
    const all = [...this.shards.values()];
    return {
      terms: all.reduce((sum, { claims }) => sum + claims.size, 0),
      hashes: all.reduce((sum, { comparedIndexes }) => sum + comparedIndexes, 0),
    };
  }
}
