// As much of an HTTP/2 client (RFC 9113) as gRPC calls need. `node:http2` cannot be used,
// because it schedules its writes on the real event loop.
import type { Duplex } from 'node:stream';
import { createHeaderDecoder, encodeHeaders } from '../../header-blocks.ts';
import { ResponseTooLarge, maxResponseBytes } from '../response-limit.ts';

export interface Http2Response {
  /** With the trailers. */
  readonly headers: Record<string, string>;
  readonly body: Buffer;
}

interface Stream extends PromiseWithResolvers<Http2Response> {
  readonly id: number;
  readonly headers: Record<string, string>;
  readonly parts: Buffer[];
  bodyBytes: number;
  unsent: Buffer;
  /** The window of the stream, less its initial size. */
  credit: number;
  pings: number;
}

const frames = {
  data: 0,
  headers: 1,
  reset: 3,
  settings: 4,
  ping: 6,
  goAway: 7,
  windowUpdate: 8,
  continuation: 9,
} as const;
const flags = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;
const preface = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
const frameHeaderBytes = 9;
const maxFrameBytes = 16_384;
const defaultWindowBytes = 65_535;
const initialWindowSetting = 4;
const empty = Buffer.alloc(0);

/** A connection with one request at a time. Any error ends it. */
export class Http2Connection {
  readonly #socket: Duplex;
  readonly #decodeHeaders = createHeaderDecoder();
  readonly #headerFragments: Buffer[] = [];
  #input = empty;
  #stream: Stream | undefined;
  #window = defaultWindowBytes;
  #initialStreamWindow = defaultWindowBytes;
  #areTrailers = false;
  #isGoingAway = false;
  /** Each frame that is sent alone wakes the server, so these two wait. */
  #unansweredPing: Buffer | undefined;
  #receivedBytes = 0;

  constructor(socket: Duplex) {
    this.#socket = socket;
    socket.on('error', () => undefined);
    socket.on('close', () =>
      this.#stream?.reject(socket.errored ?? new Error('the connection was closed')),
    );
    socket.on('data', (chunk: Buffer) => {
      try {
        this.#receive(chunk);
      } catch (error) {
        socket.destroy(error as Error);
      }
    });
    socket.write(preface);
    this.#send(frames.settings, 0, 0, empty);
  }

  isUsable(): boolean {
    return this.#socket.writable && !this.#isGoingAway;
  }

  /** The body must not be empty. */
  request(headers: Readonly<Record<string, string>>, body: Buffer): Promise<Http2Response> {
    const id = (this.#stream?.id ?? -1) + 2;
    this.#stream = {
      ...Promise.withResolvers(),
      id,
      headers: {},
      parts: [],
      bodyBytes: 0,
      unsent: body,
      credit: 0,
      pings: 0,
    };
    this.#answerPing();
    this.#send(frames.headers, flags.endHeaders, id, encodeHeaders(headers));
    this.#sendBody(this.#stream);
    return this.#stream.promise;
  }

  #sendBody(stream: Stream): void {
    for (;;) {
      const { id, unsent, credit } = stream;
      const length = Math.min(
        unsent.length,
        maxFrameBytes,
        this.#window,
        this.#initialStreamWindow + credit,
      );
      if (length <= 0) return;
      this.#send(
        frames.data,
        length === unsent.length ? flags.endStream : 0,
        id,
        unsent.subarray(0, length),
      );
      stream.unsent = unsent.subarray(length);
      stream.credit -= length;
      this.#window -= length;
    }
  }

  #send(type: number, flag: number, id: number, payload: Buffer): void {
    const header = Buffer.from([0, 0, 0, type, flag, 0, 0, 0, 0]);
    header.writeUIntBE(payload.length, 0, 3);
    header.writeUInt32BE(id, 5);
    this.#socket.write(Buffer.concat([header, payload]));
  }

  #receive(chunk: Buffer): void {
    this.#input = Buffer.concat([this.#input, chunk]);
    while (this.#input.length >= frameHeaderBytes) {
      const input = this.#input;
      const length = input.readUIntBE(0, 3);
      if (length > maxFrameBytes) throw new Error('expected HTTP/2, got another protocol');
      const end = frameHeaderBytes + length;
      if (input.length < end) break;
      this.#input = input.subarray(end);
      this.#handle(
        input.readUInt8(3),
        input.readUInt8(4),
        input.readUInt32BE(5),
        input.subarray(frameHeaderBytes, end),
      );
    }
    if (this.#stream !== undefined) this.#sendBody(this.#stream);
  }

  #handle(type: number, flag: number, id: number, payload: Buffer): void {
    const stream = this.#stream?.id === id ? this.#stream : undefined;
    const content =
      flag & flags.padded ? payload.subarray(1, payload.length - payload.readUInt8()) : payload;
    switch (type) {
      case frames.data:
        this.#replenish(id, payload.length);
        if (stream !== undefined) appendToBody(stream, content);
        if (flag & flags.endStream) finishStream(stream);
        return;
      case frames.headers:
      case frames.continuation:
        if (type === frames.headers) this.#areTrailers = (flag & flags.endStream) !== 0;
        this.#headerFragments.push(content.subarray(flag & flags.priority ? 5 : 0));
        if (flag & flags.endHeaders) this.#finishHeaders(stream);
        return;
      case frames.reset:
        stream?.reject(
          new Error(`the server reset the stream with code ${payload.readUInt32BE()}`),
        );
        return;
      case frames.settings:
        for (let at = 0; at < payload.length; at += 6)
          if (payload.readUInt16BE(at) === initialWindowSetting)
            this.#initialStreamWindow = payload.readUInt32BE(at + 2);
        if (flag !== flags.ack) this.#send(type, flags.ack, 0, empty);
        return;
      case frames.ping:
        // gRPC pings at the start of each call, to estimate the bandwidth. Any other ping has a deadline.
        this.#answerPing();
        this.#unansweredPing = payload;
        if (this.#stream === undefined || this.#stream.pings++ > 0) this.#answerPing();
        return;
      case frames.goAway:
        this.#isGoingAway = true;
        return;
      case frames.windowUpdate:
        if (id === 0) this.#window += payload.readUInt32BE();
        else if (stream !== undefined) stream.credit += payload.readUInt32BE();
    }
  }

  #answerPing(): void {
    if (this.#unansweredPing !== undefined)
      this.#send(frames.ping, flags.ack, 0, this.#unansweredPing);
    this.#unansweredPing = undefined;
  }

  #replenish(id: number, bytes: number): void {
    this.#receivedBytes += bytes;
    if (this.#receivedBytes < maxFrameBytes) return;
    const increment = Buffer.alloc(4);
    increment.writeUInt32BE(this.#receivedBytes);
    this.#receivedBytes = 0;
    for (const each of [0, id]) this.#send(frames.windowUpdate, 0, each, increment);
  }

  #finishHeaders(stream: Stream | undefined): void {
    // Decode even if the call has ended, because later blocks may refer to this one.
    const headers = this.#decodeHeaders(Buffer.concat(this.#headerFragments.splice(0)));
    if (stream !== undefined) Object.assign(stream.headers, headers);
    if (this.#areTrailers) finishStream(stream);
  }
}

function appendToBody(stream: Stream, content: Buffer): void {
  stream.bodyBytes += content.length;
  if (stream.bodyBytes > maxResponseBytes) throw new ResponseTooLarge();
  stream.parts.push(content);
}

function finishStream(stream: Stream | undefined): void {
  stream?.resolve({ headers: stream.headers, body: Buffer.concat(stream.parts) });
}
