// Walks a simulated program from one quorum to the next.
//
// A quorum system is safe because two successive quorums share a node, the pivot. Suppose that n1
// leads n1 and n2, while n3 is cut off. One handover cuts off n1, restarts n2, and reconnects n3.
// Everything now depends on the votes, promises and entries that n2 has kept.
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { AmbushStep } from '../../core/faults/ambush.ts';
import type {
  HandoverControl,
  HandoverHit,
  HitMoment,
  QuorumChange,
} from '../../core/faults/handover.ts';
import type { RunControl } from '../../core/faults/run-control.ts';
import type { Rng } from '../../core/math/rng.ts';
import { defaultElectionMs } from '../../core/simulation/environment.ts';
import type { Clock } from '../../core/time/clock.ts';
import { Standings } from '../elections/standings.ts';
import { type HandoverStyle, drawHandover } from './choices.ts';

export interface WalkOptions extends HandoverStyle {
  readonly cluster: HandoverControl;
  readonly run: RunControl;
  readonly clock: Clock;
  /** Aborts when the fault's time is over. */
  readonly signal: AbortSignal;
  readonly nodes: readonly NodeId[];
  readonly cutSize: number;
  readonly rng: Rng;
}

/** Durations, in elections. */
const lengths = {
  /** For how long a quorum serves, while the nodes outside fall behind. */
  serving: [0.3, 0.3, 0.5, 1, 2],
  /** The time in which operations end, and reach every replica. */
  draining: 0.3,
  /** After this time, a node that is cut off has begun an election. */
  quiet: 1.5,
  /** A hung disk outlasts the usual timeouts between nodes, after which they repeat their requests. */
  hungDisk: 2.5,
  /** The longest wait for the moment of a hit, which may have to outlast a split vote. */
  election: 3,
  poll: 0.05,
} as const;

const outcomes: Readonly<Record<HandoverHit['action'], string>> = {
  kill: 'killed',
  power: 'lost power',
  pause: 'paused',
  stall: 'stalled in part',
};

export class QuorumWalk {
  readonly steps: AmbushStep[] = [];
  readonly #options: WalkOptions;
  readonly #electionMs: number;
  readonly #startNs: number;
  #outside: readonly NodeId[] = [];
  #hasNewNodes = false;

  constructor(options: WalkOptions) {
    this.#options = options;
    this.#electionMs = options.run.electionMs ?? defaultElectionMs;
    this.#startNs = options.clock.nowNs();
  }

