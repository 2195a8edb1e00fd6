/*
 * Sends one request of a `tcp` client, and finds the end of its response.
 *
 * Silence does not end a line: TCP repeats a lost segment only after 200 ms or more, and the first
 * half of `VALUE 1234` is a wrong value. A response therefore ends with a newline, with a whole JSON
 * value, or with the connection. Some nodes send none of these, and wait for the next request. If no
 * response has ever ended with a newline, the client ends its own stream, so that the node closes the
 * connection after its last byte.
 */
import type { Socket } from 'node:net';
import type { Address } from '../../../core/cluster/cluster.ts';
import { tryParseExactJson } from '../../../core/exact-json.ts';
import type { Clock } from '../../../core/time/clock.ts';
import { ResponseTooLarge, maxResponseBytes } from '../response-limit.ts';
import type { Transport } from '../transport.ts';
import { type TextReply, closedEarly, exchangeOn, openSocket } from './text-transports.ts';

/** What a node sends before the first request, once that is known. */
export interface Greeting {
  lines?: number;
  isSent?: boolean;
}

/** How the responses of a system end, once that is known. */
export interface Framing {
  end?: 'newline' | 'close';
}

export interface LineRequest {
  readonly text: string;
  readonly halfClose: boolean;
  readonly greeting: Greeting;
  readonly framing: Framing;
  /** Whether these whole lines, or this JSON value, are a response whose meaning is known. */
  readonly isRecognized: (text: string) => boolean;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

const greetingMs = 100;
/** Whole lines that are not recognized end after this much silence, because more may follow. */
const silenceMs = 100;
/** To examine a longer text after each of its parts would take quadratic time. */
const maxEagerLength = 4 * 2 ** 20;

/** Sends a request of a line protocol, after the node's greeting if it has one. */
export async function sendLine(
  to: Address,
  request: LineRequest,
  transport: Transport = {},
): Promise<TextReply> {
  const { framing, clock, signal } = request;
  const socket = openSocket(to, transport);
  let isInLine = false as boolean;
  const reply = await exchangeOn(socket, signal, async () => {
    socket.setEncoding('utf8');
    await skipGreeting(socket, request);
    if (request.halfClose) socket.end(request.text);
    else socket.write(request.text);
    const text = await receive(socket, clock, {
      onPart(received) {
        const whole = findWholePart(received);
        if (whole === '' && framing.end === 'close') socket.end();
        if (whole === '' || !request.isRecognized(whole)) return undefined;
        if (received.endsWith('\n')) framing.end = 'newline';
        return whole;
      },
      onSilence(received) {
        isInLine = findWholePart(received) !== received;
        if (!isInLine) return received;
        if (framing.end !== 'newline') socket.end();
        return undefined;
      },
    });
    signal.throwIfAborted();
    const isCloseDelimited = findWholePart(text) !== text;
    if (isCloseDelimited && socket.errored !== null) throw socket.errored;
    if (isCloseDelimited) framing.end ??= 'close';
    return { kind: 'answer', status: 0, text, isCloseDelimited };
  });
  closeSocket(socket);
  if (reply.kind !== 'late' || !isInLine) return reply;
  const advice =
    'expected a newline or the end of the connection after the response; if the node sends no newline, set `halfClose: true`';
  return { kind: 'late', error: new Error(advice, { cause: reply.error }) };
}

async function skipGreeting(
  socket: Socket,
  { greeting, clock, signal }: LineRequest,
): Promise<void> {
  if (greeting.isSent === undefined) {
    await clock.sleep(greetingMs, signal);
    signal.throwIfAborted();
    const received = (socket.read() as string | null) ?? '';
    greeting.isSent = received !== '';
    greeting.lines = countLines(received);
  } else if (greeting.isSent) {
    await receive(socket, clock, {
      onPart: (received) => (countLines(received) >= (greeting.lines ?? 0) ? received : undefined),
      onSilence: (received) => received,
    });
  }
}

function countLines(text: string): number {
  return text.split('\n').length - 1;
}

/** Returns the text if it is a JSON value that shows its own end, and otherwise its whole lines. */
function findWholePart(text: string): string {
  const isJson =
    ['}', ']', '"'].includes(text.at(-1) ?? '') && tryParseExactJson(text) !== undefined;
  return isJson ? text : text.slice(0, text.lastIndexOf('\n') + 1);
}

/** Each function gets all text so far, and returns the result, or undefined to wait for more. */
interface Receiver {
  onPart(received: string): string | undefined;
  onSilence(received: string): string | undefined;
}

/** Receives text until the receiver has a result, or the connection ends. */
function receive(socket: Socket, clock: Clock, receiver: Receiver): Promise<string> {
  return new Promise((resolve, reject) => {
    let text = '';
    let cancelTimer: (() => void) | undefined;
    const finish = (result: string | undefined): void => {
      if (result === undefined) return;
      cancelTimer?.();
      socket.off('data', onData).off('close', onClose);
      if (result !== '') resolve(result);
      else reject(socket.errored ?? new Error(closedEarly));
    };
    const onClose = (): void => finish(text.length > maxResponseBytes ? '' : text);
    const onData = (part: string): void => {
      text += part;
      cancelTimer?.();
      if (text.length > maxResponseBytes) {
        socket.destroy(new ResponseTooLarge());
        return;
      }
      cancelTimer = clock.after(silenceMs, () => finish(receiver.onSilence(text)));
      if (text.length <= maxEagerLength) finish(receiver.onPart(text));
    };
    socket.on('data', onData).on('close', onClose);
    if (socket.destroyed) onClose();
  });
}

/**
 * The side that closes first holds its port in TIME_WAIT, unless it resets the connection. The
 * reset follows a FIN, so that the server sees an ordinary end and not an error that may crash it.
 */
function closeSocket(socket: Socket): void {
  const reset = (): void => {
    if (!socket.destroyed) socket.resetAndDestroy();
  };
  if (socket.writableFinished || socket.destroyed) reset();
  else socket.once('finish', reset).end();
}
