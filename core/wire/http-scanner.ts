// The framing of HTTP/1.1: RFC 9112.

const newline = 0x0a;
const maxHeadLength = 256 * 1024;

/** How the end of a body is found: by its length, by its last chunk, or by the end of the connection. */
export type BodyLength = number | 'chunked' | 'unlimited';

type State = 'head' | 'body' | 'chunk-size' | 'chunk' | 'chunk-end' | 'trailer';

/** What the last `scan` reached. After `head`, the caller must call `beginBody`. */
export type Milestone = 'none' | 'head' | 'end' | 'malformed';

/** Finds the messages in one direction of a connection. It keeps only the head of the current one. */
export class HttpScanner {
  milestone: Milestone = 'none';
  /** The groups that `startLine` matched. */
  start: readonly string[] = [];
  /** Whether the last `scan` passed only content of the body. */
  wasInBody = false;
  /** The header lines of the current message, as they were sent. */
  headerLines: string[] = [];
  /** Whether a line has ended without a carriage return, which a recipient may accept or reject (§2.2). */
  hasBareNewline = false;
  readonly #startLine: RegExp;
  #state: State = 'head';
  #line = '';
  #headLength = 0;
  #bodyBytes = 0;

  constructor(startLine: RegExp) {
    this.#startLine = startLine;
  }

  isBetweenMessages(): boolean {
    return this.#state === 'head' && this.#headLength === 0;
  }

  isInHead(): boolean {
    return this.#state === 'head';
  }

  /** Returns the value of a header in lower case, given its name in lower case. */
  getHeader(name: string): string | undefined {
    const header = this.headerLines.findLast((each) => each.toLowerCase().startsWith(`${name}:`));
    return header
      ?.slice(name.length + 1)
      .trim()
      .toLowerCase();
  }

  /** Returns the length that the headers declare (§6.3). It is NaN if they are invalid. */
  getBodyLength(): BodyLength | undefined {
    const encoding = this.getHeader('transfer-encoding');
    if (encoding !== undefined) return encoding.endsWith('chunked') ? 'chunked' : 'unlimited';
    const length = this.getHeader('content-length');
    if (length === undefined) return undefined;
    return /^\d+$/.test(length) ? Number(length) : NaN;
  }

  beginBody(length: BodyLength): void {
    if (length === 0) {
      this.#endMessage();
    } else if (length === 'chunked') {
      this.#state = 'chunk-size';
    } else {
      this.#state = 'body';
      this.#bodyBytes = length === 'unlimited' ? Infinity : length;
      if (Number.isNaN(length)) this.milestone = 'malformed';
    }
  }

  /** Scans at most one line or the content of one chunk or body, and returns where it stopped. */
  scan(data: Buffer, start: number): number {
    this.milestone = 'none';
    this.wasInBody = this.#state === 'body' || this.#state === 'chunk';
    if (this.wasInBody) {
      const size = Math.min(this.#bodyBytes, data.length - start);
      this.#bodyBytes -= size;
      if (this.#bodyBytes > 0) return start + size;
      if (this.#state === 'body') this.#endMessage();
      else this.#state = 'chunk-end';
      return start + size;
    }
    const lineEnd = data.indexOf(newline, start);
    const end = lineEnd < 0 ? data.length : lineEnd + 1;
    const text = data.toString('latin1', start, end);
    const isFirstLine = this.#state === 'head' && this.#headLength === this.#line.length;
    this.#line += text;
    if (this.#state === 'head') this.#headLength += text.length;
    const isTooLong = Math.max(this.#headLength, this.#line.length) > maxHeadLength;
    // Another protocol may never send a line break.
    const isForeign = isFirstLine && !/^(?:[\w/.-]+(?: [\t -\xff]*)?)?\r?\n?$/.test(this.#line);
    if (isTooLong || isForeign) this.milestone = 'malformed';
    else if (lineEnd >= 0) this.#endLine(isFirstLine);
    return end;
  }

  #endLine(isFirstLine: boolean): void {
    const line = this.#line.replace(/\r?\n$/, '');
    this.hasBareNewline ||= !this.#line.endsWith('\r\n');
    this.#line = '';
    if (isFirstLine) this.#beginMessage(line);
    else if (this.#state === 'chunk-size') this.#beginChunk(line);
    else if (this.#state === 'chunk-end') this.#endChunk(line);
    else if (this.#state === 'head' && line !== '') this.headerLines.push(line);
    else if (this.#state === 'head') this.milestone = 'head';
    else if (line === '') this.#endMessage();
  }

  /** An empty line between messages is ignored (§2.2). */
  #beginMessage(line: string): void {
    const match = this.#startLine.exec(line);
    this.start = match?.slice(1) ?? [];
    this.headerLines = [];
    if (line === '') this.#headLength = 0;
    else if (match === null) this.milestone = 'malformed';
  }

  #beginChunk(line: string): void {
    const size = /^[\da-f]+\s*(?:;|$)/i.test(line) ? Number.parseInt(line, 16) : NaN;
    if (Number.isNaN(size)) this.milestone = 'malformed';
    this.#state = size === 0 ? 'trailer' : 'chunk';
    this.#bodyBytes = size;
  }

  #endChunk(line: string): void {
    if (line !== '') this.milestone = 'malformed';
    this.#state = 'chunk-size';
  }

  #endMessage(): void {
    this.#state = 'head';
    this.#headLength = 0;
    this.milestone = 'end';
  }
}
