import type { Request } from '../../../core/protocol/protocol.ts';
import {
  type RequestParser,
  RequestSyntaxError,
  createRequestParser,
} from '../../../core/wire/resp-request.ts';
import { type Client, newClient } from './command.ts';
import { planCommand } from './commands.ts';
import type { ConnectionOptions } from './connection-options.ts';
import { type Render, error } from './reply-text.ts';

type RequestKind = 'read' | 'write';

/** A client connection. Replies are sent in request order. */
export interface Connection {
  /** Closes the connection if it has stalled for too long. */
  sweep(nowMs: number): void;
  /** Stops accepting requests. Pending replies are still sent. */
  finish(): void;
  destroy(): void;
}

/** A position in the reply order. `text` is null until the reply is ready. */
interface Slot {
  text: string | null;
  /** The service's id for the request, if there is one. */
  requestId?: number;
}

/** A request to submit to the service. */
interface PendingRequest {
  readonly request: Request;
  readonly render: Render;
  readonly bytes: number;
}

interface ConnectionState {
  readonly options: ConnectionOptions;
  readonly parser: RequestParser;
  readonly client: Client;
  /** Number of requests that await a reply from the service. */
  inFlight: number;
  slots: Slot[];
  /** The next request, while it waits for earlier ones. */
  held: PendingRequest | null;
  /** The kind of the last submitted request. */
  lastKind: RequestKind;
  /** Total size of the in-flight requests. */
  inFlightBytes: number;
  /** Bytes currently charged to the memory budget. */
  accountedBytes: number;
  flushing: boolean;
  /** Whether new requests are accepted. */
  open: boolean;
  /** The client has half-closed the connection. Its earlier requests may still be pending. */
  isHalfClosed: boolean;
  /** When a request was last completely received, or the client last read. */
  lastProgressMs: number;
}

/** Serves one RESP client connection, replying in request order. */
export function createConnection(options: ConnectionOptions): Connection {
  const { socket, limits, id } = options;
  const state: ConnectionState = {
    options,
    inFlight: 0,
    slots: [],
    inFlightBytes: 0,
    accountedBytes: 0,
    parser: createRequestParser(limits, decodeLatin1),
    client: newClient(id),
    held: null,
    lastKind: 'read',
    flushing: false,
    open: true,
    isHalfClosed: false,
    lastProgressMs: performance.now(),
  };
  socket.on('data', (chunk: Buffer) => {
    state.parser.push(chunk);
    serve(state);
    if (!updateBudget(state)) disconnect(state);
  });
  socket.on('drain', () => {
    state.lastProgressMs = performance.now();
    updateBudget(state);
    serve(state);
  });
  socket.on('end', () => {
    state.isHalfClosed = true;
    state.lastProgressMs = performance.now();
    serve(state);
  });
  socket.on('error', () => undefined);
  socket.on('close', () => cleanUp(state));
  return {
    sweep: (nowMs) => sweep(state, nowMs),
    finish: () => finish(state),
    destroy: () => socket.destroy(),
  };
}

function decodeLatin1(bytes: Uint8Array, start: number, end: number): string {
  // Chunks are Buffers, but the parser's internal array is not.
  if (bytes instanceof Buffer) return bytes.toString('latin1', start, end);
  return Buffer.from(bytes.buffer, bytes.byteOffset + start, end - start).toString('latin1');
}

/** Processes requests while any are available and the limits allow. */
function serve(state: ConnectionState): void {
  const { socket } = state.options;
  const nowMs = performance.now();
  try {
    while (state.open && hasRoom(state)) {
      if (state.held !== null) {
        if (mustWait(state)) break;
        const { held } = state;
        state.held = null;
        submit(state, held);
        continue;
      }
      const argv = state.parser.next();
      if (argv === null) {
        if (state.isHalfClosed) finish(state);
        else if (socket.isPaused()) socket.resume();
        return;
      }
      state.lastProgressMs = nowMs;
      state.options.onCommand();
      handleCommand(state, argv);
    }
  } catch (cause) {
    if (!(cause instanceof RequestSyntaxError)) throw cause;
    enqueueReply(state, { text: error('ERR', `Protocol error: ${cause.message}`) });
    finish(state);
  }
  socket.pause();
}

function hasRoom(state: ConnectionState): boolean {
  const { limits, socket } = state.options;
  return state.slots.length < limits.maxInFlight && socket.writableLength < limits.highOutputBytes;
}

function handleCommand(state: ConnectionState, argv: readonly string[]): void {
  const queuedBytes = state.client.queue?.bytes ?? 0;
  const plan = planCommand(state.client, argv, state.options.service);
  if (plan.kind === 'request') {
    const bytes = sizeOf(argv) + queuedBytes;
    state.held = { request: plan.request, render: plan.render, bytes };
    return;
  }
  enqueueReply(state, { text: plan.text });
  if (plan.kind === 'quit') finish(state);
}