  /** Resolves with the number of handovers. */
  async run(): Promise<number> {
    const { run, signal, rng, isQuiet } = this.#options;
    for (let handovers = 0; ; handovers++) {
      const sides = { quorum: this.#listQuorum(), outside: this.#outside };
      await run.waitForProgress({ ...sides, hasNewNodes: this.#hasNewNodes }, signal);
      if (isQuiet) this.#cutOff([]);
      await this.#sleep(rng.pick(lengths.serving));
      try {
        if (isQuiet) await this.#cutOffQuietly();
        if (signal.aborted) return handovers;
        await this.#handOver();
      } finally {
        run.clients.resume();
      }
    }
  }

  /** Resolves when the new cut is complete, and no hit is left to come. */
  async #handOver(): Promise<void> {
    const { run, clock, rng, hits, cutSize } = this.#options;
    const kind = rng.pick(hits);
    const leader = await this.#findLeader();
    const sides = { quorum: this.#listQuorum(), outside: this.#outside };
    const options = { ...sides, leader, cutSize, electionMs: this.#electionMs };
    const { hit, moment, ...change } = drawHandover(kind, options, rng);
    if (kind === 'hung-disk') await this.#hangDisk(hit.node);
    this.#changeQuorum(change);
    if (moment === undefined) this.#hit(hit);
    const lateHit = moment && this.#hitAt(moment, hit);
    run.clients.resume();
    await clock.sleep(Math.max(change.joinAfterMs, change.bridgeMs), run.signal);
    await lateHit;
  }

  /**
   * Cuts off followers while no update is sent. In Raft, a node that has missed an entry cannot be
   * elected, so only these can test whether the pivot gives its vote too soon.
   */
  async #cutOffQuietly(): Promise<void> {
    const { run, rng, nodes, cutSize } = this.#options;
    run.clients.suspendUpdates();
    await this.#sleep(lengths.draining);
    const leader = await this.#findLeader();
    this.#cutOff(rng.shuffle(nodes.filter((node) => node !== leader)).slice(0, cutSize));
    await this.#sleep(lengths.quiet);
  }

  /** The quorum needs this node, so an update that is acknowledged meanwhile has too few copies on disk. */
  async #hangDisk(node: NodeId): Promise<void> {
    const { run, clock } = this.#options;
    const durationMs = lengths.hungDisk * this.#electionMs;
    const endNs = clock.nowNs() + 1e6 * durationMs;
    this.#hit({
      action: 'stall',
      node,
      // The power must fail before the syncs return.
      durationMs: durationMs + this.#electionMs,
      part: 'sync',
      oneIn: 1,
      maxThreads: Infinity,
    });
    // Earlier syncs may still lead to acknowledgments.
    await this.#sleep(lengths.draining);
    const acknowledged = run.clients.countAcknowledged();
    while (run.clients.countAcknowledged() === acknowledged && clock.nowNs() < endNs)
      await clock.sleep(lengths.poll * this.#electionMs);
  }

  /** Cuts off exactly these nodes, without a hit. */
  #cutOff(leaving: readonly NodeId[]): void {
    if (this.#options.signal.aborted) return;
    const staying = this.#listQuorum().filter((node) => !leaving.includes(node));
    this.#changeQuorum({ leaving, staying, joining: this.#outside, joinAfterMs: 0, bridgeMs: 0 });
  }

  #changeQuorum(change: QuorumChange): void {
    const { leaving, joining } = change;
    const others = joining.length === 0 ? '' : `, and ${joining.join(' and ')} reconnected`;
    if (leaving.length > 0 && !this.#admit(leaving, `cut off${others}`)) return;
    this.#options.cluster.changeQuorum(change);
    this.#outside = leaving;
    this.#hasNewNodes = joining.length > 0;
    if (joining.length > 0) this.#record({ step: `${joining.join(' and ')} reconnected` });
    for (const node of leaving) this.#record({ step: `${node} cut off`, node, action: 'isolate' });
  }

  #hit(hit: HandoverHit): void {
    const { node, action } = hit;
    if (!this.#admit([node], outcomes[action])) return;
    this.#options.cluster.hitNode(hit);
    this.#record({ step: `${node} ${outcomes[action]}`, node, action });
  }

  /** Gives up if the node has no such event, as one without data files never syncs. */
  async #hitAt(moment: HitMoment, hit: HandoverHit): Promise<void> {
    const { cluster, clock, signal } = this.#options;
    let endNs = clock.nowNs() + 1e6 * lengths.election * this.#electionMs;
    const cancel = cluster.watchNode(hit.node, moment, () => {
      this.#hit(hit);
      endNs = clock.nowNs();
    });
    while (clock.nowNs() < endNs && !signal.aborted) await this.#sleep(lengths.poll);
    cancel();
  }

  #admit(nodes: readonly NodeId[], what: string): boolean {
    const text = `${nodes.join(' and ')} ${what} (handover)`;
    return this.#options.run.admitAct?.({ kind: 'ambush', nodes, text }) !== false;
  }

  async #findLeader(): Promise<NodeId | undefined> {
    const standings = new Standings(this.#options.run, this.#options.clock);
    await standings.refresh(this.#listQuorum());
    return standings.adoptLeader();
  }

  #listQuorum(): NodeId[] {
    return this.#options.nodes.filter((node) => !this.#outside.includes(node));
  }

  #record(step: Omit<AmbushStep, 'afterMs'>): void {
    const afterMs = Math.round((this.#options.clock.nowNs() - this.#startNs) / 1e6);
    this.steps.push({ afterMs, ...step });
  }

  #sleep(elections: number): Promise<void> {
    return this.#options.clock.sleep(elections * this.#electionMs, this.#options.signal);
  }
}
