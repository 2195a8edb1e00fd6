// Reads a response of HTTP/1 (RFC 9112). Its test compares it with `node:http`.
import type { HttpResponse } from '../clients/http-reply.ts';

type Head = Pick<HttpResponse, 'status' | 'headers'> & { readonly isPersistent: boolean };

const statusLine = /^HTTP\/1\.([01]) (\d{3})(?: .*)?$/;
const fieldLine = /^([\w!#$%&'*+.^`|~-]+):[ \t]*(.*?)[ \t]*$/;
const chunkLine = /^([\da-f]+)(?:;.*)?$/i;
const maxLineLength = 1 << 16;

/** It throws at anything that it does not understand. */
export class ResponseReader {
  /** Whether the connection can take another request after the response. */
  isReusable = false;
  /** One character for each byte. */
  #input = '';
  #hasEnded = false;
  readonly #steps: Generator<void, HttpResponse>;

  constructor(method: string) {
    this.#steps = this.#readResponse(method);
  }

  /** Takes more bytes, or null at the end of the connection. Returns the response once it is complete. */
  read(bytes: Uint8Array | null): HttpResponse | undefined {
    if (bytes === null) this.#hasEnded = true;
    else
      this.#input += Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length).toString('latin1');
    const step = this.#steps.next();
    return step.done === true ? step.value : undefined;
  }

  *#readResponse(method: string): Generator<void, HttpResponse> {
    let head = yield* this.#readHead();
    while (head.status < 200) head = yield* this.#readHead();
    const { status, headers, isPersistent } = head;
    const hasBody = method !== 'HEAD' && status !== 204 && status !== 304;
    const body = hasBody ? yield* this.#readBody(head) : '';
    this.isReusable = isPersistent && !this.#hasEnded && this.#input === '';
    const text = Buffer.from(body, 'latin1').toString();
    return { kind: 'answer', status, headers, text, isCloseDelimited: this.#hasEnded };
  }

  *#readHead(): Generator<void, Head> {
    const [, minor, status] = parseLine(yield* this.#readLine(), statusLine, 'a status line');
    const headers = yield* this.#readFields();
    const connection = headers.connection?.toLowerCase() ?? '';
    const isPersistent =
      minor === '1' ? !connection.includes('close') : connection.includes('keep-alive');
    return { status: Number(status), headers, isPersistent };
  }

  *#readFields(): Generator<void, Record<string, string>> {
    const fields: Record<string, string> = {};
    for (let line = yield* this.#readLine(); line !== ''; line = yield* this.#readLine()) {
      const [, given = '', value = ''] = parseLine(line, fieldLine, 'a header');
      const name = given.toLowerCase();
      fields[name] = Object.hasOwn(fields, name) ? `${String(fields[name])}, ${value}` : value;
    }
    return fields;
  }

  *#readBody({ headers }: Head): Generator<void, string> {
    const { 'content-length': length, 'transfer-encoding': encoding } = headers;
    if (length !== undefined) {
      if (encoding !== undefined)
        throw new Error('expected Content-Length or Transfer-Encoding, got both');
      return yield* this.#take(Number(parseLine(length, /^\d+$/, 'a length')[0]));
    }
    if (/chunked$/i.test(encoding ?? '')) return yield* this.#readChunks();
    while (!this.#hasEnded) yield;
    return this.#input;
  }

  *#readChunks(): Generator<void, string> {
    for (let body = ''; ;) {
      const [, digits = ''] = parseLine(yield* this.#readLine(), chunkLine, 'the size of a chunk');
      const length = Number.parseInt(digits, 16);
      if (length === 0) {
        yield* this.#readFields();
        return body;
      }
      body += yield* this.#take(length);
      parseLine(yield* this.#readLine(), /^$/, 'the end of a chunk');
    }
  }

  *#readLine(): Generator<void, string> {
    while (!this.#input.includes('\n') && this.#input.length < maxLineLength) yield;
    const end = this.#input.indexOf('\n') - 1;
    if (this.#input[end] !== '\r') throw new Error('expected a line of HTTP that ends with CRLF');
    const line = this.#input.slice(0, end);
    this.#input = this.#input.slice(end + 2);
    return line;
  }

  *#take(length: number): Generator<void, string> {
    while (this.#input.length < length) yield;
    const taken = this.#input.slice(0, length);
    this.#input = this.#input.slice(length);
    return taken;
  }
}

function parseLine(line: string, pattern: RegExp, expected: string): RegExpExecArray {
  const match = pattern.exec(line);
  if (match === null) throw new Error(`expected ${expected} of HTTP, got ${JSON.stringify(line)}`);
  return match;
}
