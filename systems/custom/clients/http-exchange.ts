import { Agent, request } from 'node:http';
import { Agent as HttpsAgent, request as httpsRequest } from 'node:https';
import type { Address } from '../../../core/cluster/cluster.ts';
import { ResponseTooLarge, maxResponseBytes } from '../response-limit.ts';
import type { TlsConnection } from '../tls.ts';
import type { Transport } from '../transport.ts';
import { VirtualAgent } from '../simulated/http1.ts';
import type { Reply } from './http-reply.ts';

export interface Exchange {
  readonly method: string;
  readonly path: string;
  readonly body: string | undefined;
  readonly headers: Readonly<Record<string, string>>;
  /** The default for the type of a body, or null for none. Default: JSON. */
  readonly contentType?: string | null;
  readonly agent: Agent | VirtualAgent;
  /** Aborts at the deadline. */
  readonly signal: AbortSignal;
}

export const defaultContentType = 'application/json';

/** Creates a pool of persistent connections. */
export function createAgent(
  { tls, virtualNetwork }: Transport,
  maxSockets = Infinity,
): Exchange['agent'] {
  if (virtualNetwork !== undefined) return new VirtualAgent(virtualNetwork);
  const options = { keepAlive: true, maxSockets };
  return tls === undefined ? new Agent(options) : new HttpsAgent(options);
}

/** Sends one request, without retries. Network errors are returned, not thrown. */
export function sendRequest(
  to: Address,
  { path, body, headers, contentType = defaultContentType, method, agent, signal }: Exchange,
  tls: TlsConnection | undefined,
): Promise<Reply> {
  const content = body === undefined || contentType === null ? {} : { 'content-type': contentType };
  const isChunked = Object.keys(headers).some((name) => /^transfer-encoding$/i.test(name));
  const length =
    body === undefined || isChunked ? {} : { 'content-length': String(Buffer.byteLength(body)) };
  const outgoing = {
    method,
    // Escapes that the path already has stay as they are.
    path: path.toWellFormed().replaceAll(/[^!-~]+/g, encodeURI),
    headers: { ...content, ...length, ...headers },
    body,
    signal,
  };
  if (agent instanceof VirtualAgent) return agent.send(to, outgoing, tls?.identity);
  return new Promise((resolve) => {
    let isSent = false;
    const fail = (error: unknown): void => {
      const lost = signal.aborted ? 'late' : 'lost';
      resolve({ kind: isSent ? lost : 'unsent', error: signal.aborted ? signal.reason : error });
    };
    const send = tls === undefined ? request : httpsRequest;
    const sent = send({ ...outgoing, ...tls, agent, host: to.host, port: to.port });
    sent.on('socket', (socket) => {
      if (!socket.connecting) isSent = true;
      // With TLS, no part of the request leaves before the handshake is complete.
      else socket.once(tls === undefined ? 'connect' : 'secureConnect', () => (isSent = true));
    });
    sent.on('error', fail);
    sent.on('response', (response) => {
      const { statusCode: status = 0, headers: answered } = response;
      const isCloseDelimited =
        ![204, 304].includes(status) &&
        answered['content-length'] === undefined &&
        !/chunked$/i.test(answered['transfer-encoding'] ?? '');
      let text = '';
      response.setEncoding('utf8');
      response.on('data', (part: string) => {
        text += part;
        if (text.length <= maxResponseBytes) return;
        fail(new ResponseTooLarge());
        response.destroy();
      });
      response.on('end', () => {
        resolve({ kind: 'answer', status, headers: answered, text, isCloseDelimited });
      });
      response.on('error', fail);
    });
    sent.end(body);
  });
}
