import { type ClientRequest, type IncomingMessage, request as httpRequest } from 'node:http';
import type { DialOptions } from '../carrier.ts';
import { connectToPeer, watchHandshake } from '../dialing.ts';
import { encodeHelloHeaders } from '../hello-headers.ts';

/** A streaming request that lasts as long as the connection, and its streaming response. */
export interface Exchange {
  readonly request: ClientRequest;
  readonly response: IncomingMessage;
}

const maxReasonLength = 500;

/** Connects to a peer and opens the streaming HTTP request that carries messages. */
export function dial(options: DialOptions): Promise<Exchange> {
  return new Promise((resolve, reject) => {
    const request = httpRequest({
      method: 'POST',
      host: options.address.host,
      port: options.address.port,
      path: '/messages',
      headers: {
        ...encodeHelloHeaders(options.hello),
        'content-type': 'application/x-ndjson',
        connection: 'keep-alive',
      },
      createConnection: () => connectToPeer(options),
    });
    const { finish, fail } = watchHandshake(request, options, (error) => {
      request.destroy();
      reject(error);
    });
    const onResponse = (response: IncomingMessage): void => {
      response.on('error', () => undefined);
      if (response.statusCode === 200) {
        finish();
        resolve({ request, response });
        return;
      }
      let reason = '';
      response.setEncoding('utf8').on('data', (text: string) => {
        reason = (reason + text).slice(0, maxReasonLength);
      });
      response.on('end', () => fail(`got refused: ${reason}`));
    };
    request.once('response', onResponse);
    request.flushHeaders();
  });
}
