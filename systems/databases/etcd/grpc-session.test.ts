import {
  type Http2Server,
  type ServerHttp2Stream,
  type ServerOptions,
  constants,
  createServer,
} from 'node:http2';
import type { AddressInfo } from 'node:net';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type GrpcSession, openGrpc } from './grpc-session.ts';
import { openLoadSession } from './http2/load-session.ts';

type Answer = (stream: ServerHttp2Stream, body: Buffer) => void;

const longTimeoutMs = 500_000;

/** Starts a server that responds to complete requests, and opens a session to it. */
async function startSession(
  open: typeof openGrpc,
  answer: Answer,
  options: ServerOptions = {},
): Promise<{ session: GrpcSession; server: Http2Server }> {
  const server = createServer(options);
  server.on('stream', (stream: ServerHttp2Stream) => {
    const chunks: Buffer[] = [];
    stream.on('error', () => undefined);
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('end', () => answer(stream, Buffer.concat(chunks)));
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  const { port } = server.address() as AddressInfo;
  const session = await open({ host: '127.0.0.1', port }, longTimeoutMs);
  onTestFinished(() => void server.close());
  onTestFinished(() => session.close());
  return { session, server };
}

const call = { path: '/test.Echo/Say', body: Buffer.from('hello') };

function framed(body: string): Buffer {
  const frame = Buffer.alloc(5 + body.length);
  frame.writeUInt32BE(body.length, 1);
  frame.write(body, 5);
  return frame;
}

function answerWith(bytes: Buffer, trailers: Record<string, string>): Answer {
  return (stream) => {
    stream.respond(
      { ':status': 200, 'content-type': 'application/grpc' },
      { waitForTrailers: true },
    );
    stream.on('wantTrailers', () => stream.sendTrailers(trailers));
    stream.end(bytes);
  };
}

const echo: Answer = (stream, body) => answerWith(body, { 'grpc-status': '0' })(stream, body);

describe.each([
  ['node:http2', openGrpc],
  ['the HTTP/2 client for load', openLoadSession],
])('a unary gRPC call through %s', (_name, open) => {
  const sessionWith = (answer: Answer, options?: ServerOptions): ReturnType<typeof startSession> =>
    startSession(open, answer, options);

  it('sends one frame and receives one', async () => {
    const heard: Buffer[] = [];
    const { session } = await sessionWith((stream, body) => {
      heard.push(body);
      answerWith(framed('world'), { 'grpc-status': '0' })(stream, body);
    });
    const result = await session.call(call, longTimeoutMs);
    expect(heard).toEqual([framed('hello')]);
    expect(result.kind === 'ok' && Buffer.from(result.body).toString()).toBe('world');
  });

  it('gets its own response among concurrent calls', async () => {
    const waiting: (() => void)[] = [];
    const { session } = await sessionWith((stream, body) => {
      const text = body.subarray(5).toString();
      waiting.push(() => answerWith(framed(text), { 'grpc-status': '0' })(stream, body));
      if (waiting.length === 3) for (const each of waiting.reverse()) each();
    });
    const results = await Promise.all(
      ['a', 'bb', 'ccc'].map((text) =>
        session.call({ ...call, body: Buffer.from(text) }, longTimeoutMs),
      ),
    );
    const texts = results.map((each) => each.kind === 'ok' && Buffer.from(each.body).toString());
    expect(texts).toEqual(['a', 'bb', 'ccc']);
  });

  it.each<[string, Answer, unknown]>([
    [
      'a status in the trailers',
      answerWith(Buffer.alloc(0), { 'grpc-status': '14', 'grpc-message': 'no%20leader' }),
      { kind: 'status', code: 14, text: 'no leader' },
    ],
    [
      'a status in place of headers',
      (stream) =>
        stream.respond(
          { ':status': 200, 'grpc-status': '8', 'grpc-message': '100%' },
          { endStream: true },
        ),
      { kind: 'status', code: 8, text: '100%' },
    ],
    [
      'an HTTP error',
      (stream) => stream.respond({ ':status': 503 }, { endStream: true }),
      { kind: 'status', code: 2, text: 'HTTP status 503' },
    ],
    [
      'a frame that is cut off',
      answerWith(framed('world').subarray(0, 7), { 'grpc-status': '0' }),
      {
        kind: 'lost',
        reason: 'unclear',
        error: 'expected one frame of gRPC, got 7 bytes that are none',
      },
    ],
    [
      'no frame at all',
      answerWith(Buffer.alloc(0), { 'grpc-status': '0' }),
      {
        kind: 'lost',
        reason: 'unclear',
        error: 'expected one frame of gRPC, got 0 bytes that are none',
      },
    ],
    [
      'an end without a status',
      (stream) => {
        stream.respond({ ':status': 200 });
        stream.end(framed('world'));
      },
      { kind: 'lost', reason: 'disconnected', error: 'the connection was lost' },
    ],
  ])('that gets %s reports it', async (_, answer, result) => {
    const { session } = await sessionWith(answer);
    expect(await session.call(call, longTimeoutMs)).toEqual(result);
  });

  it.each<[string, ServerOptions]>([
    ['default settings', {}],
    ['small stream windows', { settings: { initialWindowSize: 5000 } }],
    ['two streams at a time', { settings: { maxConcurrentStreams: 2 } }],
    ['padding', { paddingStrategy: constants.PADDING_STRATEGY_MAX }],
  ])('transfers large messages with %s', async (_, options) => {
    const { session } = await sessionWith(echo, options);
    // After one round trip, the client knows the server's settings.
    await session.call(call, longTimeoutMs);
    const texts = [0, 16_379, 16_380, 70_000, 1_200_000].map((size) =>
      `${size}`.padEnd(size, 'abc'),
    );
    const results = await Promise.all(
      texts.map((text) => session.call({ ...call, body: Buffer.from(text) }, longTimeoutMs)),
    );
    expect(results.map((each) => each.kind === 'ok' && Buffer.from(each.body).toString())).toEqual(
      texts,
    );
  });

  it('decodes new and repeated status messages, with every printable character', async () => {
    const { session } = await sessionWith((stream, body) => {
      const trailers = { 'grpc-status': '14', 'grpc-message': body.subarray(5).toString() };
      answerWith(Buffer.alloc(0), trailers)(stream, body);
    });
    // The common letters make Huffman coding shorter than the plain text, so the server uses it.
    const short = Array.from(
      { length: 95 },
      (_, at) => `a${String.fromCharCode(32 + at)}-${'e'.repeat(12)}`,
    );
    const numbered = short.flatMap((text, at) => [text, `${at}`, short[at >> 1] ?? '']);
    // The last one does not fit in one frame.
    for (const text of [...numbered, '{'.repeat(20_000)]) {
      const result = await session.call({ ...call, body: Buffer.from(text) }, longTimeoutMs);
      expect(result).toEqual({ kind: 'status', code: 14, text });
    }
  });

  it('is lost if the server resets its stream', async () => {
    const { session } = await sessionWith((stream) =>
      stream.close(constants.NGHTTP2_REFUSED_STREAM),
    );
    expect(await session.call(call, longTimeoutMs)).toMatchObject({ kind: 'lost' });
  });

  it('completes during a graceful shutdown, and the next call is not sent', async () => {
    const { session } = await sessionWith((stream, body) => {
      stream.session?.ping(() => {
        stream.session?.close();
        echo(stream, body);
      });
    });
    expect(await session.call(call, longTimeoutMs)).toMatchObject({ kind: 'ok' });
    expect(await session.call(call, longTimeoutMs)).toMatchObject({ kind: 'unsent' });
  });

  it('times out without closing the connection', async () => {
    let answers = 0;
    const { session } = await sessionWith((stream, body) => {
      answers += 1;
      if (answers > 1) answerWith(framed('late'), { 'grpc-status': '0' })(stream, body);
    });
    expect(await session.call(call, 50)).toEqual({
      kind: 'lost',
      reason: 'timeout',
      error: 'no answer within 50 ms',
    });
    expect(session.isOpen).toBe(true);
    expect(await session.call(call, longTimeoutMs)).toMatchObject({ kind: 'ok' });
  });

  it('is lost when the connection closes, and the next call is not sent', async () => {
    const { session } = await sessionWith((stream) => stream.session?.destroy());
    expect(await session.call(call, longTimeoutMs)).toMatchObject({
      kind: 'lost',
      reason: 'disconnected',
    });
    expect(await session.call(call, longTimeoutMs)).toEqual({
      kind: 'unsent',
      error: 'the connection is closed',
    });
  });

  it('cannot connect if no server is listening', async () => {
    const { session, server } = await sessionWith(() => undefined);
    const { port } = server.address() as AddressInfo;
    session.close();
    server.close();
    await expect(open({ host: '127.0.0.1', port }, longTimeoutMs)).rejects.toThrow(
      `no connection to 127.0.0.1:${port}: connect ECONNREFUSED`,
    );
  });
});
