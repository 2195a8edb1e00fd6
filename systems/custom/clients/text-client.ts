import { stripVTControlCharacters } from 'node:util';
import type { Address } from '../../../core/cluster/cluster.ts';
import type { Op, Outcome, RawExchange } from '../../../core/history/event.ts';
import { type Json, isObject } from '../../../core/json.ts';
import type { Client } from '../../../core/system/system.ts';
import { type Classification, classifyResponse, findRule } from './classify.ts';
import { isLookup, toClientCall } from './client-call.ts';
import type { ClientOptions } from './client-options.ts';
import { parseCommand } from '../commands.ts';
import { createOperationDeadline } from '../deadline.ts';
import { isAcknowledgment, isMissingKeyText, isNotLeaderText } from './failure-signals.ts';
import { type ParsedRequest, renderRequest } from './http-requests.ts';
import { type Framing, type Greeting, sendLine } from './line-transport.ts';
import { withGeneratedValues } from './generated-values.ts';
import { failOutcome, hasResult, indeterminateOutcome, isConditional } from '../outcomes.ts';
import type { Peer } from '../peer.ts';
import { attachExchange, excerpt } from '../raw-exchange.ts';
import { classifyRedirect, doubtFailure } from './redirect-outcomes.ts';
import type { Query } from './query.ts';
import type { TextClient } from './text-requests.ts';
import {
  type RespConnections,
  type TextReply,
  type TextResponse,
  createRespConnections,
  runClient,
} from './text-transports.ts';
import { getClock } from '../system-clock.ts';
import { explainConnectionError } from '../tls.ts';

const maxRedirects = 5;
/** The errors with which a node names another one. */
const redirect = /^(?:ERR )?(?:MOVED(?: \d+)?|TRY) (\S*):(\d+)$/;
/** How most line protocols introduce a value. */
const valueLabel = /^(?:OK|VALUE):? (?=\S+\s*$)/i;
const placeholder = /(?<!\$)\{(\w+)\}/g;

/** Creates a `tcp`, `resp` or `shell` client of one node. `directory` is where commands run. */
export function createTextClient(
  client: TextClient,
  options: ClientOptions,
  directory: string,
): Client {
  const { node } = options;
  const hasSession = client.protocol === 'resp';
  const greeting: Greeting = {};
  const connections = createRespConnections(options.transport);
  return withGeneratedValues(options.transport, {
    async invoke(op, generated) {
      const { name, variables } = toClientCall(op);
      const request = client.requests[name];
      if (request === undefined) {
        return failOutcome('refused', `the client has no request for ${name}`);
      }
      using deadline = createOperationDeadline(options, { op, hasSession });
      const { signal } = deadline;
      const values = { ...variables, ...generated, host: node.host, port: node.port };
      const unsafe = client.protocol === 'shell' ? findUnsafeValue(request, values) : undefined;
      if (unsafe !== undefined) {
        return failOutcome('refused', `expected a number or a word for the shell, got ${unsafe}`);
      }
      const text = render(client, request, values);
      const sent = { op, request, client, values, signal };
      if (client.protocol === 'resp') {
        const { outcome, ...raw } = await invokeCommand(sent, options, connections);
        return attachExchange(outcome, { request: text, ...raw });
      }
      const reply =
        client.protocol === 'shell'
          ? await runClient(text, directory, signal, options.transport)
          : await exchangeLine(sent, options, greeting);
      const response = reply.kind === 'answer' ? { response: formatResponse(reply) } : {};
      return attachExchange(classifyReply(reply, sent), { request: text, ...response });
    },
    [Symbol.asyncDispose]() {
      connections.close();
      return Promise.resolve();
    },
  });
}

