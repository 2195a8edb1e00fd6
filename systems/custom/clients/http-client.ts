import { unescape } from 'node:querystring';
import { formatAddress } from '../../../core/cluster/cluster.ts';
import type { Op, Outcome } from '../../../core/history/event.ts';
import { type JsonObject, isObject } from '../../../core/json.ts';
import type { Client } from '../../../core/system/system.ts';
import { type Classification, type StatusMeaning, classifyResponse } from './classify.ts';
import type { ClientOptions } from './client-options.ts';
import { createOperationDeadline } from '../deadline.ts';
import { isRouterPage } from './failure-signals.ts';
import { grpcStatusNames, interpretGrpcStatus } from './grpc-status.ts';
import { type Exchange, createAgent } from './http-exchange.ts';
import { resolveHeaders } from './http-headers.ts';
import { type FollowedExchange, followRedirects } from './http-redirects.ts';
import { type HttpClient, type ParsedRequest, renderRequest } from './http-requests.ts';
import {
  type GeneratedValues,
  createUniqueNumber,
  substituteInHeaders,
  withGeneratedValues,
} from './generated-values.ts';
import { indeterminateOutcome, failOutcome, formatError } from '../outcomes.ts';
import { attachExchange, excerpt } from '../raw-exchange.ts';
import { classifyRedirect, doubtFailure, isFinalResponse } from './redirect-outcomes.ts';
import { explainConnectionError } from '../tls.ts';
import { toClientCall } from './client-call.ts';
import type { HttpResponse } from './http-reply.ts';

/**
 * Creates an HTTP client of one node. Its connection stays open as long as every response arrives
 * in time.
 */
export function createHttpClient(client: HttpClient, options: ClientOptions): Client {
  const { node, transport = {} } = options;
  const agent = createAgent(transport, 1);
  return withGeneratedValues(transport, {
    async invoke(op, generated) {
      const { name, variables } = toClientCall(op);
      const request = client.requests[name];
      if (request === undefined) {
        return failOutcome('refused', `the client has no request for ${name}`);
      }
      using deadline = createOperationDeadline(options, { op, hasSession: false });
      const { method } = request;
      const { path, body } = renderRequest(request, { ...variables, ...generated });
      let headers: Exchange['headers'];
      try {
        const outgoing = { method, url: `${node.url}${path}`, body, args: variables };
        const common = resolveHeaders(client.options.headers, outgoing);
        const own = resolveHeaders(client.operationHeaders[name], outgoing);
        headers = substituteInHeaders({ ...common, ...own }, generated);
      } catch (error) {
        const why = `not sent, because \`headers\` failed: ${formatError(error)}`;
        return failOutcome('refused', excerpt(why));
      }
      const hasConditionHeader = Object.keys(headers).some((each) =>
        each.toLowerCase().startsWith('if-'),
      );
      const sent = { op, request, path, client, hasConditionHeader };
      let undeclaredStatus: number | undefined;
      const followed = await followRedirects(
        node,
        { method, path, body, headers, agent, signal: deadline.signal },
        transport,
        (redirect, isSamePath) => {
          const described = describeResponse(sent, redirect);
          if (isFinalResponse(described, isSamePath)) return false;
          const effect = classifyRedirect(described);
          if (effect === 'undeclared') undeclaredStatus ??= redirect.status;
          return effect !== 'indeterminate';
        },
      );
      const { reply, redirects } = followed;
      const last = reply.kind === 'answer' ? redirects.at(-1) : undefined;
      const isElsewhere = last !== undefined && last.node?.id !== node.id;
      const response = formatResponse(followed);
      const raw = {
        request: `${method} ${path} ${body ?? ''}`,
        ...(response === '' ? {} : { response }),
        ...(isElsewhere ? { answeredBy: last.node?.id ?? formatAddress(last.address) } : {}),
      };
      const completed = { ...followed, ...sent };
      let outcome = mayBeTruncated(completed)
        ? await classifyIfComplete(completed, {
            ...generated,
            unique: createUniqueNumber(transport),
          })
        : classifyReply(completed);
      if (undeclaredStatus !== undefined)
        outcome = doubtFailure(op, outcome, `${undeclaredStatus}`);
      return attachExchange(outcome, raw);
    },
    [Symbol.asyncDispose]() {
      agent.destroy();
      return Promise.resolve();
    },
  });
}

