// Sends the requests of the workload `api`, always to a node of the cluster.
import {
  type ApiAnswer,
  type ApiDescription,
  type ApiDriver,
  type ApiRequest,
  isAccepted,
} from '../../../core/api/description.ts';
import { tryParseExactJson } from '../../../core/exact-json.ts';
import type { Json } from '../../../core/json.ts';
import type { RespReply } from '../../../core/wire/resp-reply.ts';
import { createAgent, defaultContentType } from '../clients/http-exchange.ts';
import { type HttpHeaders, resolveHeaders } from '../clients/http-headers.ts';
import { followRedirects } from '../clients/http-redirects.ts';
import type { HttpResponse } from '../clients/http-reply.ts';
import { createRespConnections } from '../clients/text-transports.ts';
import { createDeadline } from '../deadline.ts';
import type { Directory } from '../directory.ts';
import { formatError } from '../outcomes.ts';
import {
  type HttpDescription,
  type HttpOperation,
  type RenderedRequest,
  toText,
} from './http-operation.ts';
import { type LoadedApi, requireHeaders, selectOperations } from './load.ts';
import { describeCommands, listWords } from './redis-commands.ts';
import { tryParseXml } from './xml.ts';

/** `clientHeaders` apply unless the API has its own. */
export function createApiDriver(
  api: LoadedApi,
  directory: Directory,
  clientHeaders: HttpHeaders | undefined,
): ApiDriver {
  const {
    http,
    served,
    ignore: ignored = [],
    accept: accepted = [],
    headers = clientHeaders,
  } = api;
  if (http === undefined && served === undefined) {
    return {
      ignored,
      accepted,
      describe: async (connection) => selectOperations(await describeCommands(connection), api),
      ...createRedisClient(directory),
    };
  }
  const routes = new Map<string, Route>();
  const request = { operation: `${api.description} (the description)`, args: null };
  if (served !== undefined) {
    const rendered = { method: 'GET', path: served.path, body: undefined, headers: {} };
    routes.set(request.operation, { render: () => rendered });
  }
  const adopt = (description: HttpDescription): ApiDescription => {
    for (const operation of description.operations) routes.set(operation.name, operation);
    return selectOperations(requireHeaders(description, headers), api);
  };
  const known = http && adopt(http);
  return {
    ignored,
    accepted,
    ...(served && { descriptionRequest: request }),
    async describe(connection) {
      if (served === undefined) return known as ApiDescription;
      const answer = await connection.send(request);
      if (isAccepted(answer)) return adopt(await served.read(toText(answer.body)));
      throw new Error(
        `expected an OpenAPI description from ${api.description}, got status ${answer.status}; check the path and \`api.headers\``,
      );
    },
    ...createHttpClient(routes, directory, headers),
  };
}

type Client = Pick<ApiDriver, 'connect' | 'format' | 'toCommand'>;
type Route = Pick<HttpOperation, 'render'>;

function createHttpClient(
  routes: ReadonlyMap<string, Route>,
  directory: Directory,
  common: HttpHeaders | undefined,
): Client {
  const render = ({ operation, args }: ApiRequest): RenderedRequest => {
    const rendered = routes.get(operation)?.render(args);
    if (rendered !== undefined) return rendered;
    throw new Error(`expected the description to have the saved operation ${operation}`);
  };
  return {
    format(request) {
      const { method, path, body = '', headers } = render(request);
      const conditions = Object.entries(headers).flatMap(([name, value]) =>
        /^if-/i.test(name) ? ` (${name}: ${value})` : [],
      );
      return `${method} ${path}${conditions.join('')} ${body.replaceAll(/\s*\n\s*/g, ' ')}`.trim();
    },
    toCommand(request) {
      const { method, path, body, headers: own } = render(request);
      // Without a type, dtest sends a body as JSON, and curl sends it as a form.
      const headers = { ...(body !== undefined && { 'content-type': defaultContentType }), ...own };
      return [
        ...(method === 'GET' ? ['curl'] : ['curl', '-X', method]),
        `http://NODE${path}`,
        ...Object.entries(headers).flatMap(([name, value]) => ['-H', `${name}: ${value}`]),
        ...(body === undefined ? [] : ['--data-raw', body]),
      ];
    },
    connect(node, { clock, timeoutMs }) {
      const peer = directory.describe(node);
      const transport = { ...directory.getTransport(node), staysInCluster: true };
      const agent = createAgent(transport, 1);
      const addresses = directory.describeCluster(node).map(({ address }) => address);
      return {
        async send(request) {
          using deadline = createDeadline(clock, timeoutMs);
          const { method, path, body, headers: own } = render(request);
          const outgoing = { method, url: `${peer.url}${path}`, body, args: {} };
          const headers = { ...own, ...resolveHeaders(common, outgoing) };
          const exchange = { method, path, body, headers, agent, signal: deadline.signal };
          const { reply } = await followRedirects(peer, exchange, transport);
          return reply.kind === 'answer' ? toAnswer(reply, addresses) : toSilence(reply.error);
        },
        [Symbol.dispose]: () => agent.destroy(),
      };
    },
  };
}

