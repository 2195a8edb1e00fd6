import type { Node } from '../../core/cluster/cluster.ts';
import type { Json } from '../../core/json.ts';
import { discoverInHeaders, discoverSecrets } from '../../core/secrets/discover.ts';
import type { Directory } from './directory.ts';
import { type Exchange, createAgent } from './clients/http-exchange.ts';
import { type HttpHeaders, resolveHeaders } from './clients/http-headers.ts';
import { followRedirects } from './clients/http-redirects.ts';
import { type ParsedRequest, extractValues, parseRequest } from './clients/http-requests.ts';
import type { GrpcClient } from './clients/grpc.ts';
import { MalformedRequest, type Query } from './clients/query.ts';
import { type TextClient, parseTextRequest } from './clients/text-requests.ts';
import { formatError } from './outcomes.ts';
import type { QueryTarget } from './peer.ts';
import { excerpt } from './raw-exchange.ts';
import { explainConnectionError } from './tls.ts';
import type { Transport } from './transport.ts';
import { trackRequest } from './simulated/hooks.ts';

type Agent = Exchange['agent'];
type Headers = Readonly<Record<string, string>>;
type OtherClient = GrpcClient | TextClient;

/** Creates the argument of `ready`, `leader` and `setup` for one node. */
export type CreateTarget = (node: Node, signal: AbortSignal) => QueryTarget;

/**
 * Creates targets whose requests use the system's TLS configuration and the client's headers.
 * `createQuery` gives the protocol of a client, by default the system's.
 */
export function createTargetFactory(
  directory: Directory,
  clientHeaders: HttpHeaders,
  createQuery: (client?: OtherClient) => Query | undefined = () => undefined,
): CreateTarget {
  // Real clusters share one agent, and each simulation has its own.
  const agents = new WeakMap<object, Agent>();
  const queries = new Map<string, Query | undefined>();
  const findQuery = (template: string, via: Headers | OtherClient): Query | undefined => {
    if (!isClient(via)) return isHttpRequest(template) ? undefined : createQuery();
    // A simulated process sends a new copy of the client each time, without its functions.
    const bare = via.kind === 'grpc' ? { ...via, calls: {} } : { ...via, requests: {} };
    const key = JSON.stringify(bare);
    if (!queries.has(key)) queries.set(key, createQuery(bare));
    return queries.get(key);
  };
  return (node, signal) => {
    const transport = directory.getTransport(node);
    const scope = node.virtualNetwork ?? directory;
    const agent = agents.get(scope) ?? createAgent(transport);
    agents.set(scope, agent);
    const target: QueryTarget = {
      ...directory.describe(node),
      signal,
      request(template, via = {}) {
        const query = findQuery(template, via);
        const options = {
          target,
          transport,
          agent,
          clientHeaders,
          ownHeaders: isClient(via) ? {} : via,
        };
        return trackRequest(
          query ? sendQuery(template, query, options) : sendTemplate(template, options),
        );
      },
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

function isClient(via: Headers | OtherClient): via is OtherClient {
  return typeof via.options === 'object';
}

export function isHttpRequest(template: string): boolean {
  return /^[A-Z]+\s+\//.test(template);
}

function parseTemplate(template: string, parse: (text: string) => ParsedRequest): ParsedRequest {
  try {
    return parse(template);
  } catch (error) {
    throw new MalformedRequest(formatError(error));
  }
}

async function sendQuery(
  template: string,
  query: Query,
  { target, transport }: RequestOptions,
): Promise<Json | undefined> {
  const request = { ...parseTemplate(template, parseTextRequest), sendsStrings: false };
  const { body = '', pattern } = request;
  try {
    target.signal.throwIfAborted();
    const text = await query(body, { node: target, transport, signal: target.signal });
    if (pattern === undefined) return selectValues(text, request);
    const [whole, group = whole] = pattern.exec(text) ?? [];
    if (group === undefined) throw new Error(`expected ${String(pattern)}, got ${text}`);
    return selectValues(group, request);
  } catch (error) {
    discoverSecrets(template);
    const message = excerpt(`${body.split(/\s/)[0] ?? ''}: ${formatError(error)}`);
    throw error instanceof MalformedRequest ? new MalformedRequest(message) : new Error(message);
  }
}

async function sendTemplate(
  template: string,
  { target, transport, agent, clientHeaders, ownHeaders }: RequestOptions,
): Promise<Json | undefined> {
  const request = parseTemplate(template, parseRequest);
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
  try {
    return selectValues(text, request);
  } catch (error) {
    throw createError(formatError(error));
  }
}

function selectValues(text: string, request: ParsedRequest): Json | undefined {
  const json = request.codec.parse(text);
  if (request.answers.length === 0) return json === undefined ? text : json;
  try {
    const values = extractValues(json, request);
    return values.length === 1 ? values[0] : values.map((value) => value ?? null);
  } catch (error) {
    throw new Error(`${formatError(error)}, got ${text}`);
  }
}
