import { type ClientHttp2Stream, connect } from 'node:http2';
import type { Socket } from 'node:net';
import type { DialOptions } from '../carrier.ts';
import { connectToPeer, watchHandshake } from '../dialing.ts';
import { encodeHelloHeaders } from '../hello-headers.ts';

/** The method defined in `peers.proto`. */
export const deliverPath = '/dtest.Peers/Deliver';

/** The single streaming call on a connection. */
export interface Call {
  readonly socket: Socket;
  readonly stream: ClientHttp2Stream;
}

/** HTTP/2 response headers. */
type Headers = Readonly<Record<string, unknown>>;

/** Connects to a peer and opens the streaming gRPC call that carries messages. */
export function dial(options: DialOptions): Promise<Call> {
  return new Promise((resolve, reject) => {
    const { host, port } = options.address;
    const socket = connectToPeer(options);
    const session = connect(`http://${host.includes(':') ? `[${host}]` : host}:${port}`, {
      createConnection: () => socket,
    });
    const stream = session.request({
      ':method': 'POST',
      ':path': deliverPath,
      'content-type': 'application/grpc',
      te: 'trailers',
      ...encodeHelloHeaders(options.hello),
    });
    const { finish, fail } = watchHandshake(session, options, (error) => {
      session.destroy();
      socket.destroy();
      reject(error);
    });
    const onResponse = (headers: Headers): void => {
      const refusal = findRejection(headers);
      if (refusal !== null) {
        fail(refusal);
        return;
      }
      finish();
      resolve({ socket, stream });
    };
    stream.on('error', () => undefined).once('response', onResponse);
  });
}

/**
 * Returns the rejection reason, or null. A call that fails immediately has its status in the
 * headers.
 */
function findRejection(headers: Headers): string | null {
  if (headers[':status'] !== 200) return `got HTTP status ${Number(headers[':status'])}`;
  if (headers['grpc-status'] === undefined) return null;
  const message = headers['grpc-message'];
  return `got refused: ${typeof message === 'string' ? decodeStatusMessage(message).slice(0, 500) : 'no reason given'}`;
}

function decodeStatusMessage(message: string): string {
  try {
    return decodeURIComponent(message);
  } catch {
    return message;
  }
}
