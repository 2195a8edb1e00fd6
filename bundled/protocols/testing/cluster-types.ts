import type { NodeId } from '../../../core/node-id.ts';
import type { Administration, Counters, ProtocolStatus } from '../../../core/protocol.ts';
import type { Rng } from '../../../core/rng.ts';
import type { Command, Consensus, ConsensusInput } from '../consensus.ts';
import type { EventQueue } from './event-queue.ts';
import type { Ledger, Proposal } from './ledger.ts';
import type { Links, RangeMs } from './links.ts';
import type { Machine } from './machine.ts';

/** A deterministic in-memory cluster on virtual time, in which a seed determines the execution. */
export interface TestCluster<State, Message> {
  readonly ids: readonly NodeId[];
  readonly links: Links;
  readonly ledger: Ledger;
  readonly proposals: ReadonlyMap<number, Proposal>;
  readonly readings: ReadonlyMap<number, ReadRequest>;
  nowMs(): number;
  node(id: NodeId): TestNode<State, Message>;
  /** Returns the running leader with the highest term, or undefined. */
  leader(): NodeId | undefined;
  propose(node: NodeId, command: Command): Proposal;
  read(node: NodeId): ReadRequest;
  /** Requests a membership change or leadership transfer. The response is ignored. */
  administer(node: NodeId, request: Administration): void;
  runFor(durationMs: number): void;
  /**
   * Runs until the condition holds. Throws, naming what was awaited, if the deadline passes first.
   */
  runUntil(awaited: string, reached: () => boolean, withinMs: number): void;
  /** Cuts every link between the two groups in both directions. */
  split(left: readonly NodeId[], right: readonly NodeId[]): void;
}

/** Options of a test cluster. By default, a message and a sync take 1 ms each. */
export interface ClusterOptions<State, Message> {
  readonly consensus: Consensus<State, Message>;
  readonly nodes: number;
  readonly seed: number;
  readonly settings?: Readonly<Record<string, string>>;
  readonly delayMs?: RangeMs;
  readonly fsyncMs?: RangeMs;
  /** Number of applied entries between compactions. Default: 0 (never). */
  readonly compactEvery?: number;
  /**
   * Whether to check that reads are linearizable. Disable it for deliberately unsafe reads.
   * Default: true.
   */
  readonly linearizableReads?: boolean;
  /** Protocol-specific invariants. */
  readonly invariants?: readonly StepInvariant<State>[];
  readonly onSend?: (sent: SentMessage<Message>) => void;
}

export interface SentMessage<Message> {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly message: Message;
}

/**
 * A property that must hold after every step. The invariants of `core/invariant.ts` fit this
 * interface.
 */
export interface StepInvariant<State> {
  readonly name: string;
  /**
   * Starts checking one run. `look` is called after each step of any node with the kind of input,
   * and returns a violation or null. It must not modify the state.
   */
  watch(): { check(node: NodeId, state: State, input: string): string | null };
}

/** A node of the cluster. Its disk survives crashes. */
export interface TestNode<State, Message> {
  readonly id: NodeId;
  /** Undefined while the node is down. */
  readonly state: State | undefined;
  readonly machine: Machine;
  status(): ProtocolStatus | undefined;
  counters(): Counters;
  /** Returns the time on the node's clock. */
  localMs(): number;
  /** Delivers an input. It is lost if the node is down, and deferred while it is paused. */
  input(input: ConsensusInput<Message>): void;
  /** Starts the node from its durable state, if it is down. */
  start(): void;
  /** Crashes the node. Unsynced records are lost, except the first `keepRecords`. */
  crash(keepRecords?: number): void;
  pause(): void;
  resume(): void;
}

/** A linearizable read. When it began, some node knew all entries up to `floor` to be committed. */
export interface ReadRequest {
  readonly id: number;
  readonly node: NodeId;
  readonly floor: number;
  phase: 'asked' | 'readable' | 'rejected';
  index?: number;
}

/** The state shared by the components of one run. */
export interface ClusterContext<State, Message> {
  readonly options: ClusterOptions<State, Message>;
  readonly ids: readonly NodeId[];
  readonly rng: Rng;
  readonly queue: EventQueue;
  readonly links: Links;
  readonly ledger: Ledger;
  readonly proposals: Map<number, Proposal>;
  readonly readings: Map<number, ReadRequest>;
  /** The ids of administrative requests. */
  readonly adminRequests: Set<number>;
  nowMs(): number;
  send(sent: SentMessage<Message>): void;
  /** Checks the invariants after a node's step. `input` is the kind of its input. */
  check(node: NodeId, state: State, input: string): void;
}
