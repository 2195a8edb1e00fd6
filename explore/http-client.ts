// The HTTP client of scenarios.
import { Agent } from 'node:http';
import type { Address } from '../core/cluster.ts';
import { UsageError, messageOf } from '../core/failure.ts';
import { type Json, tryParseJson } from '../core/json.ts';
import { discoverInHeaders, discoverSecrets } from '../core/secrets/discover.ts';
import { findSecretPositions } from '../core/secrets/positions.ts';
import { type Exchange, sendRequest } from '../systems/custom/clients/http-exchange.ts';
import type { ScenarioResponse, ScenarioRole, ScenarioSession } from './scenario.ts';

/** Adds headers and cookies to each request. It has one host, and sends every cookie to every path. */
export function createSession(
  send: ScenarioRole['request'],
  common: Readonly<ScenarioSession['headers']> = {},
): ScenarioSession {
  const headers = { ...common };
  const cookies = new Map<string, string>();
  const request: ScenarioRole['request'] = async (text, options = {}) => {
    const cookie = [...cookies].map((pair) => pair.join('=')).join('; ');
    const all = { ...(cookie !== '' && { cookie }), ...headers, ...options.headers };
    const response = await send(text, { ...options, headers: all });
    for (const line of response.headers['set-cookie'] ?? []) {
      // RFC 6265, 5.2 and 5.3.
      const [, name = '', value = ''] = /^([^=;]+?)\s*=\s*([^;]*)/.exec(line) ?? [];
      const maxAge = /;\s*max-age=(-?\d+)/i.exec(line)?.[1];
      const expiresMs = Date.parse(/;\s*expires=([^;]*)/i.exec(line)?.[1] ?? '');
      const hasExpired = maxAge === undefined ? expiresMs <= Date.now() : Number(maxAge) <= 0;
      if (hasExpired || name === '') cookies.delete(name);
      else cookies.set(name, value.trim());
    }
    return response;
  };
  return { headers, cookies, request };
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
    ...(typeof parseBody(body) === 'string' && { contentType: null }),
  };
}

function parseBody(text: string): Json {
  const parsed = tryParseJson(text);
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
