import type { Op, Outcome } from '../../../core/history/event.ts';
import { encodeInteger } from '../../../core/exact-json.ts';
import type { Json, JsonObject } from '../../../core/json.ts';
import type { Client } from '../../../core/system/system.ts';
import { discoverInHeaders } from '../../../core/secrets/discover.ts';
import { classifyResponse } from './classify.ts';
import type { ClientOptions } from './client-options.ts';
import type { ServiceResponse } from './response-rules.ts';
import { createOperationDeadline } from '../deadline.ts';
import { checkCalls } from './grpc-check.ts';
import {
  type CallError,
  type CallResult,
  type GrpcChannel,
  type OutgoingCall,
  type GrpcService,
  type Stub,
  findMethod,
  loadService,
} from './grpc-service.ts';
import { grpcStatusNames, interpretGrpcStatus } from './grpc-status.ts';
import type { GrpcClient } from './grpc.ts';
import { type ParsedRequest, parseRequest, renderRequest } from './http-requests.ts';
import { substituteInHeaders, withGeneratedValues } from './generated-values.ts';
import { indeterminateOutcome, failOutcome, formatError } from '../outcomes.ts';
import { type Query, type QueryOptions, splitCall } from './query.ts';
import type { Peer } from '../peer.ts';
import { attachExchange, excerpt } from '../raw-exchange.ts';
import { probeConnection } from '../reachable.ts';
import { type Tls, explainConnectionError } from '../tls.ts';
import { toClientCall } from './client-call.ts';
import { openSocketChannel } from '../simulated/grpc-channel.ts';
import { connectVirtually } from '../simulated/socket.ts';

export interface GrpcConnector {
  connect(options: ClientOptions): Client;
  readonly query: Query;
  /** Why no call can succeed according to the proto file, or null. */
  readonly whyUnavailable: () => string | null;
}

interface LoadedClient extends GrpcClient {
  readonly service: GrpcService;
}

/**
 * Creates the factory of a system's gRPC clients. The libraries and the proto file are loaded on
 * first use.
 */
export function createGrpcConnector(client: GrpcClient, directory: string): GrpcConnector {
  let loaded: LoadedClient | undefined;
  const load = (): LoadedClient => {
    if (loaded !== undefined) return loaded;
    const service = loadService(client.options, directory);
    checkCalls(client, service);
    discoverInHeaders(client.options.metadata);
    loaded = { ...client, service };
    return loaded;
  };
  return {
    connect: (options) => connect(load(), options),
    query: (request, options) => query(load(), request, options),
    whyUnavailable() {
      try {
        load();
        return null;
      } catch (error) {
        return formatError(error);
      }
    },
  };
}

function connect(client: LoadedClient, options: ClientOptions): Client {
  const { service, calls } = client;
  let channel: GrpcChannel | null = null;
  const close = (): void => {
    channel?.close();
    channel = null;
  };
  return withGeneratedValues(options.transport, {
    async invoke(op, generated) {
      const { name, variables } = toClientCall(op);
      const call = calls[name];
      if (call === undefined) return failOutcome('refused', `the client has no call for ${name}`);
      using deadline = createOperationDeadline(options, { op, hasSession: true });
      const { signal } = deadline;
      const method = call.path.slice(1);
      const { body = '{}' } = renderRequest(call, { ...variables, ...generated });
      const request = `${method} ${body}`;
      if (channel?.isUsable() !== true) {
        close();
        const opened = await openChannel(service, options, signal);
        if (typeof opened === 'string')
          return attachExchange(failOutcome('unreachable', opened), { request });
        channel = opened;
      }
      const message = encodeRequest(service, call, body);
      const result = await channel.call(
        {
          method,
          message,
          metadata: substituteInHeaders(client.options.metadata ?? {}, generated),
        },
        signal,
      );
      const reply = 'answer' in result ? decodeAnswer(result.answer) : result;
      if (reply instanceof Error) {
        close();
        const outcome = indeterminateOutcome(
          op,
          signal.aborted ? 'timeout' : 'disconnected',
          explainConnectionError(reply),
        );
        return attachExchange(outcome, { request });
      }
      const response = `${reply.status} ${reply.text}`;
      return attachExchange(classifyReply(client, op, call, reply), { request, response });
    },
    [Symbol.asyncDispose]() {
      close();
      return Promise.resolve();
    },
  });
}

async function query(
  { service, options: { metadata = {}, service: name } }: LoadedClient,
  request: string,
  options: QueryOptions,
): Promise<string> {
  const [method, body] = splitCall(request);
  if (findMethod(service, method) === undefined)
    throw new Error(`expected a method of ${name}, got ${method}`);
  const message = encodeRequest(service, parseRequest(`POST /${method}`), body);
  const channel = await openChannel(service, options, options.signal);
  if (typeof channel === 'string') throw new Error(channel);
  const result = await channel.call({ method, message, metadata }, options.signal);
  channel.close();
  const reply = 'answer' in result ? decodeAnswer(result.answer) : result;
  if (reply instanceof Error) throw new Error(explainConnectionError(reply));
  if (reply.status !== 'OK') throw new Error(`${reply.status} ${reply.text}`);
  return JSON.stringify(reply.body);
}

