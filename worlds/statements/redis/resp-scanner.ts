// The framing of https://redis.io/docs/latest/develop/reference/protocol-spec/, versions 2 and 3.

const newline = 0x0a;
const carriageReturn = 0x0d;
const minus = 0x2d;
const zero = 0x30;

const unknownKind = 0;
const line = 1;
const blob = 2;
const list = 3;
const map = 4;
/** A map that precedes a value, and is not one itself. */
const attribute = 5;

const kinds = new Uint8Array(256);
for (const [kind, types] of [
  [line, '+-:_,#('],
  [blob, '$=!'],
  [list, '*~>'],
  [map, '%'],
  [attribute, '|'],
] as const) {
  for (const type of Buffer.from(types)) kinds[type] = kind;
}

/** Finds the values in one direction of a connection, without copying them. */
export class RespScanner {
  /** The first byte of the current top-level value. */
  type = 0;
  /** The number of blobs that have begun in it. */
  blobs = 0;
  /** Whether the last `scan` passed only content of a blob, which includes its CRLF. */
  wasInBlob = false;
  isMalformed = false;
  /** The values that the top-level one still lacks, at any depth. */
  #missing = 0;
  /** The kind of the value whose first line is being read. */
  #kind = unknownKind;
  #count = 0;
  #isNull = false;
  #blobBytes = 0;

  isBetweenValues(): boolean {
    return this.#missing === 0;
  }

  /** Scans at most one line or the content of one blob, and returns where it stopped. */
  scan(data: Buffer, start: number): number {
    this.wasInBlob = this.#blobBytes > 0;
    if (this.wasInBlob) {
      const size = Math.min(this.#blobBytes, data.length - start);
      this.#blobBytes -= size;
      if (this.#blobBytes === 0) this.#missing--;
      return start + size;
    }
    let at = start;
    if (this.#kind === unknownKind) this.#beginLine(data[at++] ?? 0);
    while (at < data.length && !this.isMalformed) {
      const byte = data[at++] ?? 0;
      if (byte === newline) {
        this.#endLine();
        break;
      }
      if (this.#kind === line || byte === carriageReturn) continue;
      if (byte >= zero && byte <= zero + 9) this.#count = this.#count * 10 + byte - zero;
      else if (byte === minus) this.#isNull = true;
      else this.isMalformed = true;
    }
    return at;
  }

  #beginLine(type: number): void {
    if (this.#missing === 0) {
      this.#missing = 1;
      this.type = type;
      this.blobs = 0;
    }
    this.#kind = kinds[type] ?? unknownKind;
    this.#count = 0;
    this.#isNull = false;
    if (this.#kind === unknownKind) this.isMalformed = true;
  }

  #endLine(): void {
    const kind = this.#isNull ? line : this.#kind;
    this.#kind = unknownKind;
    if (kind === blob) {
      this.blobs++;
      this.#blobBytes = this.#count + 2;
      return;
    }
    if (kind !== attribute) this.#missing--;
    if (kind !== line) this.#missing += kind === list ? this.#count : 2 * this.#count;
  }
}