function mustWait({ client, inFlight, lastKind, held }: ConnectionState): boolean {
  if (held === null || inFlight === 0 || !client.isOrdered) return false;
  return lastKind !== requestKind(held.request);
}

function submit(state: ConnectionState, { request, render, bytes }: PendingRequest): void {
  const { service, budget } = state.options;
  const reason = service.notReady();
  if (reason !== null) {
    enqueueReply(state, { text: error('BUSY', reason) });
    return;
  }
  if (!budget.take(bytes)) {
    enqueueReply(state, { text: render({ kind: 'refused', reason: 'overloaded' }) });
    return;
  }
  state.inFlightBytes += bytes;
  state.accountedBytes += bytes;
  state.lastKind = requestKind(request);
  const slot: Slot = { text: null, requestId: 0 };
  state.slots.push(slot);
  state.inFlight++;
  slot.requestId = service.request(request, (reply) => {
    slot.text = render(reply);
    state.inFlight--;
    state.inFlightBytes -= bytes;
    flushSoon(state);
  });
}

function enqueueReply(state: ConnectionState, slot: Slot): void {
  state.slots.push(slot);
  flushSoon(state);
}

/** Schedules a flush, so that all replies of one turn are sent in one write. */
function flushSoon(state: ConnectionState): void {
  if (state.flushing) return;
  state.flushing = true;
  queueMicrotask(() => {
    state.flushing = false;
    flush(state);
  });
}

function flush(state: ConnectionState): void {
  const { socket, limits } = state.options;
  const waiting = state.slots.findIndex(({ text }) => text === null);
  const ready = state.slots.splice(0, waiting < 0 ? state.slots.length : waiting);
  if (socket.destroyed) return;
  const bytes = ready.reduce((sum, { text }) => sum + (text?.length ?? 0), 0);
  // Check before joining: the replies share their strings with the store, but the joined string is
  // a copy.
  if (socket.writableLength + bytes > limits.maxOutputBytes) {
    disconnect(state);
    return;
  }
  if (bytes > 0) {
    if (socket.writableLength === 0) state.lastProgressMs = performance.now();
    socket.write(ready.map(({ text }) => text).join(''), 'latin1');
  }
  if (!updateBudget(state)) {
    disconnect(state);
    return;
  }
  if (!state.open && state.slots.length === 0) socket.destroySoon();
  else if (socket.isPaused() || state.isHalfClosed) serve(state);
}

function finish(state: ConnectionState): void {
  state.open = false;
  flushSoon(state);
}

/** Charges the connection's current memory use to the budget. Returns false if it is exceeded. */
function updateBudget(state: ConnectionState): boolean {
  const { socket, budget } = state.options;
  const waitingBytes = (state.held?.bytes ?? 0) + (state.client.queue?.bytes ?? 0);
  const heldBytes = socket.destroyed
    ? 0
    : state.parser.heldBytes + socket.writableLength + state.inFlightBytes + waitingBytes;
  if (!budget.take(heldBytes - state.accountedBytes)) return false;
  state.accountedBytes = heldBytes;
  return true;
}

function sweep(state: ConnectionState, nowMs: number): void {
  const { socket, limits } = state.options;
  const waitedMs = nowMs - state.lastProgressMs;
  const waitsForClient = state.parser.isPartial || socket.writableLength > 0 || !state.open;
  const isStalled = state.inFlight === 0 && waitsForClient;
  if (isStalled && waitedMs > limits.stallTimeoutMs) disconnect(state);
  else if (state.isHalfClosed && waitedMs > limits.lingerMs) socket.destroy();
}

function disconnect(state: ConnectionState): void {
  state.options.onDisconnect();
  state.options.socket.destroy();
}

function cleanUp(state: ConnectionState): void {
  state.open = false;
  for (const { text, requestId } of state.slots) {
    if (text === null && requestId !== undefined) state.options.service.cancel(requestId);
  }
  state.inFlight = 0;
  state.held = null;
  state.slots = [];
  state.options.budget.take(-state.accountedBytes);
  state.accountedBytes = 0;
}

function sizeOf(argv: readonly string[]): number {
  return argv.reduce((sum, argument) => sum + argument.length, 0);
}

/**
 * Classifies a request. Concurrent reads and writes can overtake each other, so an ordered
 * connection has only reads or only writes in flight. A node processes those in arrival order.
 */
function requestKind({ op }: Request): RequestKind {
  return op === 'get' || op === 'lookup' ? 'read' : 'write';
}
