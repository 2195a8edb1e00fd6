import { type ClientHttp2Session, connect, constants } from 'node:http2';
import { connect as connectTcp } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import {
  type CallResult,
  type Headers,
  connectionClosed,
  createRequestHeaders,
  createTimeoutResult,
  disconnected,
  encodeGrpcFrame,
  formatAuthority,
  parseStatus,
  toCallResult,
} from './grpc-call.ts';
import type { Call } from './messages.ts';

/** A connection to one server for concurrent unary gRPC calls over HTTP/2, without TLS. */
export interface GrpcSession {
  readonly isOpen: boolean;
  /** Never rejects. */
  call(call: Call, timeoutMs: number): Promise<CallResult>;
  close(): void;
}

/** Connects to a server. Rejects with the reason if that fails or times out. */
export async function openGrpc(address: Address, timeoutMs: number): Promise<GrpcSession> {
  const session = await connectHttp2(address, timeoutMs);
  session.on('error', () => undefined);
  session.on('goaway', () => session.close());
  const isOpen = (): boolean => !session.closed && !session.destroyed;
  return {
    get isOpen() {
      return isOpen();
    },
    call: (call, answerMs) =>
      isOpen() ? sendCall(session, call, answerMs) : Promise.resolve(connectionClosed),
    close: () => session.destroy(),
  };
}

function connectHttp2({ host, port }: Address, timeoutMs: number): Promise<ClientHttp2Session> {
  return new Promise((resolve, reject) => {
    const authority = `http://${formatAuthority({ host, port })}`;
    const session = connect(authority, {
      createConnection: () => connectTcp({ host, port, noDelay: true }),
    });
    const fail = (reason: string): void => {
      clearTimeout(timer);
      session.destroy();
      reject(new Error(`no connection to ${host}:${port}: ${reason}`));
    };
    const timer = setTimeout(() => fail(`no answer within ${timeoutMs} ms`), timeoutMs);
    const onError = (error: Error): void => fail(error.message);
    session.on('error', onError);
    session.once('connect', () => {
      clearTimeout(timer);
      session.off('error', onError);
      resolve(session);
    });
  });
}

function sendCall(session: ClientHttp2Session, call: Call, timeoutMs: number): Promise<CallResult> {
  return new Promise((resolve) => {
    const stream = session.request(createRequestHeaders(call.path));
    const chunks: Uint8Array[] = [];
    let status: CallResult | undefined;
    let lost = disconnected;
    const timer = setTimeout(() => {
      lost = createTimeoutResult(timeoutMs);
      stream.close(constants.NGHTTP2_CANCEL);
    }, timeoutMs);
    const onHeaders = (headers: Headers): void => {
      status ??= parseStatus(headers);
    };
    stream.on('response', onHeaders);
    stream.on('trailers', onHeaders);
    stream.on('data', (chunk: Uint8Array) => chunks.push(chunk));
    stream.on('error', (error: Error) => {
      lost = { ...lost, error: error.message };
    });
    stream.on('close', () => {
      clearTimeout(timer);
      resolve(toCallResult(status, chunks, lost));
    });
    stream.end(encodeGrpcFrame(call.body));
  });
}
