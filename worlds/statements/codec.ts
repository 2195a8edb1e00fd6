import type {
  Statement,
  StatementFailure,
  StatementMoment,
  StatementReply,
  TransactionState,
} from '../../core/system/statement.ts';

/**
 * - `partial`: the caller sends more without waiting for the server.
 * - `open`: the request can be described, and the caller may or may not wait before it sends the rest.
 * - `waiting`: the caller waits for the server before it sends the rest.
 */
type RequestProgress = 'partial' | 'open' | 'waiting' | 'complete';

/** `urgent`: the caller needs the bytes so far, although they are not the answer. */
type ReplyProgress = 'partial' | 'urgent' | 'answered';

/**
 * Follows both streams of one connection. It sees every byte once, in pieces of any size, and never
 * changes or retains the buffer that it scans.
 */
export abstract class Codec {
  /** Why the statements cannot be seen, as a clause. Once it is set, nothing more is scanned. */
  opaqueReason: string | null = null;
  transaction: TransactionState = 'idle';
  backendPid: number | undefined;
  /** The number of requests whose reply is not complete. */
  unanswered = 0;
  /** The state at the position that `scanRequest` returned last. */
  requestProgress: RequestProgress = 'complete';
  /** The state at the position that `scanReply` returned last. */
  replyProgress: ReplyProgress = 'partial';
  /** Whether this byte, if it is the caller's next, may begin a statement. */
  abstract beginsRequest(byte: number): boolean;
  /** Scans the caller's bytes from `start`, at most to the end of a request. Returns where it stopped. */
  abstract scanRequest(data: Buffer, start: number): number;
  /** The same for the server's bytes. With `isObserved`, it keeps what `describeReply` needs. */
  abstract scanReply(data: Buffer, start: number, isObserved: boolean): number;
  /** Describes the request just scanned, which may lack its end. Returns null if it is no statement. */
  abstract describeRequest(request: Buffer): RequestDescription | null;
  /** `substitute` replaces the summary of what the server sent. */
  abstract describeReply(substitute?: ReplySummary): ReplyDescription;
  /** Returns a question that the server must answer before the next request can be described. */
  beginProbe?(): Substitution | null;
  /** If this byte begins another statement within a request, returns the state of the current one. */
  findBoundary?(byte: number): 'running' | 'finished' | null;
  /** If these bytes ask for encryption, returns the answer of a server that has none. */
  refuseTls?(request: Buffer): string | undefined;
  /** If these bytes offer encryption, removes the offer in place. */
  hideTls?(reply: Buffer): void;
  /** If the caller has closed the connection because of the proxy, returns why, as a clause. */
  explainClose?(): string | undefined;

  protected giveUp(reason: string, data: Buffer): number {
    this.opaqueReason = reason;
    return data.length;
  }
}

export interface RequestDescription extends Pick<
  Statement,
  'text' | 'shape' | 'canonicalShape' | 'parameters' | 'access' | 'canDuplicate' | 'idempotencyKey'
> {
  readonly failures: Readonly<Record<StatementMoment, Failures>>;
}

export type ReplyDescription = Omit<StatementReply, 'transaction'>;
export type ReplySummary = Pick<StatementReply, 'summary' | 'rows' | 'error'>;

/** The failures that are possible, and how to cause each. */
export type Failures = Readonly<Partial<Record<StatementFailure, Disconnection | Substitution>>>;

/** The proxy sends these bytes to the caller, and closes both connections. */
interface Disconnection {
  readonly lastReply: Buffer;
}

/** The server receives another request, which puts it into the state after the error. */
export interface Substitution {
  readonly request: Buffer;
  onSent?(): void;
  /** Converts the reply to that request to the one that the caller receives. */
  rewrite(reply: Buffer): Buffer;
  /** Default: that of the server's reply. */
  readonly description?: ReplySummary;
}

/** The first byte of a TLS handshake. No plain request begins with it. */
export const tlsHandshake = 0x16;

export const encrypted = 'the connection is encrypted';

/** Reads the fields of a message. Past its end, which a truncated one lacks, they are empty. */
export class ByteReader {
  protected readonly body: Buffer;
  protected at: number;

  constructor(body: Buffer, start = 0) {
    this.body = body;
    this.at = start;
  }

  isDone(): boolean {
    return this.at >= this.body.length;
  }

  readBytes(size: number): Buffer {
    return this.body.subarray(this.at, (this.at += size));
  }
}

/** Copies the beginning of something that arrives in pieces. */
export class Prefix {
  readonly #maxBytes: number;
  #pieces: Buffer[] = [];
  #size = 0;

  constructor(maxBytes: number) {
    this.#maxBytes = maxBytes;
  }

  add(data: Buffer, start: number, end: number): void {
    const size = Math.min(end - start, this.#maxBytes - this.#size);
    if (size <= 0) return;
    this.#pieces.push(Buffer.from(data.subarray(start, start + size)));
    this.#size += size;
  }

  /** Returns the bytes, and starts again. */
  take(): Buffer {
    const bytes = Buffer.concat(this.#pieces);
    this.#pieces = [];
    this.#size = 0;
    return bytes;
  }
}
