import type { Op, Outcome } from '../../../core/history/event.ts';
import type { Json, JsonObject } from '../../../core/json.ts';
import type { Client } from '../../../core/system/system.ts';
import { discoverInHeaders } from '../../../core/secrets/discover.ts';
import { classifyResponse } from './classify.ts';
import type { ClientOptions } from './client-options.ts';
import type { ServiceResponse } from './response-rules.ts';
import { createOperationDeadline } from '../deadline.ts';
import { checkCalls } from './grpc-check.ts';
import { decodeMessage, encodeMessage, mergeStream } from './grpc-messages.ts';
import { ResponseTooLarge, maxResponseBytes } from '../response-limit.ts';
import {
  type CallError,
  type MethodDescriptor,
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
import { withTls } from '../simulated/tls.ts';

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
      const reply = 'answer' in result ? decodeAnswer(service, call, result.answer) : result;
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
  const call = parseRequest(`POST /${method}`);
  const message = encodeRequest(service, call, body);
  const channel = await openChannel(service, options, options.signal);
  if (typeof channel === 'string') throw new Error(channel);
  const result = await channel.call({ method, message, metadata }, options.signal);
  channel.close();
  const reply = 'answer' in result ? decodeAnswer(service, call, result.answer) : result;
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
  if (virtualNetwork !== undefined) {
    const connector = withTls(virtualNetwork, tls?.optionsFor(node).identity, ['h2']);
    const origin = { scheme: tls === undefined ? 'http' : 'https', authority: node.address };
    return openSocketChannel(connectVirtually(connector, node), service, origin, signal);
  }
  // The library reports UNAVAILABLE whether or not it sent the request, so probe first.
  const problem = await probeConnection(node, signal, {
    tls: tls && { ...tls.optionsFor(node), ALPNProtocols: ['h2'] },
  });
  if (problem !== null) return problem;
  const stub = createStub(service, node, tls);
  return {
    call(call, callSignal) {
      const send = getMethod(service, call.method).responseStream ? collectStream : sendCall;
      return send(service, stub, call, callSignal);
    },
    isUsable: () => true,
    close: () => stub.close(),
  };
}

const channelOptions = {
  // By default all clients would share one connection, which a gateway sends to a single node.
  'grpc.use_local_subchannel_pool': 1,
  // The library obeys `https_proxy`, but a company's proxy cannot reach the nodes.
  'grpc.enable_http_proxy': 0,
  'grpc.max_receive_message_length': maxResponseBytes,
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
  { json, ...response }: Answer,
): Outcome {
  const { status, text } = response;
  return classifyResponse({
    op,
    request: call,
    client: options,
    response,
    json,
    meaning: interpretGrpcStatus(status),
    summarize: () => `${call.path.slice(1)}: ${status} ${excerpt(text)}`,
  });
}

/** The calls of a client have been checked against the proto file. */
function getMethod(service: GrpcService, name: string): MethodDescriptor {
  return findMethod(service, name) as MethodDescriptor;
}

function encodeRequest(service: GrpcService, call: ParsedRequest, body: string): unknown {
  const { requestType } = getMethod(service, call.path.slice(1));
  return encodeMessage(service, requestType.type, call.codec.parse(body) ?? {});
}

/** A response, with the JSON in which `->` finds the result if its status is `OK`. */
type Answer = ServiceResponse<string> & { readonly json?: Json };

/** Without `->`, the result of a stream is the list of its messages. */
function decodeAnswer(service: GrpcService, call: ParsedRequest, answer: unknown): Answer {
  const { responseStream, responseType } = getMethod(service, call.path.slice(1));
  const decoded = decodeMessage(answer);
  const body = responseStream
    ? mergeStream(responseType.type, decoded as readonly JsonObject[])
    : (decoded as JsonObject);
  const json = call.answers.length === 0 ? decoded : body;
  return { status: 'OK', body, json, text: JSON.stringify(json), headers: {} };
}

/** The messages of a stream count only if it ends with the status `OK`. */
function collectStream(
  service: GrpcService,
  stub: Stub,
  { method, message, metadata }: OutgoingCall,
  signal: AbortSignal,
): Promise<CallResult> {
  const { responseSerialize } = getMethod(service, method);
  return new Promise((resolve) => {
    const messages: unknown[] = [];
    let receivedBytes = 0;
    const pending = stub[method]?.(message, createMetadata(service, metadata));
    const cancel = (reason: Error): void => {
      resolve(reason);
      pending?.cancel();
    };
    pending?.on('data', (each) => {
      messages.push(each);
      receivedBytes += responseSerialize(each).length + minMessageBytes;
      if (receivedBytes > maxResponseBytes) cancel(new ResponseTooLarge());
    });
    // The library reports any other status before the end of the stream.
    pending?.on('error', (error) => resolve(decodeError(error)));
    pending?.on('end', () => resolve({ answer: messages }));
    signal.addEventListener('abort', () => cancel(signal.reason as Error), { once: true });
  });
}

/** An empty message still has a flag and a length. */
const minMessageBytes = 5;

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
