import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { Counters, ProtocolStatus } from '../../../core/protocol/protocol.ts';
import type { Rng } from '../../../core/math/rng.ts';
import type { Consensus, ConsensusInput } from '../consensus.ts';
import { Disk } from './disk.ts';
import { Host } from './host.ts';
import type { Ledger } from './ledger.ts';
import { Machine } from './machine.ts';
import { InvariantViolation } from './violation.ts';

/** An inclusive range of milliseconds to sample from. */
export type RangeMs = readonly [low: number, high: number];

export interface NodeOptions<State, Message> {
  readonly consensus: Consensus<State, Message>;
  readonly seed: number;
  readonly settings?: Readonly<Record<string, string>>;
  readonly fsyncMs?: RangeMs;
  /** Number of applied entries between compactions. Default: never. */
  readonly compactEvery?: number;
}

export interface SentMessage<Message> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
}

/** What a node needs from its cluster. */
interface Cluster<State, Message> {
  readonly options: NodeOptions<State, Message>;
  readonly ids: readonly NodeId[];
  readonly ledger: Ledger;
  readonly nowMs: number;
  schedule(atMs: number, action: () => void): void;
  send(sent: SentMessage<Message>): void;
  /** Called after each step. `input` is the kind of its input. */
  checkInvariants(node: NodeId, state: State, input: string): void;
}

/** A node of the test cluster, with its own clock. Its disk survives crashes. */
export class TestNode<State, Message> {
  readonly id: NodeId;
  machine = new Machine();
  readonly #cluster: Cluster<State, Message>;
  readonly #rng: Rng;
  readonly #disk = new Disk();
  /** How far the node's clock is ahead of the cluster's. */
  readonly #offsetMs: number;
  #host: Host<State, Message> | undefined;
  /** The actions that wait until the node resumes, or null if it is not paused. */
  #deferred: (() => void)[] | null = null;
  #isSyncing = false;
  /** When the next tick is due on the node's clock. */
  #tickAtMs = Infinity;
  /** The wake-up time of the last tick, or -Infinity if it was for deferred work. */
  #tickedForMs = 0;
  /** The latest time that the node's clock has shown. Rounding must not move it backwards. */
  #shownMs = 0;

  constructor(id: NodeId, cluster: Cluster<State, Message>, rng: Rng) {
    this.id = id;
    this.#cluster = cluster;
    this.#rng = rng;
    this.#offsetMs = 1000 * rng.int(0, 1000);
  }

  /** Undefined while the node is down. */
  get state(): State | undefined {
    return this.#host?.state;
  }

  status(): ProtocolStatus | undefined {
    return this.#host && this.#cluster.options.consensus.status(this.#host.state);
  }

  counters(): Counters {
    return this.#host ? this.#cluster.options.consensus.counters(this.#host.state) : {};
  }

  /** Returns the time on the node's clock. */
  localMs(): number {
    this.#shownMs = Math.max(this.#shownMs, this.#offsetMs + this.#cluster.nowMs);
    return this.#shownMs;
  }

  /** Delivers an input. It is lost if the node is down, and deferred while it is paused. */
  input(input: ConsensusInput<Message>): void {
    this.#whileUp((host) => host.input(input))();
  }

  /** Starts the node from its durable state, if it is down. */
  start(): void {
    if (this.#host !== undefined) return;
    const { id } = this;
    const { options, ids, ledger } = this.#cluster;
    const { consensus, settings = {}, seed, compactEvery = Infinity } = options;
    this.#host = new Host<State, Message>({
      consensus,
      settings,
      compactEvery,
      self: id,
      nodes: ids,
      seed: seed * 1000 + this.#rng.int(0, 999),
      disk: this.#disk,
      callbacks: {
        nowMs: () => this.localMs(),
        send: (to, message) => this.#cluster.send({ from: id, to, message }),
        wrote: () => this.#beginSync(),
        applied: (entry, after) => ledger.recordApplied(id, entry, after),
        restored: (_, after) => ledger.recordRestored(id, this.machine.commands, after),
        answered: (response) => ledger.recordResponse(response),
        stepped: (state, input) => this.#afterStep(state, input),
      },
    });
    this.machine = this.#host.machine;
    ledger.recordRestored(id, this.machine.commands, 0);
    this.#scheduleTick(this.#host.state);
  }

  /** Crashes the node. Unsynced records are lost, except the first `keepRecords`. */
  crash(keepRecords = 0): void {
    this.#host = undefined;
    this.#disk.crash(keepRecords);
    this.#deferred = null;
    this.#isSyncing = false;
    this.#tickAtMs = Infinity;
  }

  pause(): void {
    this.#deferred ??= [];
  }

  resume(): void {
    for (const action of this.#deferred ?? []) this.#cluster.schedule(this.#cluster.nowMs, action);
    this.#deferred = null;
  }

  /** Wraps an action so that it is dropped after a crash, and deferred while the node is paused. */
  #whileUp(action: (host: Host<State, Message>) => void): () => void {
    const host = this.#host;
    const guarded = (): void => {
      if (host === undefined || host !== this.#host) return;
      if (this.#deferred === null) action(host);
      else this.#deferred.push(guarded);
    };
    return guarded;
  }

  /** Only one sync runs at a time. Writes made meanwhile share the next. */
  #beginSync(): void {
    const { synced, written } = this.#disk;
    if (this.#isSyncing || synced === written) return;
    this.#isSyncing = true;
    const { nowMs, options } = this.#cluster;
    const [lowMs, highMs] = options.fsyncMs ?? [1, 1];
    const finish = this.#whileUp((host) => {
      this.#isSyncing = false;
      host.sync(written);
      this.#beginSync();
    });
    this.#cluster.schedule(nowMs + lowMs + this.#rng.float() * (highMs - lowMs), finish);
  }

  #afterStep(state: State, input: string): void {
    const wakeAtMs = this.#cluster.options.consensus.wakeAt(state);
    // A tick may defer work to the end of the turn, which does not count as a timer.
    const isDue = wakeAtMs !== -Infinity && wakeAtMs <= this.localMs();
    if (input === 'tick' && this.#tickedForMs !== -Infinity && isDue) {
      const detail = `${this.id} was ticked at ${this.localMs()} and asks again for ${wakeAtMs}`;
      throw new InvariantViolation('wake-up', detail);
    }
    this.#scheduleTick(state);
    this.#cluster.checkInvariants(this.id, state, input);
  }

  /** Schedules a tick. If it is obsolete when it fires, it schedules the next one. */
  #scheduleTick(state: State): void {
    const { nowMs, options } = this.#cluster;
    const wakeAtMs = options.consensus.wakeAt(state);
    if (wakeAtMs >= this.#tickAtMs) return;
    this.#tickAtMs = wakeAtMs;
    const tick = this.#whileUp((host) => {
      if (this.#tickAtMs !== wakeAtMs) return;
      this.#tickAtMs = Infinity;
      this.#tickedForMs = wakeAtMs;
      this.#shownMs = Math.max(this.#shownMs, wakeAtMs);
      if (options.consensus.wakeAt(state) <= this.localMs()) host.input({ kind: 'tick' });
      else this.#scheduleTick(state);
    });
    this.#cluster.schedule(Math.max(nowMs, wakeAtMs - this.#offsetMs), tick);
  }
}