interface SentRequest {
  readonly op: Op;
  readonly request: ParsedRequest;
  /** The path of the first request, with its placeholders substituted. */
  readonly path: string;
  readonly client: HttpClient;
  readonly hasConditionHeader: boolean;
}

type CompletedRequest = SentRequest & FollowedExchange;

/** For example `307 to 10.0.0.2:8080/kv/3, then 200 {"value":5}`. Empty if nothing arrived. */
function formatResponse({ reply, redirects }: FollowedExchange): string {
  const steps = redirects.map(
    ({ status, address, path }) => `${status} to ${formatAddress(address)}${path}`,
  );
  if (reply.kind === 'answer') steps.push(`${reply.status} ${reply.text}`);
  // A redirect loop appears once.
  return [...new Set(steps)].join(', then ');
}

/** A JSON object, array or string shows its own end. An empty body, a number or text does not. */
function mayBeTruncated({ reply, request }: CompletedRequest): boolean {
  if (reply.kind !== 'answer' || !reply.isCloseDelimited) return false;
  const json = request.codec.parse(reply.text);
  return json === undefined || !/^\s*[[{"tfn]/.test(reply.text);
}

const lengthAdvice =
  'the response has no Content-Length, so dtest sends one more request to confirm that it is complete. Add that header to the responses of the service';

/**
 * A server that dies closes its connections as if it had finished. If it still responds afterwards,
 * it closed this one deliberately. A mere connection would prove nothing, since a proxy accepts it.
 */
async function classifyIfComplete(
  completed: CompletedRequest,
  generated: GeneratedValues,
): Promise<Outcome> {
  const reply = await completed.sendAnother(createPing(completed, generated));
  if (reply.kind === 'answer' && ![502, 504].includes(reply.status)) {
    return Object.assign(classifyReply(completed), { advice: lengthAdvice });
  }
  const why =
    'the response may be truncated: it has no Content-Length, and the node stopped responding';
  return indeterminateOutcome(completed.op, 'disconnected', why);
}

/** Prefers the client's read, because a minimal server may not survive an unexpected request. */
function createPing(
  { op, client: { requests }, redirects }: CompletedRequest,
  generated: GeneratedValues,
): Pick<Exchange, 'method' | 'path' | 'body'> {
  const { read } = requests;
  const isOutside = redirects.length > 0 && redirects.at(-1)?.node === undefined;
  // RFC 9110, 9.3.7.
  if (read === undefined || isOutside) return { method: 'OPTIONS', path: '*', body: undefined };
  const templateValues = { ...toClientCall(op).variables, ...generated };
  return { method: read.method, ...renderRequest(read, templateValues) };
}

function classifyReply(completed: CompletedRequest): Outcome {
  const { op, reply } = completed;
  switch (reply.kind) {
    case 'unsent':
      return failOutcome('unreachable', addNote(explainConnectionError(reply.error), completed));
    case 'late':
      return indeterminateOutcome(op, 'timeout', explainConnectionError(reply.error));
    case 'lost':
      return indeterminateOutcome(op, 'disconnected', explainConnectionError(reply.error));
    case 'answer':
      return classifyAnswer(completed, reply);
  }
}

function classifyAnswer(completed: CompletedRequest, answer: HttpResponse): Outcome {
  const { request, path } = completed;
  const exchange: Classification = {
    ...describeResponse(completed, answer),
    summarize() {
      const summary = `${request.method} ${path}: ${excerpt(formatResponse(completed))}`;
      return addNote(summary, completed);
    },
  };
  if (isReadOfOtherResource(completed)) {
    // Such a resource can hold the value, but cannot show that the key has none.
    const outcome = classifyResponse(exchange);
    const value = outcome.phase === 'ok' ? outcome.value : null;
    if (typeof value === 'number' || (Array.isArray(value) && value.length > 0)) return outcome;
  }
  return classifyResponse({ ...exchange, ...findCaveat(completed, answer) });
}

/** Whether a read was sent on to a URL with a name of its own, such as a blob's, and not to a part of its URL. */
function isReadOfOtherResource({ op, path, redirects }: CompletedRequest): boolean {
  const last = redirects.at(-1);
  if (op.op !== 'read' || last?.node === undefined) return false;
  const original = splitTarget(path);
  return splitTarget(last.path).some((segment) => !original.includes(segment));
}

function splitTarget(target: string): readonly string[] {
  return target.split(/[/?&=]/);
}

function describeResponse(
  { op, request, client, hasConditionHeader }: SentRequest,
  answer: HttpResponse,
): Omit<Classification, 'summarize'> {
  const { status, text } = answer;
  const json = request.codec.parse(text);
  const body = isObject(json) ? json : {};
  const headers = Object.entries(answer.headers).map(
    ([name, value]) => [name, String(value)] as const,
  );
  return {
    op,
    request,
    hasConditionHeader,
    client: client.options,
    response: { status, body, text, headers: Object.fromEntries(headers) },
    json,
    meaning: interpretStatus(status, body),
  };
}

function addNote(message: string, { note }: FollowedExchange): string {
  return note === undefined ? message : `${message}; ${note}`;
}

function interpretStatus(status: number, { code, message }: JsonObject): StatusMeaning {
  if ([200, 201, 203, 204, 205].includes(status)) return { kind: 'success' };
  if (status === 408 || status === 504) return { kind: 'indeterminate', reason: 'timeout' };
  // grpc-gateway maps ABORTED to 409 and RESOURCE_EXHAUSTED to 429, and keeps the code in the body.
  const grpcStatus =
    typeof code === 'number' && typeof message === 'string' && grpcStatusNames[code];
  if (typeof grpcStatus === 'string' && (status === 409 || status === 429)) {
    const meaning = interpretGrpcStatus(grpcStatus);
    if (meaning.kind === 'indeterminate') return meaning;
  }
  if (status === 404) return { kind: 'not-found' };
  if ([409, 412, 422].includes(status)) return { kind: 'mismatch' };
  // Proxies use unregistered statuses such as 444, 460 and 499 for requests that they gave up on.
  const isRejected = (status >= 400 && status <= 431) || status === 451;
  if (isRejected) return { kind: 'refused' };
  // This includes 202: the request was accepted, but may never be carried out (RFC 9110, 15.3.3).
  return { kind: 'indeterminate', reason: 'unclear' };
}

/** Finds a reason to doubt that the response concerns the key of the operation. */
function findCaveat(
  { request, path, redirects }: CompletedRequest,
  { status, text }: HttpResponse,
): Pick<Classification, 'caveat' | 'isKeyLost'> {
  const finalPath = redirects.at(-1)?.path ?? path;
  if (finalPath !== path && !keepsKey(request.path, path, finalPath)) {
    return { caveat: 'the redirect dropped the key from the URL', isKeyLost: true };
  }
  if (status !== 404) return {};
  const stripQuery = (target: string): string => target.replace(/\/?(?:\?.*)?$/, '');
  if (stripQuery(finalPath) !== stripQuery(path)) {
    return { caveat: 'the redirect changed the path' };
  }
  return isRouterPage(text) ? { caveat: 'this looks like the 404 of a router or proxy' } : {};
}

/** Whether the segments of the original URL that held the key are still in the final URL. */
function keepsKey(template: string, path: string, finalPath: string): boolean {
  const templateSegments = splitTarget(template);
  const finalSegments = splitTarget(unescape(finalPath));
  return splitTarget(path)
    .filter((_, at) => templateSegments[at]?.includes('{key}'))
    .flatMap((segment) => splitTarget(unescape(segment)))
    .every((segment) => finalSegments.includes(segment));
}