/**
 * A service builds its links from the header `Host`, so each replica names itself. A link may also have been
 * stored through another node, so the `addresses` of all nodes become one.
 */
export function toAnswer(
  { status, text: raw, headers }: Pick<HttpResponse, 'status' | 'text' | 'headers'>,
  addresses: readonly string[],
): ApiAnswer {
  const anyNode = `(?<!\\d)(?:${addresses.map((each) => RegExp.escape(each)).join('|')})(?!\\d)`;
  const text = raw.replaceAll(new RegExp(anyNode, 'g'), 'node.invalid');
  const createdId = headers.location?.split('/').at(-1);
  const isXml = /^(?:application|text)\/(?:.+\+)?xml\b/i.test(headers['content-type'] ?? '');
  const parsed = isXml || text.startsWith('<?xml') ? tryParseXml(text) : tryParseExactJson(text);
  const identifiers = Object.entries(headers).flatMap(([name, value]) =>
    identifierHeader.test(name) && typeof value === 'string' ? [[name, value] as const] : [],
  );
  return {
    status,
    body: parsed ?? text,
    ...(createdId && { createdId }),
    ...(identifiers.length > 0 && { headers: Object.fromEntries(identifiers) }),
  };
}

/** The identifier of a request or a trace names no object. */
const identifierHeader = /^etag$|(?<!request|trace|span|correlation)-(?:id|uuid)$/i;

function toSilence(error: unknown): ApiAnswer {
  return { status: 0, body: formatError(error) };
}

/** The errors with which Redis says that it does not serve yet. */
const unavailable = /^(?:LOADING|MASTERDOWN|CLUSTERDOWN|TRYAGAIN|BUSY) /;

function createRedisClient(directory: Directory): Client {
  return {
    format: (request) =>
      listWords(request)
        .map((word) => (/^[^\s"]+$/.test(word) ? word : JSON.stringify(word)))
        .join(' '),
    toCommand: (request) => ['redis-cli', '-u', 'redis://NODE', ...listWords(request)],
    connect(node, { clock, timeoutMs }) {
      const peer = directory.describe(node);
      const connections = createRespConnections(directory.getTransport(node), { isResp3: true });
      return {
        async send(request) {
          using deadline = createDeadline(clock, timeoutMs);
          const reply = await connections.send(peer, listWords(request), deadline.signal);
          if (reply.kind !== 'answer') return toSilence(reply.error);
          const ofError = unavailable.test(reply.text) ? 503 : 400;
          return { status: reply.status === 0 ? 200 : ofError, body: toJson(reply.typed) };
        },
        [Symbol.dispose]: () => connections.close(),
      };
    },
  };
}

function toJson(reply: RespReply | undefined): Json {
  if (reply === undefined) return null;
  if (reply.kind === 'status' || reply.kind === 'error') return reply.text;
  if (reply.kind !== 'array') return reply.value;
  const items = reply.items?.map(toJson) ?? null;
  if (items === null || reply.isMap !== true) return items;
  return Object.fromEntries(
    items.flatMap((key, at) => (at % 2 === 0 ? [[toText(key), items[at + 1]]] : [])),
  );
}
