// With `NODE_USE_ENV_PROXY=1`, `fetch` and the global agent send their requests to the user's proxy,
// which cannot reach the nodes.
import { once } from 'node:events';
import { Agent, type IncomingMessage, request } from 'node:http';
import { text } from 'node:stream/consumers';

export interface DirectRequest {
  /** Default: `GET`. */
  readonly method?: string;
  readonly body?: string | undefined;
  readonly signal: AbortSignal;
}

/** These are the options of the global agent. */
const agent = new Agent({ keepAlive: true, scheduling: 'lifo', timeout: 5000 });

/** Sends a request to a node, and resolves with the stream of its response. */
export async function sendDirectly(
  url: string,
  { method = 'GET', body, signal }: DirectRequest,
): Promise<IncomingMessage> {
  const sent = request(url, { method, signal, agent });
  // Errors after the headers are delivered to the reader of the body.
  sent.on('error', () => undefined);
  const [response] = (await once(sent.end(body), 'response')) as [IncomingMessage];
  return response;
}

/** Like `fetch`, but never through a proxy. */
export async function fetchDirectly(url: string, options: DirectRequest): Promise<Response> {
  const response = await sendDirectly(url, options);
  const { statusCode: status = 500, headersDistinct } = response;
  const headers = Object.entries(headersDistinct).map(([name, values = []]): [string, string] => [
    name,
    values.join(', '),
  ]);
  return new Response((await text(response)) || null, { status, headers });
}
