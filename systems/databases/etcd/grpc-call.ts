import type { Address } from '../../../core/cluster/cluster.ts';
import type { IndeterminateReason } from '../../../core/history/reason.ts';

/** The headers of a call, with one string or number per name. */
export type Headers = Readonly<Record<string, unknown>>;

/**
 * The result of a call.
 * - `status`: the server returned a gRPC error status.
 * - `lost`: the request was sent, but no response arrived.
 * - `unsent`: the request was never sent.
 */
export type CallResult =
  | { readonly kind: 'ok'; readonly body: Uint8Array }
  | { readonly kind: 'status'; readonly code: number; readonly text: string }
  | { readonly kind: 'lost'; readonly reason: IndeterminateReason; readonly error: string }
  | { readonly kind: 'unsent'; readonly error: string };

/** The result of a call that was sent but not answered. */
export type Lost = Extract<CallResult, { readonly kind: 'lost' }>;

/** The result of a call whose stream or connection ended without a status. */
export const disconnected: Lost = {
  kind: 'lost',
  reason: 'disconnected',
  error: 'the connection was lost',
};

/** The result of a call on a connection that no longer accepts any. */
export const connectionClosed: CallResult = { kind: 'unsent', error: 'the connection is closed' };

/** Returns the result of a call that got no response in time. */
export function createTimeoutResult(timeoutMs: number): Lost {
  return { kind: 'lost', reason: 'timeout', error: `no answer within ${timeoutMs} ms` };
}

/** Formats an address as the host and port of a URL. */
export function formatAuthority({ host, port }: Address): string {
  return `${host.includes(':') ? `[${host}]` : host}:${port}`;
}

/** Returns the headers of a call to the method at `path`. */
export function createRequestHeaders(path: string): Record<string, string> {
  return { ':method': 'POST', ':path': path, 'content-type': 'application/grpc', te: 'trailers' };
}

/** A frame starts with a compression flag (always 0 here) and a four-byte length. */
const prefixBytes = 5;

/** Wraps a message in a gRPC frame. */
export function encodeGrpcFrame(body: Uint8Array): Buffer {
  const frame = Buffer.allocUnsafe(prefixBytes + body.length);
  frame[0] = 0;
  frame.writeUInt32BE(body.length, 1);
  frame.set(body, prefixBytes);
  return frame;
}

/** Reads the status from the trailers, or from the headers of a trailers-only response. */
export function parseStatus(headers: Headers): CallResult | undefined {
  const code = headers['grpc-status'];
  if (code !== undefined) {
    return {
      kind: 'status',
      code: Number(code),
      text: decodeStatusMessage(headers['grpc-message']),
    };
  }
  const http = headers[':status'];
  if (http === undefined || Number(http) === 200) return undefined;
  return { kind: 'status', code: 2, text: `HTTP status ${Number(http)}` };
}

/**
 * Status messages are percent-encoded (gRPC over HTTP/2, "Status-Message"). A malformed one is
 * returned unchanged.
 */
function decodeStatusMessage(message: unknown): string {
  if (typeof message !== 'string') return '';
  try {
    return decodeURIComponent(message);
  } catch {
    return message;
  }
}

/** Combines the status and the body of a stream that has ended. Returns `lost` without a status. */
export function toCallResult(
  status: CallResult | undefined,
  chunks: readonly Uint8Array[],
  lost: Lost,
): CallResult {
  if (status?.kind !== 'status') return lost;
  if (status.code !== 0) return status;
  const frame = chunks.length === 1 && chunks[0] !== undefined ? chunks[0] : Buffer.concat(chunks);
  const length =
    frame.length < prefixBytes
      ? -1
      : new DataView(frame.buffer, frame.byteOffset, frame.length).getUint32(1);
  if (frame[0] !== 0 || frame.length !== prefixBytes + length) {
    return {
      kind: 'lost',
      reason: 'unclear',
      error: `expected one frame of gRPC, got ${frame.length} bytes that are none`,
    };
  }
  return { kind: 'ok', body: frame.subarray(prefixBytes) };
}