/** Creates the function with which hooks send a line, a Redis command or a command line. */
export function createTextQuery({ protocol, options }: TextClient, directory: string): Query {
  const { terminator = '\n', halfClose = false } = options;
  return async (request, { node, transport, signal }) => {
    let reply: TextReply;
    if (protocol === 'resp') {
      const connections = createRespConnections(transport);
      reply = await connections.send(node, parseCommand(request), signal);
      connections.close();
    } else if (protocol === 'tcp') {
      reply = await sendLine(
        node,
        {
          text: request + terminator,
          halfClose,
          greeting: {},
          framing: {},
          isRecognized: () => false,
          clock: getClock(transport),
          signal,
        },
        transport,
      );
    } else {
      reply = await runClient(
        substitute(request, { host: node.host, port: node.port }),
        directory,
        signal,
        transport,
      );
    }
    if (reply.kind !== 'answer') throw new Error(explainConnectionError(reply.error));
    if (reply.status !== 0) throw new Error(formatResponse(reply));
    return (reply.payload ?? reply.text).trim();
  };
}

type Values = Readonly<Record<string, Json>>;

function render({ protocol }: TextClient, request: ParsedRequest, values: Values): string {
  const { body = '' } = request;
  if (protocol !== 'tcp' || !body.startsWith('{"')) return substitute(body, values);
  const lengths = {
    keyLength: measureText('key', values),
    valueLength: measureText('value', values),
  };
  return renderRequest(request, { ...values, ...lengths }).body ?? '';
}

/** A placeholder may be inside any kind of quotes, so no escaping would be right everywhere. */
function findUnsafeValue({ body = '' }: ParsedRequest, values: Values): string | undefined {
  const texts = (body.match(placeholder) ?? []).map((each) => substitute(each, values));
  return texts.find((text) => !/^[\w.:/@+=,-]*$/.test(text));
}

function substitute(template: string, values: Values): string {
  return template.replaceAll(placeholder, (_, name: string) => {
    if (name.endsWith('Length')) return String(measureText(name.replace('Length', ''), values));
    const value = values[name === 'numericKey' ? 'key' : name] ?? null;
    return typeof value === 'string' ? value : JSON.stringify(value);
  });
}

/** Returns the number of bytes in the text of a placeholder. */
function measureText(name: string, values: Values): number {
  return Buffer.byteLength(substitute(`{${name}}`, values));
}

/**
 * A node that dies in the middle of a line closes the connection as if it had finished. If it
 * still responds to a read afterwards, it closed the connection deliberately.
 */
async function exchangeLine(
  sent: Sent,
  { node, transport, clock }: ClientOptions,
  greeting: Greeting,
): Promise<TextReply> {
  const { client, request, values, signal } = sent;
  const { terminator = '\n', halfClose = false } = client.options;
  const framing = getFraming(transport?.virtualNetwork ?? client);
  const send = (
    each: ParsedRequest,
    isRecognized: (text: string) => boolean,
  ): Promise<TextReply> => {
    const text = render(client, each, values) + terminator;
    return sendLine(
      node,
      { text, halfClose, greeting, framing, isRecognized, clock, signal },
      transport,
    );
  };
  const reply = await send(request, (text) => hasKnownMeaning(text, sent));
  const { read } = client.requests;
  if (reply.kind !== 'answer' || reply.isCloseDelimited !== true) return reply;
  const isDeliberate =
    read === undefined
      ? framing.end !== 'newline'
      : (await send(read, () => true)).kind === 'answer';
  if (isDeliberate) return reply;
  const error = `the response may be truncated: ${reply.text} has no newline, and the node stopped responding`;
  return { kind: 'lost', error };
}

/** The clients of real nodes share what they have seen. Each simulation has its own, so that it repeats. */
const framings = new WeakMap<object, Framing>();

function getFraming(scope: object): Framing {
  const framing = framings.get(scope) ?? {};
  framings.set(scope, framing);
  return framing;
}

function hasKnownMeaning(text: string, sent: Sent): boolean {
  if (isNotLeaderText(text)) return true;
  const described = describeResponse({ kind: 'answer', status: 0, text }, sent);
  const outcome = classifyResponse(described);
  if (outcome.phase === 'ok' || outcome.reason !== 'unclear') return true;
  try {
    return findRule(described, ['indeterminate']) !== undefined;
  } catch {
    // The outcome names the error of the condition.
    return false;
  }
}

