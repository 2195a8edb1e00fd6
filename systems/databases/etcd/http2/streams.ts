import { createHeaderDecoder } from '../../../header-blocks.ts';
import {
  type CallResult,
  type Lost,
  connectionClosed,
  createTimeoutResult,
  disconnected,
  parseStatus,
  toCallResult,
} from '../grpc-call.ts';
import {
  type Frame,
  createNumberFrame,
  defaultWindowBytes,
  flags,
  frameTypes,
  hasFlag,
  maxPayloadBytes,
  maxUint31,
  readContent,
  settingIds,
} from './frames.ts';

/** A unary call, from when it is queued until it has a result. */
export interface Stream {
  /** 0 until the request's headers are sent. */
  id: number;
  readonly headerBlock: Buffer;
  /** The part of the request's body that flow control has not yet allowed. */
  unsent: Buffer | null;
  /** Window updates received minus bytes sent. The window is this plus the initial size. */
  creditBytes: number;
  status: CallResult | undefined;
  readonly chunks: Buffer[];
  readonly onResult: (result: CallResult) => void;
}

/** The error code that cancels a stream (RFC 9113 §7). */
const cancelCode = 8;

/** The receive window is restored after this much data. */
const windowUpdateBytes = 2 ** 20;

/** The client side of an HTTP/2 connection (RFC 9113) for unary gRPC calls. It does no I/O. */
export class Streams {
  /** Streams with something left to send, oldest first. */
  readonly #sending = new Set<Stream>();
  /** Streams whose headers were sent. */
  readonly #open = new Map<number, Stream>();
  readonly #decodeHeaders = createHeaderDecoder();
  #output: Frame[] = [];
  /** A HEADERS frame whose block continues, with the fragments received so far. */
  #partialHeaders: Frame | null = null;
  #nextId = 1;
  #maxStreams = Infinity;
  #initialWindowBytes = defaultWindowBytes;
  #windowBytes = defaultWindowBytes;
  #receivedBytes = 0;
  #isAccepting = true;

  /** Whether new calls may be added. */
  get isAccepting(): boolean {
    return this.#isAccepting;
  }

  /** Whether no call is left and none can be added. */
  get isFinished(): boolean {
    return !this.#isAccepting && this.#open.size === 0;
  }

  /** Whether `takeOutput` may return frames. */
  get hasOutput(): boolean {
    return this.#output.length > 0 || this.#sending.size > 0;
  }

  /** Queues a call. `onResult` is called once. */
  add(headerBlock: Buffer, body: Buffer, onResult: Stream['onResult']): Stream {
    const stream: Stream = {
      id: 0,
      headerBlock,
      unsent: body,
      creditBytes: 0,
      status: undefined,
      chunks: [],
      onResult,
    };
    this.#sending.add(stream);
    return stream;
  }

  /** Ends a call that has no result yet, and tells the server to stop working on it. */
  expire(stream: Stream, timeoutMs: number): void {
    if (stream.id !== 0) this.#reset(stream);
    this.#end(stream, createTimeoutResult(timeoutMs));
  }

  /** Accepts no more calls, and ends all except those sent on streams up to `lastId`. */
  close(lost: Lost, lastId = 0): void {
    this.#isAccepting = false;
    for (const stream of this.#sending) if (stream.id === 0) this.#end(stream, connectionClosed);
    for (const stream of this.#open.values()) if (stream.id > lastId) this.#end(stream, lost);
  }

  /** Returns the frames that can be sent now. From then on, their calls count as sent. */
  takeOutput(): readonly Frame[] {
    for (const stream of this.#sending) {
      if (stream.id === 0) {
        if (this.#open.size >= this.#maxStreams) break;
        this.#start(stream);
      }
      this.#sendBody(stream);
    }
    const output = this.#output;
    this.#output = [];
    return output;
  }

  /** Handles a frame from the server. Throws if it is malformed. */
  receive(frame: Frame): void {
    if (this.#partialHeaders !== null || frame.type === frameTypes.continuation) {
      this.#onContinuation(frame);
      return;
    }
    switch (frame.type) {
      case frameTypes.headers:
        this.#onHeaders(frame, readContent(frame));
        return;
      case frameTypes.data:
        this.#onData(frame);
        return;
      case frameTypes.resetStream:
        this.#onReset(frame);
        return;
      case frameTypes.windowUpdate:
        this.#onWindowUpdate(frame);
        return;
      case frameTypes.settings:
        if (!hasFlag(frame, flags.ack)) this.#onSettings(frame);
        return;
      case frameTypes.ping:
        if (!hasFlag(frame, flags.ack)) this.#output.push({ ...frame, flags: flags.ack });
        return;
      case frameTypes.goAway:
        this.close(disconnected, frame.payload.readUInt32BE(0) & maxUint31);
    }
  }

  #start(stream: Stream): void {
    const streamId = this.#nextId;
    this.#nextId += 2;
    stream.id = streamId;
    this.#open.set(streamId, stream);
    const payload = stream.headerBlock;
    this.#output.push({ type: frameTypes.headers, flags: flags.endHeaders, streamId, payload });
    if (streamId === maxUint31) this.close(disconnected, streamId);
  }

  #sendBody(stream: Stream): void {
    while (stream.unsent !== null) {
      const { unsent, creditBytes } = stream;
      const windowBytes = Math.min(this.#windowBytes, this.#initialWindowBytes + creditBytes);
      const length = Math.min(unsent.length, maxPayloadBytes, windowBytes);
      if (length <= 0) return;
      const isLast = length === unsent.length;
      this.#output.push({
        type: frameTypes.data,
        flags: isLast ? flags.endStream : 0,
        streamId: stream.id,
        payload: isLast ? unsent : unsent.subarray(0, length),
      });
      stream.unsent = isLast ? null : unsent.subarray(length);
      stream.creditBytes -= length;
      this.#windowBytes -= length;
    }
    this.#sending.delete(stream);
  }

