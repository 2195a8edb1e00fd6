import {
  type Codec,
  type Failures,
  type ReplyDescription,
  type ReplyProgress,
  type RequestDescription,
  type RequestProgress,
  encrypted,
  tlsHandshake,
} from '../codec.ts';
import { formatText, formatValue, maxTextLength, removeIdentifiers } from '../text.ts';
import { type BodyLength, MessageScanner } from './message-scanner.ts';

const requestLine = /^([\w!#$%&'*+.^`|~-]+) (\S+) HTTP\/1\.[01]$/;
const statusLine = /^HTTP\/1\.[01] (\d{3})(?: (.*))?$/;

const malformed = 'the connection does not follow HTTP/1.1';

/** Statements leave out all headers, and with them the credentials. */
export class HttpCodec implements Codec {
  opaqueReason: string | null = null;
  readonly transaction = 'idle';
  unanswered = 0;
  requestProgress: RequestProgress = 'partial';
  replyProgress: ReplyProgress = 'partial';
  readonly #requests = new MessageScanner(requestLine);
  readonly #replies = new MessageScanner(statusLine);
  /** The methods of the requests whose final response has not begun. */
  readonly #methods: string[] = [];

  beginsRequest(): boolean {
    return this.#requests.isBetweenMessages();
  }

  scanRequest(data: Buffer, start: number): number {
    const scanner = this.#requests;
    if (scanner.isBetweenMessages() && data[start] === tlsHandshake) {
      return this.#giveUp(encrypted, data);
    }
    const end = scanner.scan(data, start);
    const hasNewHead = scanner.milestone === 'head';
    if (hasNewHead) {
      this.unanswered++;
      this.#methods.push(scanner.start[0] ?? '');
      scanner.beginBody(scanner.getBodyLength() ?? 0);
    }
    if (scanner.milestone === 'malformed') return this.#giveUp(malformed, data);
    if (scanner.isBetweenMessages()) this.requestProgress = 'complete';
    else if (scanner.isInHead()) this.requestProgress = 'partial';
    else if (hasNewHead && scanner.getHeader('expect') !== undefined)
      this.requestProgress = 'waiting';
    else this.requestProgress = 'open';
    return end;
  }

  scanReply(data: Buffer, start: number): number {
    const scanner = this.#replies;
    const end = scanner.scan(data, start);
    this.replyProgress = 'partial';
    if (scanner.milestone === 'head') {
      const status = Number(scanner.start[0]);
      if (status < 200 && status !== 101) {
        scanner.beginBody(0);
        this.replyProgress = 'urgent';
        return end;
      }
      this.replyProgress = 'answered';
      scanner.beginBody(this.#beginResponse(status));
    }
    if (scanner.milestone === 'malformed') return this.#giveUp(malformed, data);
    if (scanner.milestone === 'end' && this.unanswered > 0) this.unanswered--;
    return end;
  }

  /** Returns the length of the body (RFC 9112, §6.3). */
  #beginResponse(status: number): BodyLength {
    const method = this.#methods.shift();
    if (status === 101 || (method === 'CONNECT' && status < 300)) {
      this.opaqueReason = 'the connection was upgraded to another protocol';
    }
    if (method === 'HEAD' || status === 204 || status === 304) return 0;
    return this.#replies.getBodyLength() ?? 'unlimited';
  }

  #giveUp(reason: string, data: Buffer): number {
    this.opaqueReason = reason;
    return data.length;
  }

  describeRequest(request: Buffer): RequestDescription | null {
    const [method, target = ''] = this.#requests.start;
    if (method === undefined) return null;
    const body = extractBody(request);
    const isUpgrade = method === 'CONNECT' || this.#requests.getHeader('upgrade') === 'websocket';
    return {
      text: formatText(`${method} ${target}`),
      shape: formatText(`${method} ${removeIdentifiers(target.replace(/\?.*/, ''))}`),
      parameters: body.length === 0 ? [] : [formatValue(body, maxTextLength)],
      failures,
      canDuplicate: this.requestProgress === 'complete' && !isUpgrade,
    };
  }

  describeReply(): ReplyDescription {
    const [status = '', reason = ''] = this.#replies.start;
    const summary = formatText(`${status} ${reason}`);
    return Number(status) < 400 ? { summary } : { summary, error: status };
  }
}

function extractBody(request: Buffer): Buffer {
  const scanner = new MessageScanner(requestLine);
  const pieces: Buffer[] = [];
  let isChunked = false;
  for (let at = 0; at < request.length;) {
    const end = scanner.scan(request, at);
    if (scanner.wasInBody) pieces.push(request.subarray(at, isChunked ? end - 2 : end));
    if (scanner.milestone === 'head') {
      const length = scanner.getBodyLength() ?? 0;
      isChunked = length === 'chunked';
      scanner.beginBody(length);
    }
    at = end;
  }
  return Buffer.concat(pieces);
}

function failWith(status: string): Failures {
  const response = `HTTP/1.1 ${status}\r\nContent-Length: 0\r\nConnection: close\r\n\r\n`;
  return { failover: { lastReply: Buffer.from(response) } };
}

const failures = {
  before: failWith('503 Service Unavailable'),
  after: failWith('502 Bad Gateway'),
};
