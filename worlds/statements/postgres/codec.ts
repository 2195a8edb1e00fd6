// Follows https://www.postgresql.org/docs/current/protocol-flow.html.
// cspell:ignore QFPBDEC BCDEFHPQS Xcdfp ACDEGHIKNRSTVW Zcdnstv
import type { TransactionState } from '../../../core/statement.ts';
import {
  type Codec,
  Prefix,
  type ReplyDescription,
  type ReplyProgress,
  type RequestDescription,
  type RequestProgress,
  encrypted,
  tlsHandshake,
} from '../codec.ts';
import { maxDecodedBytes } from '../text.ts';
import {
  type PreparedStatements,
  describeCompletion,
  describeError,
  describeQueries,
  recordParse,
} from './describe.ts';
import { MessageScanner } from './messages.ts';

const toByte = (type: string): number => type.charCodeAt(0);

const startup = 0;
const query = toByte('Q');
const functionCall = toByte('F');
const parse = toByte('P');
const execute = toByte('E');
const flush = toByte('H');
const sync = toByte('S');
const copyDone = toByte('c');
const copyFail = toByte('f');
const firstOfRequest = Buffer.from('QFPBDEC');

const backendKeyData = toByte('K');
const commandComplete = toByte('C');
const errorResponse = toByte('E');
const copyInResponse = toByte('G');
const readyForQuery = toByte('Z');
const inTransaction = toByte('T');
const inFailedTransaction = toByte('E');
const refusesEncryption = toByte('N');

const cancelRequest = 80_877_102;
const sslRequest = 80_877_103;
const gssEncryptionRequest = 80_877_104;

const malformed = 'the connection does not follow the protocol of PostgreSQL';
const emptyReply: ReplyDescription = { summary: 'OK' };

export class PostgresCodec implements Codec {
  opaqueReason: string | null = null;
  transaction: TransactionState = 'idle';
  backendPid: number | undefined;
  unanswered = 0;
  requestProgress: RequestProgress = 'partial';
  replyProgress: ReplyProgress = 'partial';
  readonly #requests = new MessageScanner('BCDEFHPQSXcdfp');
  readonly #replies = new MessageScanner('123ACDEGHIKNRSTVWZcdnstv');
  readonly #requestBody = new Prefix(maxDecodedBytes);
  readonly #replyBody = new Prefix(maxDecodedBytes);
  readonly #prepared: PreparedStatements = new Map();
  #hasStarted = false;
  #awaitsEncryption = false;
  #isNamedParse = false;
  /** The Sync messages since the last Execute, or null after a simple query. */
  #syncsAfterExecute: number | null = null;
  #reply = emptyReply;

  beginsRequest(byte: number): boolean {
    return this.#hasStarted && this.#requests.isBetweenMessages() && firstOfRequest.includes(byte);
  }

