import type { Agent } from 'node:http';
import type { Node } from '../../core/cluster.ts';
import type { Json } from '../../core/json.ts';
import { discoverInHeaders, discoverSecrets } from '../../core/secrets/discover.ts';
import type { Directory } from './directory.ts';
import { createAgent } from './clients/http-exchange.ts';
import { type HttpHeaders, resolveHeaders } from './clients/http-headers.ts';
import { followRedirects } from './clients/http-redirects.ts';
import { extractValues, parseRequest } from './clients/http-requests.ts';
import { formatError } from './outcomes.ts';
import type { QueryTarget } from './peer.ts';
import { excerpt } from './raw-exchange.ts';
import { explainConnectionError } from './tls.ts';
import type { Transport } from './transport.ts';
import { trackRequest } from './simulated/hooks.ts';

type Headers = Readonly<Record<string, string>>;

/** Creates the argument of `ready`, `leader` and `setup` for one node. */
export type CreateTarget = (node: Node, signal: AbortSignal) => QueryTarget;

/** Creates targets whose requests use the system's TLS configuration and the client's headers. */
export function createTargetFactory(
  directory: Directory,
  clientHeaders: HttpHeaders,
): CreateTarget {
  // Real clusters share one agent, and each simulation has its own.
  const agents = new WeakMap<object, Agent>();
  return (node, signal) => {
    const transport = directory.getTransport(node);
    const scope = node.virtualNetwork ?? directory;
    const agent = agents.get(scope) ?? createAgent(transport);
    agents.set(scope, agent);
    const target: QueryTarget = {
      ...directory.describe(node),
      signal,
      request: (template, headers) =>
        trackRequest(
          sendTemplate(template, {
            target,
            transport,
            agent,
            clientHeaders,
            ownHeaders: headers ?? {},
          }),
        ),
    };
    return target;
  };
}

interface RequestOptions {
  readonly target: QueryTarget;
  readonly transport: Transport;
  readonly agent: Agent;
  readonly clientHeaders: HttpHeaders;
  readonly ownHeaders: Headers;
}

async function sendTemplate(
  template: string,
  { target, transport, agent, clientHeaders, ownHeaders }: RequestOptions,
): Promise<Json | undefined> {
  const request = parseRequest(template);
  const { method, path, body } = request;
  const outgoing = { method, url: `${target.url}${path}`, body, args: {} };
  const headers = { ...resolveHeaders(clientHeaders, outgoing), ...ownHeaders };
  const exchange = { method, path, body, headers, agent, signal: target.signal };
  const { reply, note } = await followRedirects(target, exchange, transport);
  const createError = (problem: string): Error => {
    discoverInHeaders(ownHeaders);
    discoverSecrets(template);
    return new Error(
      excerpt(`${method} ${path}: ${problem}${note === undefined ? '' : `; ${note}`}`),
    );
  };
  if (reply.kind !== 'answer') throw createError(explainConnectionError(reply.error));
  const { status, text } = reply;
  if (status < 200 || status >= 300) throw createError(`${status} ${text}`);
  const json = request.codec.parse(text);
  if (request.answers.length === 0) return json === undefined ? text : json;
  try {
    const values = extractValues(json, request);
    return values.length === 1 ? values[0] : values.map((value) => value ?? null);
  } catch (error) {
    throw createError(`${formatError(error)}, got ${text}`);
  }
}
