import { isMapRenewalDue } from '../../core/collections/map-renewal.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type {
  Counters,
  Effect,
  Input,
  ProtocolEffect,
  ProtocolStatus,
  Reply,
  Request,
} from '../../core/protocol/protocol.ts';
import {
  type Codec,
  type Crash,
  type LoopOptions,
  type LoopStats,
  type LoopState,
  type EncodedMessage,
  createLoopState,
  getLoopStats,
} from './loop-state.ts';

export type { Codec, Crash, LoopOptions, LoopStats };

/**
 * Runs one protocol: feeds it inputs and executes its effects by the rules of `core/protocol/protocol.ts`.
 * All inputs that arrive in one turn of the Node.js event loop are processed together, so that they
 * share one disk write and one write per socket.
 */
export interface Loop<Payload = Uint8Array> {
  /**
   * Submits a request and returns its id. Calls `onReply` once, unless the request is canceled
   * first.
   */
  request(request: Request, onReply: (reply: Reply) => void): number;
  cancel(id: number): void;
  /**
   * Delivers a peer's message. Returns false if it is invalid, in which case the sender cannot be
   * trusted.
   */
  message(from: NodeId, payload: Payload): boolean;
  /** Reports that all persists up to this number are durable. */
  durable(number: number): void;
  /** Gives the protocol a tick soon, whatever its `wakeAt` says. */
  readonly wake: () => void;
  status(): ProtocolStatus;
  counters(): Counters;
  /** Stops accepting inputs. Effects that wait for the disk may still be executed. */
  stop(): void;
  /** Completes all open requests as `unknown`. */
  abandon(reason: string): void;
  stats(): LoopStats;
}

/** Limits the inputs per turn, so that sockets and timers are not starved. */
const maxTurnInputs = 2048;
/** Beyond these limits, requests are rejected and messages are dropped. */
const maxQueuedInputs = 65_536;
const maxOpenRequests = 65_536;
const maxWaitingBytes = 64 << 20;

/** Keeps a protocol that always requests an immediate tick from starving the process. */
const minTimerMs = 1;
const maxTimerMs = 2 ** 31 - 1;

/** Creates the event loop that feeds inputs to a protocol and executes its effects. */
export function createLoop<State, Message, Payload>(
  options: LoopOptions<State, Message, Payload>,
): Loop<Payload> {
  const loop = createLoopState(options);
  scheduleTurn(loop);
  return {
    request: (request, onReply) => submitRequest(loop, request, onReply),
    cancel(id) {
      if (loop.open.delete(id)) enqueueInput(loop, { kind: 'cancel', id });
    },
    message: (from, payload) => receiveMessage(loop, from, options.codec.decode(payload)),
    durable(number) {
      loop.durable = number;
      loop.held.release(number);
      enqueueInput(loop, { kind: 'persisted', number });
    },
    wake() {
      if (loop.inputs.length === 0) enqueueInput(loop, { kind: 'tick' });
    },
    status: () => options.protocol.status(options.state),
    counters: () => options.protocol.counters(options.state),
    stop() {
      loop.cancelTimer?.();
      loop.isStopped = true;
    },
    abandon(reason) {
      for (const onReply of loop.open.values()) onReply({ kind: 'unknown', reason });
      loop.open.clear();
    },
    stats: () => getLoopStats(loop),
  };
}

function submitRequest<State, Message>(
  loop: LoopState<State, Message>,
  request: Request,
  onReply: (reply: Reply) => void,
): number {
  const id = ++loop.requestIds;
  if (loop.isStopped || loop.open.size >= maxOpenRequests || isOverloaded(loop)) {
    loop.requestsRefused++;
    onReply({ kind: 'refused', reason: 'overloaded' });
    return id;
  }
  if (isMapRenewalDue(id - loop.renewedAtId, loop.open.size)) {
    loop.open = new Map(loop.open);
    loop.renewedAtId = id;
  }
  loop.open.set(id, onReply);
  enqueueInput(loop, { kind: 'request', id, request });
  return id;
}

function receiveMessage<State, Message>(
  loop: LoopState<State, Message>,
  from: NodeId,
  message: unknown,
): boolean {
  if (!loop.options.protocol.isMessage(message)) return false;
  if (isOverloaded(loop)) loop.messagesDropped++;
  else enqueueInput(loop, { kind: 'message', from, message });
  return true;
}

function isOverloaded<State, Message>(loop: LoopState<State, Message>): boolean {
  const { inputs, options } = loop;
  return inputs.length >= maxQueuedInputs || options.log.waitingBytes() >= maxWaitingBytes;
}

function enqueueInput<State, Message>(
  loop: LoopState<State, Message>,
  input: Input<Message>,
): void {
  if (loop.isStopped) return;
  // Most turns have one input, and pushing to an empty array would allocate room for many.
  if (loop.inputs.length === 0) loop.inputs = [input];
  else loop.inputs.push(input);
  scheduleTurn(loop);
}

/** Schedules a turn after the events that are already due, so that it includes their inputs. */
function scheduleTurn<State, Message>(loop: LoopState<State, Message>): void {
  if (loop.scheduled) return;
  loop.scheduled = true;
  loop.options.schedule.soon((loop.takeTurn ??= () => takeTurn(loop)));
}

function takeTurn<State, Message>(loop: LoopState<State, Message>): void {
  loop.scheduled = false;
  if (!loop.isStopped) runTurn(loop);
}

