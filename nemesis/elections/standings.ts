import type { Clock } from '../../core/time/clock.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { NodeStatus } from '../../core/cluster/node-status.ts';
import type { RunControl } from '../../core/faults/run-control.ts';

/** A node's part in the elections. Reports do not reliably tell a candidate from a voter. */
export interface Standing {
  readonly role: 'leader' | 'follower';
  readonly term: number;
}

/** A report may depend on the very traffic that is held while dtest waits for it. */
const maxWaitMs = 100;

/** Tracks what the nodes report on the leadership of one shard: the first that is seen to have a leader. */
export class Standings {
  readonly #run: RunControl;
  readonly #clock: Clock;
  readonly #known = new Map<NodeId, Standing>();
  readonly #asked = new Set<NodeId>();
  readonly #terms = new Set<number>();
  #leaderTerm = 0;
  #newLeader: NodeId | undefined;
  #shard: string | undefined;
  /** The nodes that were seen to begin leading, in order. The first one led from the start. */
  leaders: NodeId[] = [];

  constructor(run: RunControl, clock: Clock) {
    this.#run = run;
    this.#clock = clock;
  }

  /** Returns the node's latest report, if it has given one. */
  get(node: NodeId): Standing | undefined {
    return this.#known.get(node);
  }

  /** Asks the nodes that owe no earlier response, and waits briefly for them. */
  async refresh(nodes: readonly NodeId[]): Promise<void> {
    const due = [...new Set(nodes)].filter((node) => !this.#asked.has(node));
    const { promise: late, resolve } = Promise.withResolvers<undefined>();
    const cancel = this.#clock.after(maxWaitMs, () => resolve(undefined));
    await Promise.race([Promise.all(due.map((node) => this.#ask(node))), late]);
    cancel();
  }

  /** Begins the list of leaders with the node that claims the highest term, and returns it. */
  adoptLeader(): NodeId | undefined {
    const claims = [...this.#known].filter(([, { role }]) => role === 'leader');
    const [leader, standing] = claims.sort(([, one], [, other]) => other.term - one.term)[0] ?? [];
    this.leaders = leader === undefined ? [] : [leader];
    this.#leaderTerm = standing?.term ?? 0;
    this.#newLeader = undefined;
    return leader;
  }

  /** Counts the terms that have begun since that of the latest leader. */
  countTermsWithoutLeader(): number {
    return [...this.#terms].filter((term) => term > this.#leaderTerm).length;
  }

  /** Returns the node that has begun to lead since the last call, if any has. */
  takeNewLeader(): NodeId | undefined {
    const node = this.#newLeader;
    this.#newLeader = undefined;
    return node;
  }

  async #ask(node: NodeId): Promise<void> {
    this.#asked.add(node);
    const status = await this.#run.inspect(node);
    this.#asked.delete(node);
    if (status !== null) this.#record(node, status);
  }

  #record(node: NodeId, { shards, ...whole }: NodeStatus): void {
    this.#shard ??= Object.keys(shards ?? {}).find((name) => shards?.[name]?.role === 'leader');
    const { role, term = 0 } = (this.#shard === undefined ? whole : shards?.[this.#shard]) ?? {};
    const before = this.#known.get(node);
    this.#terms.add(term);
    if (role !== 'leader') {
      this.#known.set(node, { role: 'follower', term });
      return;
    }
    this.#known.set(node, { role, term });
    // Some systems report a new leader's term only once it has committed something.
    if (before?.role !== 'leader' || (term !== before.term && node !== this.leaders.at(-1))) {
      this.#newLeader = node;
      this.leaders.push(node);
      this.#leaderTerm = term;
      this.#run.recordStatus();
    }
  }
}