/** Resolves with a channel, or with why the node is unreachable. */
async function openChannel(
  service: GrpcService,
  { node, transport: { tls, virtualNetwork } = {} }: Pick<ClientOptions, 'node' | 'transport'>,
  signal: AbortSignal,
): Promise<GrpcChannel | string> {
  if (virtualNetwork !== undefined)
    return openSocketChannel(connectVirtually(virtualNetwork, node), service, node.address, signal);
  // The library reports UNAVAILABLE whether or not it sent the request, so probe first.
  const problem = await probeConnection(
    node,
    signal,
    tls && { ...tls.optionsFor(node), ALPNProtocols: ['h2'] },
  );
  if (problem !== null) return problem;
  const stub = createStub(service, node, tls);
  return {
    call: (...call) => sendCall(service, stub, ...call),
    isUsable: () => true,
    close: () => stub.close(),
  };
}

const channelOptions = {
  // By default all clients would share one connection, which a gateway sends to a single node.
  'grpc.use_local_subchannel_pool': 1,
  // The library obeys `https_proxy`, but a company's proxy cannot reach the nodes.
  'grpc.enable_http_proxy': 0,
};

function createStub({ Client, libraries }: GrpcService, node: Peer, tls: Tls | undefined): Stub {
  const { credentials } = libraries.grpc;
  if (tls === undefined)
    return new Client(node.address, credentials.createInsecure(), channelOptions);
  const { ca, key, cert } = tls.pem;
  const { servername, checkServerIdentity, rejectUnauthorized } = tls.optionsFor(node);
  const secure = credentials.createSsl(ca, key, cert, { checkServerIdentity, rejectUnauthorized });
  // The library would send an IP address as the server name, which Node.js rejects.
  const options = { ...channelOptions, 'grpc.ssl_target_name_override': servername ?? node.id };
  return new Client(node.address, secure, options);
}

function createMetadata(service: GrpcService, entries: OutgoingCall['metadata']): unknown {
  const metadata = new service.libraries.grpc.Metadata();
  for (const [name, value] of Object.entries(entries)) metadata.set(name, value);
  return metadata;
}

function classifyReply(
  { options }: LoadedClient,
  op: Op,
  call: ParsedRequest,
  response: ServiceResponse<string>,
): Outcome {
  const { status, body, text } = response;
  return classifyResponse({
    op,
    request: call,
    client: options,
    response,
    json: status === 'OK' ? body : undefined,
    meaning: interpretGrpcStatus(status),
    summarize: () => `${call.path.slice(1)}: ${status} ${excerpt(text)}`,
  });
}

/** Fields of type `bytes` take the UTF-8 of a string. A large integer stays a string, which the library accepts. */
function encodeRequest(service: GrpcService, call: ParsedRequest, body: string): unknown {
  const fields = findMethod(service, call.path.slice(1))?.requestType.type.field ?? [];
  const message = { ...(call.codec.parse(body) as Readonly<Record<string, unknown>>) };
  for (const { name, type } of fields) {
    const value = message[name];
    if (type === 'TYPE_BYTES' && typeof value === 'string') message[name] = Buffer.from(value);
  }
  return message;
}

function decodeAnswer(answer: unknown): ServiceResponse<string> {
  const body = decodeMessage(answer) as JsonObject;
  return { status: 'OK', body, text: JSON.stringify(body), headers: {} };
}

function sendCall(
  service: GrpcService,
  stub: Stub,
  { method, message, metadata }: OutgoingCall,
  signal: AbortSignal,
): Promise<CallResult> {
  return new Promise((resolve) => {
    let failure: CallError | null = null;
    const pending = stub[method]?.(message, createMetadata(service, metadata), (error, answer) => {
      failure = error;
      if (error === null) resolve({ answer });
    });
    pending?.on('status', ({ code }) => {
      if (failure !== null) resolve(code === failure.code ? decodeError(failure) : failure);
    });
    const abort = (): void => {
      resolve(signal.reason as Error);
      pending?.cancel();
    };
    signal.addEventListener('abort', abort, { once: true });
  });
}

/** Statuses that the library also creates by itself, possibly after it sent the request (grpc, `doc/statuscodes.md`). */
const libraryStatuses = [
  'CANCELLED',
  'UNKNOWN',
  'DEADLINE_EXCEEDED',
  'RESOURCE_EXHAUSTED',
  'UNIMPLEMENTED',
  'INTERNAL',
  'UNAVAILABLE',
];

function decodeError(error: CallError): ServiceResponse<string> | Error {
  const status = grpcStatusNames[error.code] ?? 'UNKNOWN';
  const trailers = Object.entries(error.metadata?.getMap() ?? {});
  // A server that rejects a call sends at least `content-type` along with the status.
  if (trailers.length === 0 && libraryStatuses.includes(status)) return error;
  const headers = Object.fromEntries(trailers.map(([name, value]) => [name, String(value)]));
  return { status, body: {}, text: error.details ?? error.message, headers };
}

/** Converts bytes to strings and 64-bit integers to exact values. */
function decodeMessage(value: unknown): Json {
  if (typeof value !== 'object' || value === null) return (value ?? null) as Json;
  if (Buffer.isBuffer(value)) return value.toString();
  if (Array.isArray(value)) return value.map(decodeMessage);
  if (isLong(value)) return encodeInteger(BigInt(value.toString()));
  return Object.fromEntries(
    Object.entries(value).map(([name, field]) => [name, decodeMessage(field)]),
  );
}

/** How protobufjs represents a 64-bit integer. */
interface Long {
  readonly __isLong__: true;
  toString(): string;
}

function isLong(value: object): value is Long {
  return '__isLong__' in value;
}
