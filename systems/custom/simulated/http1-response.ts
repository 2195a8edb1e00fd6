// Collects a response of HTTP/1 (RFC 9112). Its test compares it with `node:http`.
import { type BodyLength, HttpScanner } from '../../../core/wire/http-scanner.ts';
import type { HttpResponse } from '../clients/http-reply.ts';
import { ResponseTooLarge, maxResponseBytes } from '../response-limit.ts';

const statusLine = /^HTTP\/1\.([01]) (\d{3})(?: .*)?$/;
const fieldLine = /^([\w!#$%&'*+.^`|~-]+):[ \t]*(.*?)[ \t]*$/;

/** It throws at anything that it does not understand. */
export class ResponseReader {
  /** Whether the connection can take another request after the response. */
  isReusable = false;
  readonly #method: string;
  readonly #scanner = new HttpScanner(statusLine);
  readonly #body: Buffer[] = [];
  #receivedBytes = 0;
  #status = 0;
  #headers: Record<string, string> = {};
  #bodyLength: BodyLength = 0;

  constructor(method: string) {
    this.#method = method;
  }

  /** Takes more bytes, or null at the end of the connection. Returns the response once it is complete. */
  read(bytes: Uint8Array | null): HttpResponse | undefined {
    if (bytes === null) return this.#bodyLength === 'unlimited' ? this.#toResponse() : undefined;
    this.#receivedBytes += bytes.length;
    if (this.#receivedBytes > maxResponseBytes) throw new ResponseTooLarge();
    const data = Buffer.from(bytes);
    const scanner = this.#scanner;
    for (let at = 0; at < data.length;) {
      const end = scanner.scan(data, at);
      if (scanner.wasInBody) this.#body.push(data.subarray(at, end));
      if (scanner.milestone === 'head') this.#beginBody();
      if (scanner.milestone === 'malformed' || scanner.hasBareNewline) {
        const got = JSON.stringify(data.toString('latin1', at, end).trimEnd());
        throw new Error(`expected a response of HTTP, got ${got}`);
      }
      if (scanner.milestone === 'end' && this.#status >= 200) {
        this.isReusable = this.#isPersistent() && end === data.length;
        return this.#toResponse();
      }
      at = end;
    }
    return undefined;
  }

  #beginBody(): void {
    const status = Number(this.#scanner.start[1]);
    this.#status = status;
    this.#headers = parseHeaders(this.#scanner.headerLines);
    const hasBody = this.#method !== 'HEAD' && status >= 200 && status !== 204 && status !== 304;
    if (hasBody) assertOneLength(this.#headers);
    this.#bodyLength = hasBody ? (this.#scanner.getBodyLength() ?? 'unlimited') : 0;
    this.#scanner.beginBody(this.#bodyLength);
  }

  #isPersistent(): boolean {
    const [minorVersion] = this.#scanner.start;
    const connection = this.#headers.connection?.toLowerCase() ?? '';
    return minorVersion === '1' ? !connection.includes('close') : connection.includes('keep-alive');
  }

  #toResponse(): HttpResponse {
    return {
      kind: 'answer',
      status: this.#status,
      headers: this.#headers,
      text: Buffer.concat(this.#body).toString(),
      isCloseDelimited: this.#bodyLength === 'unlimited',
    };
  }
}

/** Joins the values of a repeated header. */
function parseHeaders(lines: readonly string[]): Record<string, string> {
  const headers: Record<string, string> = {};
  for (const line of lines) {
    const [, given, value = ''] = fieldLine.exec(line) ?? [];
    if (given === undefined)
      throw new Error(`expected a header of HTTP, got ${JSON.stringify(line)}`);
    const name = given.toLowerCase();
    headers[name] = Object.hasOwn(headers, name) ? `${String(headers[name])}, ${value}` : value;
  }
  return headers;
}

function assertOneLength(headers: Readonly<Record<string, string>>): void {
  const { 'content-length': length, 'transfer-encoding': encoding } = headers;
  if (length === undefined) return;
  if (encoding !== undefined)
    throw new Error('expected Content-Length or Transfer-Encoding, got both');
  if (!/^\d+$/.test(length)) throw new Error(`expected a length of HTTP, got "${length}"`);
}