  #onHeaders(frame: Frame, block: Buffer): void {
    if (!hasFlag(frame, flags.endHeaders)) {
      this.#partialHeaders = { ...frame, payload: block };
      return;
    }
    this.#partialHeaders = null;
    // Decode even if the call has ended, because later blocks may refer to this one.
    const headers = this.#decodeHeaders(block);
    const stream = this.#open.get(frame.streamId);
    if (stream === undefined) return;
    stream.status ??= parseStatus(headers);
    if (hasFlag(frame, flags.endStream)) this.#complete(stream);
  }

  #onContinuation(frame: Frame): void {
    const first = this.#partialHeaders;
    if (frame.type !== frameTypes.continuation || first?.streamId !== frame.streamId) {
      throw new Error(`expected consecutive frames of a header block, got type ${frame.type}`);
    }
    const merged = { ...first, flags: first.flags | (frame.flags & flags.endHeaders) };
    this.#onHeaders(merged, Buffer.concat([first.payload, frame.payload]));
  }

  #onData(frame: Frame): void {
    this.#receivedBytes += frame.payload.length;
    if (this.#receivedBytes >= windowUpdateBytes) {
      this.#output.push(createNumberFrame(frameTypes.windowUpdate, 0, this.#receivedBytes));
      this.#receivedBytes = 0;
    }
    const stream = this.#open.get(frame.streamId);
    if (stream === undefined) return;
    stream.chunks.push(readContent(frame));
    if (hasFlag(frame, flags.endStream)) this.#complete(stream);
  }

  #onReset({ streamId, payload }: Frame): void {
    const stream = this.#open.get(streamId);
    if (stream === undefined) return;
    const error = `the server reset the stream with code ${payload.readUInt32BE(0)}`;
    this.#end(stream, { ...disconnected, error });
  }

  #onWindowUpdate({ streamId, payload }: Frame): void {
    const bytes = payload.readUInt32BE(0) & maxUint31;
    const stream = this.#open.get(streamId);
    if (streamId === 0) this.#windowBytes += bytes;
    else if (stream !== undefined) stream.creditBytes += bytes;
  }

  #onSettings(frame: Frame): void {
    const { payload } = frame;
    for (let at = 0; at < payload.length; at += 6) {
      const id = payload.readUInt16BE(at);
      const value = payload.readUInt32BE(at + 2);
      if (id === settingIds.maxStreams) this.#maxStreams = value;
      else if (id === settingIds.initialWindow) this.#initialWindowBytes = value;
    }
    this.#output.push({ ...frame, flags: flags.ack, payload: Buffer.alloc(0) });
  }

  /** Ends a call whose response is complete. */
  #complete(stream: Stream): void {
    if (stream.unsent !== null) this.#reset(stream);
    this.#end(stream, toCallResult(stream.status, stream.chunks, disconnected));
  }

  #reset({ id }: Stream): void {
    this.#output.push(createNumberFrame(frameTypes.resetStream, id, cancelCode));
  }

  #end(stream: Stream, result: CallResult): void {
    this.#sending.delete(stream);
    this.#open.delete(stream.id);
    stream.onResult(result);
  }
}