function runTurn<State, Message>(loop: LoopState<State, Message>): void {
  const { nowMs, onTurn } = loop.options;
  const inputs = nextInputs(loop);
  const startedMs = nowMs();
  loop.turns++;
  loop.inputCount += inputs.length;
  loop.maxTurnInputs = Math.max(loop.maxTurnInputs, inputs.length);
  if (loop.wakeAtMs <= startedMs) step(loop, { kind: 'tick' }, startedMs);
  for (const input of inputs) step(loop, input, startedMs);
  finishTurn(loop, startedMs);
  if (loop.isStopped) return;
  if (loop.inputs.length > 0) scheduleTurn(loop);
  setTimer(loop);
  onTurn?.();
}

function nextInputs<State, Message>(loop: LoopState<State, Message>): Input<Message>[] {
  const { inputs } = loop;
  if (inputs.length > maxTurnInputs) return inputs.splice(0, maxTurnInputs);
  loop.inputs = [];
  return inputs;
}

function step<State, Message>(
  loop: LoopState<State, Message>,
  input: Input<Message>,
  startedMs: number,
): void {
  if (loop.isStopped) return;
  const { protocol, state, onCrash } = loop.options;
  try {
    loop.lastMessage = null;
    for (const effect of protocol.step(state, input, startedMs)) executeEffect(loop, effect);
  } catch (error) {
    loop.isStopped = true;
    onCrash({ error, state, input });
  }
}

/**
 * Executes an effect. Messages are encoded now rather than when they are sent, because they may
 * refer to state that the protocol keeps mutating.
 */
function executeEffect<State, Message>(
  loop: LoopState<State, Message>,
  effect: Effect<Message> | Extract<ProtocolEffect<Message>, { kind: 'log' }>,
): void {
  const { log } = loop.options;
  switch (effect.kind) {
    case 'persist':
      loop.persists++;
      log.persist(effect.records);
      return;
    case 'compact':
      loop.persists++;
      log.compact(effect.snapshot, effect.records);
      return;
    case 'send': {
      const encoded = encodeOnce(loop, effect.message);
      if (canExecuteNow(loop, effect)) loop.send(effect.to, encoded);
      else holdSend(loop, encoded, effect.to);
      return;
    }
    case 'reply':
      if (canExecuteNow(loop, effect)) reply(loop, effect.id, effect.reply);
      else holdReply(loop, effect);
      return;
    case 'log':
      loop.options.onLog?.(effect.message);
  }
}

/** Encodes a message once, even if a step sends it to several nodes. */
function encodeOnce<State, Message>(
  loop: LoopState<State, Message>,
  message: Message,
): EncodedMessage {
  if (loop.lastMessage !== message) {
    loop.lastMessage = message;
    loop.lastEncoded = loop.encode(message);
  }
  return loop.lastEncoded;
}

function canExecuteNow<State, Message>(
  { durable, persists }: LoopState<State, Message>,
  { early }: { readonly early?: boolean },
): boolean {
  return early === true || durable === persists;
}

/**
 * A separate function, like `holdReply`, so that only effects that must wait allocate a closure.
 */
function holdSend<State, Message>(
  { held, persists, send }: LoopState<State, Message>,
  encoded: EncodedMessage,
  to: NodeId,
): void {
  held.hold(persists, () => send(to, encoded));
}

function holdReply<State, Message>(
  loop: LoopState<State, Message>,
  { id, reply: answer }: Extract<Effect<Message>, { kind: 'reply' }>,
): void {
  loop.held.hold(loop.persists, () => reply(loop, id, answer));
}

function reply<State, Message>(loop: LoopState<State, Message>, id: number, answer: Reply): void {
  const onReply = loop.open.get(id);
  loop.open.delete(id);
  onReply?.(answer);
}

/**
 * Updates the protocol's wake-up time, which only inputs can change. A protocol requests an
 * immediate tick if it has deferred work until the end of the batch.
 */
function finishTurn<State, Message>(loop: LoopState<State, Message>, startedMs: number): void {
  const { protocol, state } = loop.options;
  loop.wakeAtMs = protocol.wakeAt(state);
  if (loop.wakeAtMs > startedMs || loop.isStopped) return;
  step(loop, { kind: 'tick' }, startedMs);
  loop.wakeAtMs = protocol.wakeAt(state);
}

/**
 * Keeps one timer that fires no later than the wake-up time. If that time is postponed, as on every
 * heartbeat, the timer is left alone and checks again when it fires.
 */
function setTimer<State, Message>(loop: LoopState<State, Message>): void {
  const { nowMs, schedule } = loop.options;
  const { wakeAtMs, timerAtMs, cancelTimer } = loop;
  if (cancelTimer !== null && timerAtMs <= wakeAtMs) return;
  cancelTimer?.();
  loop.cancelTimer = null;
  if (wakeAtMs === Infinity) return;
  const delayMs = Math.min(maxTimerMs, Math.max(minTimerMs, Math.ceil(wakeAtMs - nowMs())));
  loop.timerAtMs = wakeAtMs;
  loop.cancelTimer = schedule.after(delayMs, () => {
    loop.cancelTimer = null;
    if (loop.wakeAtMs <= nowMs()) scheduleTurn(loop);
    else setTimer(loop);
  });
}
