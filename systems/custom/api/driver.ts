// Sends the requests of the workload `api`, always to a node of the cluster.
import type { ApiAnswer, ApiDriver, ApiRequest } from '../../../core/api/description.ts';
import { tryParseExactJson } from '../../../core/exact-json.ts';
import type { Json } from '../../../core/json.ts';
import type { RespReply } from '../../../core/wire/resp-reply.ts';
import { createAgent } from '../clients/http-exchange.ts';
import { type HttpHeaders, resolveHeaders } from '../clients/http-headers.ts';
import { followRedirects } from '../clients/http-redirects.ts';
import type { HttpResponse } from '../clients/http-reply.ts';
import { createRespConnections } from '../clients/text-transports.ts';
import { createDeadline } from '../deadline.ts';
import type { Directory } from '../directory.ts';
import { formatError } from '../outcomes.ts';
import { type HttpDescription, type RenderedRequest, toText } from './http-operation.ts';
import { type LoadedApi, requireHeaders, selectOperations } from './load.ts';
import { describeCommands, listWords } from './redis-commands.ts';

/** `clientHeaders` apply unless the API has its own. */
export function createApiDriver(
  api: LoadedApi,
  directory: Directory,
  clientHeaders: HttpHeaders | undefined,
): ApiDriver {
  const { http, ignore: ignored = [], headers = clientHeaders } = api;
  const { connect, format } =
    http === undefined ? createRedisClient(directory) : createHttpClient(http, directory, headers);
  return {
    ignored,
    describe: async (connection) =>
      selectOperations(
        http === undefined ? await describeCommands(connection) : requireHeaders(http, headers),
        api,
      ),
    connect,
    format,
  };
}

type Client = Pick<ApiDriver, 'connect' | 'format'>;

function createHttpClient(
  { operations }: HttpDescription,
  directory: Directory,
  common: HttpHeaders | undefined,
): Client {
  const byName = new Map(operations.map((operation) => [operation.name, operation]));
  const render = ({ operation, args }: ApiRequest): RenderedRequest => {
    const rendered = byName.get(operation)?.render(args);
    if (rendered !== undefined) return rendered;
    throw new Error(`expected the description to have the saved operation ${operation}`);
  };
  return {
    format(request) {
      const { method, path, body = '' } = render(request);
      return `${method} ${path} ${body}`.trim();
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
  { status, text: raw, headers: { location } }: Pick<HttpResponse, 'status' | 'text' | 'headers'>,
  addresses: readonly string[],
): ApiAnswer {
  const anyNode = `(?<!\\d)(?:${addresses.map((each) => RegExp.escape(each)).join('|')})(?!\\d)`;
  const text = raw.replaceAll(new RegExp(anyNode, 'g'), 'node.invalid');
  const createdId = location?.split('/').at(-1);
  return { status, body: tryParseExactJson(text) ?? text, ...(createdId && { createdId }) };
}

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
