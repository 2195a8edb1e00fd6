import { everything } from '../../../core/system/statement.ts';
import { type BodyLength, HttpScanner } from '../../../core/wire/http-scanner.ts';
import {
  Codec,
  type Failures,
  type ReplyDescription,
  type RequestDescription,
  encrypted,
  tlsHandshake,
} from '../codec.ts';
import {
  formatText,
  formatValue,
  maxLabelLength,
  maxTextLength,
  removeIdentifiers,
} from '../text.ts';

const requestLine = /^([\w!#$%&'*+.^`|~-]+) (\S+) HTTP\/1\.[01]$/;
const statusLine = /^HTTP\/1\.[01] (\d{3})(?: (.*))?$/;

/** RFC 9110, §9.2.1. */
const safeMethods = new Set(['GET', 'HEAD', 'OPTIONS', 'TRACE']);

const malformed = 'the connection does not follow HTTP/1.1';

/** Statements leave out the headers that may hold credentials. */
export class HttpCodec extends Codec {
  readonly #requests = new HttpScanner(requestLine);
  readonly #replies = new HttpScanner(statusLine);
  /** The methods of the requests whose final response has not begun. */
  readonly #methods: string[] = [];
  #isSafe = true;

  beginsRequest(): boolean {
    return this.#requests.isBetweenMessages();
  }

  scanRequest(data: Buffer, start: number): number {
    const scanner = this.#requests;
    if (scanner.isBetweenMessages() && data[start] === tlsHandshake) {
      return this.giveUp(encrypted, data);
    }
    const end = scanner.scan(data, start);
    const hasNewHead = scanner.milestone === 'head';
    if (hasNewHead) {
      this.unanswered++;
      this.#methods.push(scanner.start[0] ?? '');
      scanner.beginBody(scanner.getBodyLength() ?? 0);
    }
    if (scanner.milestone === 'malformed') return this.giveUp(malformed, data);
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
    if (scanner.milestone === 'malformed') return this.giveUp(malformed, data);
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

  describeRequest(request: Buffer): RequestDescription | null {
    const [method, target = ''] = this.#requests.start;
    if (method === undefined) return null;
    const body = extractBody(request);
    const isUpgrade = method === 'CONNECT' || this.#requests.getHeader('upgrade') === 'websocket';
    const path = target.replace(/\?.*/, '');
    this.#isSafe = safeMethods.has(method);
    return {
      text: formatText(`${method} ${target}`),
      shape: formatText(`${method} ${removeIdentifiers(path)}`),
      parameters: body.length === 0 ? [] : [formatValue(body, maxTextLength)],
      access: {
        verb: method,
        target: formatText(path, maxLabelLength),
        condition: '',
        reads: this.#isSafe ? [everything] : [],
        writes: this.#isSafe ? [] : [everything],
        locks: [],
      },
      failures,
      canDuplicate: this.requestProgress === 'complete' && !isUpgrade,
      idempotencyKey:
        this.#requests.getHeader('idempotency-key') ??
        this.#requests.getHeader('x-idempotency-key'),
    };
  }

  describeReply(): ReplyDescription {
    const [status = '', reason = ''] = this.#replies.start;
    const summary = formatText(`${status} ${reason}`);
    const reply = { summary, hasChanged: !this.#isSafe, isCommitPoint: !this.#isSafe };
    return Number(status) < 400 ? reply : { ...reply, hasChanged: false, error: status };
  }
}

function extractBody(request: Buffer): Buffer {
  const scanner = new HttpScanner(requestLine);
  const pieces: Buffer[] = [];
  for (let at = 0; at < request.length;) {
    const end = scanner.scan(request, at);
    if (scanner.wasInBody) pieces.push(request.subarray(at, end));
    if (scanner.milestone === 'head') scanner.beginBody(scanner.getBodyLength() ?? 0);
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