/** Sends a Redis command. Follows redirects to nodes of the cluster, and to no other address. */
async function invokeCommand(
  sent: Sent,
  { node, transport }: ClientOptions,
  connections: RespConnections,
): Promise<Omit<RawExchange, 'request'> & { readonly outcome: Outcome }> {
  const { op, request, values, signal } = sent;
  const command = parseCommand(request.body ?? '').map((word) => substitute(word, values));
  const responses: string[] = [];
  let undeclared: string | undefined;
  let last = node;
  for (;;) {
    const reply = await connections.send(last, command, signal);
    if (reply.kind === 'answer') {
      responses.push(formatResponse(reply));
      const target = findRedirectTarget(reply, last);
      const next = target && transport?.findNode?.(target);
      if (next !== undefined && responses.length <= maxRedirects) {
        const effect = classifyRedirect(describeResponse(reply, sent));
        if (effect === 'undeclared')
          undeclared ??= `{ body: /${/MOVED|TRY/.exec(reply.text)?.[0] ?? ''} / }`;
        if (effect !== 'indeterminate') {
          last = next;
          continue;
        }
      }
    }
    const outcome = classifyReply(reply, sent);
    return {
      outcome: undeclared === undefined ? outcome : doubtFailure(op, outcome, undeclared),
      ...(responses.length === 0 ? {} : { response: responses.join(', then ') }),
      ...(last.id === node.id ? {} : { answeredBy: last.id }),
    };
  }
}

function findRedirectTarget({ status, text }: TextResponse, from: Peer): Address | undefined {
  const match = status === 1 ? redirect.exec(text) : null;
  if (match === null) return undefined;
  const [, named = '', port] = match;
  return { host: ['', '0.0.0.0', '[::]'].includes(named) ? from.host : named, port: Number(port) };
}

/** The status comes first, as in the exchanges of HTTP. */
function formatResponse({ status, text }: TextResponse): string {
  return `${status} ${stripVTControlCharacters(text).trim()}`;
}

interface Sent {
  readonly op: Op;
  readonly request: ParsedRequest;
  readonly client: TextClient;
  readonly values: Values;
  readonly signal: AbortSignal;
}

function classifyReply(reply: TextReply, sent: Sent): Outcome {
  if (reply.kind === 'answer') return classifyResponse(describeResponse(reply, sent));
  const why = explainConnectionError(reply.error);
  if (reply.kind === 'unsent') return failOutcome('unreachable', why);
  return indeterminateOutcome(sent.op, reply.kind === 'late' ? 'timeout' : 'disconnected', why);
}

function describeResponse(reply: TextResponse, { op, request, client }: Sent): Classification {
  const { status } = reply;
  const text = stripVTControlCharacters(reply.text).trim();
  const json = request.codec.parse((reply.payload ?? text).replace(valueLabel, ''));
  const isAbsent = isLookup(op) && op.op !== 'dequeue' && isMissingKeyText(text);
  // A text protocol has no status that says so, and many clients exit with 0 after an error.
  const isDoubtful = hasResult(op)
    ? text === ''
    : request.answers.length === 0 && !isAcknowledgment(text) && !countsUpdate(reply, op);
  const meaning = status === 0 ? { kind: 'success' as const } : unclear;
  return {
    op,
    request,
    client: client.options,
    response: { status, text, body: isObject(json) ? json : {}, headers: {} },
    json,
    meaning: isAbsent ? { kind: 'not-found' } : meaning,
    isNil: isNil(reply),
    isUnacknowledged: isDoubtful,
    lacksStatus: client.protocol !== 'resp',
    summarize: () => excerpt(status === 0 ? text : formatResponse(reply)) || 'an empty response',
  };
}

function isNil({ typed }: TextResponse): boolean {
  if (typed?.kind === 'array') return typed.items === null;
  return typed?.kind === 'bulk' && typed.value === null;
}

/**
 * Whether an integer reply acknowledges an update, as the new length does for `RPUSH`. Zero does so
 * only where it means that nothing was left to do, as for `DEL` and `SADD`; for `SETNX` it is a
 * refusal. The number of a conditional operation could mean anything, such as the current value.
 */
function countsUpdate({ typed }: TextResponse, op: Op): boolean {
  if (typed?.kind !== 'integer' || isConditional(op)) return false;
  const isIdempotent = ['delete', 'delete-range', 'add'].includes(op.op);
  return typed.value >= (isIdempotent ? 0 : 1);
}

const unclear = { kind: 'indeterminate', reason: 'unclear' } as const;
