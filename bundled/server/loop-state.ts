import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Input, Protocol, Reply } from '../../core/protocol/protocol.ts';
import { type HeldEffects, createHeldEffects } from './held-effects.ts';
import type { Schedule } from './schedule.ts';

/** The WAL as the loop uses it. Calls of `persist` and `compact` are numbered from 1, in order. */
export interface LoopLog {
  persist(records: readonly unknown[]): void;
  compact(snapshot: unknown, records: readonly unknown[]): void;
  waitingBytes(): number;
}

/** Converts messages to and from their transport representation. */
export interface Codec<Payload> {
  /** Must copy: later changes to the message must not affect the result. */
  encode(message: unknown): Payload;
  /** Returns undefined for malformed input. */
  decode(payload: Payload): unknown;
}

export interface LoopOptions<State, Message, Payload> extends LoopParts<State, Message> {
  readonly codec: Codec<Payload>;
  /** Never blocks, and may drop the message. */
  readonly send: (to: NodeId, payload: Payload) => void;
}

export interface LoopParts<State, Message> {
  readonly protocol: Protocol<State, Message>;
  readonly state: State;
  readonly log: LoopLog;
  /** Monotonic milliseconds. */
  readonly nowMs: () => number;
  readonly schedule: Schedule;
  /** Called if the protocol throws. Its state is then invalid, and the loop stops. */
  readonly onCrash: (crash: Crash) => void;
  /** Called with the message of each `log` effect. */
  readonly onLog?: (message: string) => void;
  /** Called after every turn, for example to detect role changes. */
  readonly onTurn?: () => void;
}

export interface Crash {
  readonly error: unknown;
  readonly state: unknown;
  readonly input: unknown;
}

export interface LoopStats {
  readonly turns: number;
  readonly inputs: number;
  readonly maxTurnInputs: number;
  readonly openRequests: number;
  readonly heldEffects: number;
  readonly requestsRefused: number;
  readonly messagesDropped: number;
}

/** An encoded message of the loop's codec, with its type erased. */
export type EncodedMessage = unknown;

/** The mutable state of a loop. */
export interface LoopState<State, Message> {
  readonly options: LoopParts<State, Message>;
  /** Encodes a message in its current state, for `send`. */
  readonly encode: (message: Message) => EncodedMessage;
  readonly send: (to: NodeId, encoded: EncodedMessage) => void;
  /** The last message encoded in this step, and its encoding, reused for further recipients. */
  lastMessage: Message | null;
  lastEncoded: EncodedMessage;
  readonly held: HeldEffects;
  open: Map<number, (reply: Reply) => void>;
  /** The value of `requestIds` when `open` was last replaced with a copy. */
  renewedAtId: number;
  inputs: Input<Message>[];
  requestIds: number;
  persists: number;
  durable: number;
  scheduled: boolean;
  /** Runs the next turn. The same closure is reused for every turn. */
  takeTurn: (() => void) | null;
  /** Cancels the current timer. */
  cancelTimer: (() => void) | null;
  timerAtMs: number;
  /** When the protocol needs its next tick. */
  wakeAtMs: number;
  isStopped: boolean;
  turns: number;
  inputCount: number;
  maxTurnInputs: number;
  requestsRefused: number;
  messagesDropped: number;
}

/** Creates the initial state of a node's event loop, with empty queues and zeroed counters. */
export function createLoopState<State, Message, Payload>(
  options: LoopOptions<State, Message, Payload>,
): LoopState<State, Message> {
  const { codec, send } = options;
  return {
    encode: (message) => codec.encode(message),
    send: (to, encoded) => send(to, encoded as Payload),
    lastMessage: null,
    lastEncoded: undefined,
    options,
    held: createHeldEffects(),
    open: new Map(),
    renewedAtId: 0,
    inputs: [],
    requestIds: 0,
    persists: 0,
    durable: 0,
    scheduled: false,
    takeTurn: null,
    isStopped: false,
    cancelTimer: null,
    timerAtMs: Infinity,
    wakeAtMs: options.protocol.wakeAt(options.state),
    turns: 0,
    inputCount: 0,
    maxTurnInputs: 0,
    requestsRefused: 0,
    messagesDropped: 0,
  };
}

/** Returns the counters of a node's event loop. */
export function getLoopStats<State, Message>(loop: LoopState<State, Message>): LoopStats {
  return {
    turns: loop.turns,
    inputs: loop.inputCount,
    maxTurnInputs: loop.maxTurnInputs,
    openRequests: loop.open.size,
    heldEffects: loop.held.size(),
    requestsRefused: loop.requestsRefused,
    messagesDropped: loop.messagesDropped,
  };
}
