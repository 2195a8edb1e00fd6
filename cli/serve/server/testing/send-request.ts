import { type IncomingMessage, request } from 'node:http';
import { buffer } from 'node:stream/consumers';

export interface TestResponse {
  readonly status: number;
  readonly headers: Readonly<Record<string, string | string[] | undefined>>;
  readonly body: Buffer;
  readonly text: string;
}

export interface TestRequest {
  readonly method?: string;
  readonly headers?: Readonly<Record<string, string>>;
  readonly body?: string;
}

/**
 * Sends a request with its path unchanged. `fetch` would normalize paths that an attacker would
 * not.
 */
export async function sendRequest(
  url: string,
  path: string,
  { method = 'GET', headers = {}, body = '' }: TestRequest = {},
): Promise<TestResponse> {
  // Use a new connection for each request, because a kept-alive one may close just as it is reused.
  const sent = request(url, { path, method, headers, agent: false, timeout: 300_000 });
  sent.on('timeout', () => sent.destroy(new Error(`expected an answer to ${path}, got none`)));
  const response = await new Promise<IncomingMessage>((resolve, reject) => {
    sent.on('response', resolve).on('error', reject).end(body);
  });
  const whole = await buffer(response);
  return {
    status: response.statusCode ?? 0,
    headers: response.headers,
    body: whole,
    text: whole.toString('utf8'),
  };
}
