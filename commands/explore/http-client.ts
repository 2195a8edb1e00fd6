// The HTTP client of scenarios.
import { Agent } from 'node:http';
import { tryParseExactJson } from '../../core/exact-json.ts';
import type { Address } from '../../core/cluster/cluster.ts';
import { UsageError, messageOf } from '../../core/failure.ts';
import type { Json } from '../../core/json.ts';
import { discoverInHeaders, discoverSecrets } from '../../core/secrets/discover.ts';
import { findSecretPositions } from '../../core/secrets/positions.ts';
import { type Exchange, sendRequest } from '../../systems/custom/clients/http-exchange.ts';
import { CookieJar } from './cookie-jar.ts';
import type { ScenarioResponse, ScenarioRole, ScenarioSession } from './scenario.ts';

/** Adds headers and cookies to each request. */
export function createSession(
  send: ScenarioRole['request'],
  common: Readonly<ScenarioSession['headers']> = {},
): ScenarioSession {
  const headers = { ...common };
  const jar = new CookieJar();
  const request: ScenarioRole['request'] = async (text, options = {}) => {
    const [path = ''] = parseRequest(text, {}).path.split('?');
    const entries = [...Object.entries(headers), ...Object.entries(options.headers ?? {})];
    const { cookies = [], others = [] } = Object.groupBy(entries, ([name]) =>
      name.toLowerCase() === 'cookie' ? 'cookies' : 'others',
    );
    const given = cookies.at(-1)?.[1].toString();
    const cookie = given === '' ? '' : jar.formatHeader(path, given);
    const all = { ...Object.fromEntries(others), ...(cookie !== '' && { cookie }) };
    const response = await send(text, { ...options, headers: all });
    jar.store(response.headers['set-cookie'] ?? [], path);
    return response;
  };
  return { headers, cookies: jar.values, request };
}

/** Learns the credentials in a request, so that they are also masked in the statements that it causes. */
export function discoverInRequest({ path, body = '', headers }: HttpRequest, id: number): void {
  // An idempotency key has the name of a credential, but a trace must show it.
  const others = Object.entries(headers).filter(([, value]) => !value.includes(String(id)));
  discoverInHeaders(Object.fromEntries(others));
  for (const text of [path, body]) {
    // A form encodes its values, and the application stores them decoded.
    const fields = [...new URLSearchParams(text.slice(text.indexOf('?') + 1))];
    const written = findSecretPositions(text).map(({ name, value }) => [name, value] as const);
    for (const [name, value] of [...written, ...fields]) {
      if (!value.includes(String(id))) discoverSecrets({ [name]: value });
    }
  }
}

type HttpRequest = Omit<Exchange, 'agent' | 'signal'>;

export function parseRequest(
  text: string,
  headers: Readonly<Record<string, string | number>>,
): HttpRequest {
  const [, method, path, body = ''] = /^([A-Z]+)\s+(\/\S*)\s*(.*)$/s.exec(text) ?? [];
  if (method === undefined || path === undefined) {
    throw new UsageError(`expected a request such as POST /orders {"key": 1}, got "${text}"`);
  }
  return {
    method,
    path,
    body: body === '' ? undefined : body,
    headers: Object.fromEntries(Object.entries(headers).map(([name, each]) => [name, `${each}`])),
    ...(typeof parseBody(body) === 'string' && {
      contentType: isForm(body) ? 'application/x-www-form-urlencoded' : null,
    }),
  };
}

function isForm(body: string): boolean {
  return /^[^\s="<{]+=/.test(body);
}

function parseBody(text: string): Json {
  const parsed = tryParseExactJson(text);
  return parsed === undefined ? text : parsed;
}

/** Opens a new connection, because a fault of an earlier request may have broken a pooled one. */
export async function sendOnce(
  address: Address,
  request: HttpRequest,
  signal: AbortSignal,
): Promise<ScenarioResponse> {
  signal.throwIfAborted();
  const reply = await sendRequest(address, { ...request, signal, agent: new Agent() }, undefined);
  if (reply.kind !== 'answer')
    return { ok: false, status: 0, headers: {}, body: messageOf(reply.error) };
  const { status, headers, text } = reply;
  return { ok: status >= 200 && status < 300, status, headers, body: parseBody(text) };
}