  scanRequest(data: Buffer, start: number): number {
    if (!this.#hasStarted) return this.#scanStartup(data, start);
    const scanner = this.#requests;
    const end = scanner.scan(data, start);
    this.requestProgress = 'partial';
    if (scanner.isMalformed) return this.#giveUp(malformed, data);
    if (scanner.type === parse) this.#scanParse(data, end);
    if (!scanner.isBetweenMessages()) return end;
    switch (scanner.type) {
      case query:
      case functionCall:
        this.#syncsAfterExecute = null;
        this.#completeRequest();
        break;
      case sync:
        if (this.#syncsAfterExecute !== null) this.#syncsAfterExecute++;
        this.#completeRequest();
        break;
      case execute:
        this.#syncsAfterExecute = 0;
        this.requestProgress = 'open';
        break;
      case flush:
        // Some drivers send Sync right after it.
        if (data[end] !== sync) this.requestProgress = 'waiting';
        break;
      case copyDone:
      case copyFail:
        // The server ignores Sync while it receives the data of a COPY.
        this.unanswered = Math.max(0, this.unanswered - (this.#syncsAfterExecute ?? 0));
        this.#syncsAfterExecute = null;
    }
    return end;
  }

  #completeRequest(): void {
    this.unanswered++;
    this.requestProgress = 'complete';
  }

  /** A named statement may be executed long after it was prepared, when an interceptor is set. */
  #scanParse(data: Buffer, end: number): void {
    const scanner = this.#requests;
    if (scanner.isBodyNew) {
      this.#isNamedParse = data[scanner.bodyStart] !== 0;
      if (!this.#isNamedParse) this.#prepared.delete('');
    }
    if (!this.#isNamedParse) return;
    this.#requestBody.add(data, scanner.bodyStart, end);
    if (scanner.isBetweenMessages()) recordParse(this.#prepared, this.#requestBody.take());
  }

  #scanStartup(data: Buffer, start: number): number {
    const scanner = this.#requests;
    if (scanner.isBetweenMessages()) {
      // It is the highest byte of a length that is at most 10,000.
      const first = data[start];
      if (first !== startup)
        return this.#giveUp(first === tlsHandshake ? encrypted : malformed, data);
      scanner.expectStartup();
    }
    const end = scanner.scan(data, start);
    if (scanner.isMalformed) return this.#giveUp(malformed, data);
    this.#requestBody.add(data, scanner.bodyStart, end);
    if (!scanner.isBetweenMessages()) return end;
    const body = this.#requestBody.take();
    const code = body.length < 4 ? 0 : body.readInt32BE();
    if (code === sslRequest || code === gssEncryptionRequest) {
      this.#awaitsEncryption = true;
    } else if (code >> 16 === 3) {
      this.#hasStarted = true;
      this.unanswered++;
    } else if (code !== cancelRequest) {
      return this.#giveUp(malformed, data);
    }
    return end;
  }

  scanReply(data: Buffer, start: number, isObserved: boolean): number {
    this.replyProgress = 'partial';
    if (this.#awaitsEncryption) {
      this.#awaitsEncryption = false;
      return data[start] === refusesEncryption ? start + 1 : this.#giveUp(encrypted, data);
    }
    // Without a Sync, the caller has asked for what the server sends.
    if (this.unanswered === 0) this.replyProgress = 'urgent';
    const scanner = this.#replies;
    let at = start;
    while (at < data.length) {
      at = scanner.scan(data, at);
      if (scanner.isMalformed) return this.#giveUp(malformed, data);
      const { type } = scanner;
      const isResult = isObserved && (type === commandComplete || type === errorResponse);
      if (isResult || type === backendKeyData) this.#scanBody(data, at);
      if (!scanner.isBetweenMessages()) break;
      if (type === readyForQuery) {
        this.#finishReply(data[at - 1]);
        break;
      }
      if (type === copyInResponse) {
        this.replyProgress = 'urgent';
        break;
      }
    }
    return at;
  }

  #scanBody(data: Buffer, end: number): void {
    const scanner = this.#replies;
    // The rest of an earlier message may not have been observed.
    if (scanner.isBodyNew) this.#replyBody.take();
    this.#replyBody.add(data, scanner.bodyStart, end);
    if (!scanner.isBetweenMessages()) return;
    const body = this.#replyBody.take();
    if (scanner.type === commandComplete) this.#reply = describeCompletion(body);
    else if (scanner.type === errorResponse) this.#reply = describeError(body);
    else if (body.length >= 4) this.backendPid = body.readInt32BE();
  }

  #finishReply(status: number | undefined): void {
    if (status === inTransaction) this.transaction = 'open';
    else this.transaction = status === inFailedTransaction ? 'failed' : 'idle';
    if (this.unanswered > 0) this.unanswered--;
    this.replyProgress = 'answered';
  }

  #giveUp(reason: string, data: Buffer): number {
    this.opaqueReason = reason;
    return data.length;
  }

  describeRequest(request: Buffer): RequestDescription | null {
    this.#reply = emptyReply;
    return describeQueries(request, this.#prepared, this.requestProgress === 'complete');
  }

  describeReply(): ReplyDescription {
    return this.#reply;
  }
}
