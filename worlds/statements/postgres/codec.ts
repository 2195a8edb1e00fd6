// Follows https://www.postgresql.org/docs/current/protocol-flow.html.
// cspell:ignore QFPBDEC BCDEFHPQS Xcdfp ACDEGHIKNRSTVW Zcdnstv
import {
  Codec,
  Prefix,
  type ReplyDescription,
  type ReplySummary,
  type RequestDescription,
  type Substitution,
  encrypted,
  tlsHandshake,
} from '../codec.ts';
import { maxSqlBytes } from '../sql/parse.ts';
import { SqlSession, usesTables } from '../sql/session.ts';
import { maxDecodedBytes } from '../text.ts';
import { type PreparedStatements, describeError, listQueries, recordParse } from './describe.ts';
import { askIsolation, failover, findConflict } from './failures.ts';
import { BodyReader, MessageScanner } from './messages.ts';

const toByte = (type: string): number => type.charCodeAt(0);

const startup = 0;
const query = toByte('Q');
const functionCall = toByte('F');
const parse = toByte('P');
const bind = toByte('B');
const describe = toByte('D');
const ofStatement = toByte('S');
const execute = toByte('E');
const flush = toByte('H');
const sync = toByte('S');
const copyDone = toByte('c');
const copyFail = toByte('f');
const firstOfRequest = Buffer.from('QFPBDEC');

const backendKeyData = toByte('K');
const commandComplete = toByte('C');
const dataRow = toByte('D');
const portalSuspended = toByte('s');
const emptyQueryResponse = toByte('I');
const parameterDescription = toByte('t');
const parameterStatus = toByte('S');
const errorResponse = toByte('E');
const copyInResponse = toByte('G');
const readyForQuery = toByte('Z');
const inTransaction = toByte('T');
const inFailedTransaction = toByte('E');
const refusesEncryption = toByte('N');

const cancelRequest = 80_877_102;
/** SSLRequest and GSSENCRequest. */
const encryptionRequests = [80_877_103, 80_877_104];

const malformed = 'the connection does not follow the protocol of PostgreSQL';
const usesTls = `${encrypted} (use sslmode=disable)`;
const emptyReply: ReplySummary = { summary: 'OK' };

export class PostgresCodec extends Codec {
  readonly #requests = new MessageScanner('BCDEFHPQSXcdfp');
  readonly #replies = new MessageScanner('123ACDEGHIKNRSTVWZcdnstv');
  readonly #requestBody = new Prefix(2 * maxSqlBytes);
  readonly #replyBody = new Prefix(maxDecodedBytes);
  readonly #prepared: PreparedStatements = new Map();
  /** The statements whose ParameterDescription is due. */
  readonly #described: string[] = [];
  readonly #session = new SqlSession();
  /** Null if it may have changed since the server was asked. */
  #isolation: string | null = null;
  #reportsSettings = false;
  /** Whether a message of the extended protocol still lacks its Sync. */
  #needsSync = false;
  /** The Execute messages without a result. After an error, the server skips all until Sync. */
  #executing = 0;
  #dataRows = 0;
  #hasStarted = false;
  #awaitsEncryption = false;
  #keepsBody = false;
  /** The Sync messages since the last Execute, or null after a simple query. */
  #syncsAfterExecute: number | null = null;
  #reply = emptyReply;

  beginsRequest(byte: number): boolean {
    return this.#hasStarted && this.#requests.isBetweenMessages() && firstOfRequest.includes(byte);
  }

  /** A pipeline may read results after a Flush, and then go on without a Sync. */
  override findBoundary(byte: number): 'running' | 'finished' | null {
    if (this.requestProgress !== 'waiting' || (byte !== parse && byte !== bind)) return null;
    return this.#executing > 0 ? 'running' : 'finished';
  }

  override refuseTls(request: Buffer): string | undefined {
    const isFirst = !this.#hasStarted && this.#requests.isBetweenMessages() && request.length === 8;
    return isFirst && encryptionRequests.includes(request.readInt32BE(4)) ? 'N' : undefined;
  }

  override beginProbe(): Substitution | null {
    const isReady = !this.#needsSync && this.#replies.isBetweenMessages();
    const canAnswer = this.#reportsSettings && this.transaction !== 'failed';
    if (this.#isolation !== null || !isReady || !canAnswer) return null;
    this.unanswered++;
    return askIsolation((level) => {
      this.#isolation = level;
      if (level === null) this.opaqueReason = 'the server rejected SHOW transaction_isolation';
    });
  }

  scanRequest(data: Buffer, start: number): number {
    if (!this.#hasStarted) return this.#scanStartup(data, start);
    const scanner = this.#requests;
    const end = scanner.scan(data, start);
    this.requestProgress = 'partial';
    if (scanner.isMalformed) return this.giveUp(malformed, data);
    if (scanner.type === parse || scanner.type === describe) this.#scanPreparation(data, end);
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
      case parse:
      case bind:
        this.#needsSync = true;
        break;
      case execute:
        this.#needsSync = true;
        this.#executing++;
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
    this.#needsSync = false;
    this.unanswered++;
    this.requestProgress = 'complete';
  }

  /** A named statement may be executed long after it was prepared, when an interceptor is set. */
  #scanPreparation(data: Buffer, end: number): void {
    const scanner = this.#requests;
    const isParse = scanner.type === parse;
    if (scanner.isBodyNew) {
      const first = data[scanner.bodyStart];
      this.#keepsBody = isParse ? first !== 0 : first === ofStatement;
      if (isParse && first === 0) this.#prepared.delete('');
    }
    if (!this.#keepsBody) return;
    this.#requestBody.add(data, scanner.bodyStart, end);
    if (!scanner.isBetweenMessages()) return;
    const body = this.#requestBody.take();
    if (isParse) recordParse(this.#prepared, body);
    else this.#described.push(new BodyReader(body, 1).readString());
  }

  #scanStartup(data: Buffer, start: number): number {
    const scanner = this.#requests;
    if (scanner.isBetweenMessages()) {
      // It is the highest byte of a length that is at most 10,000.
      const first = data[start];
      if (first !== startup)
        return this.giveUp(first === tlsHandshake ? encrypted : malformed, data);
      scanner.expectStartup();
    }
    const end = scanner.scan(data, start);
    if (scanner.isMalformed) return this.giveUp(malformed, data);
    this.#requestBody.add(data, scanner.bodyStart, end);
    if (!scanner.isBetweenMessages()) return end;
    const body = this.#requestBody.take();
    const code = body.length < 4 ? 0 : body.readInt32BE();
    if (encryptionRequests.includes(code)) {
      this.#awaitsEncryption = true;
    } else if (code >> 16 === 3) {
      this.#hasStarted = true;
      this.unanswered++;
    } else if (code !== cancelRequest) {
      return this.giveUp(malformed, data);
    }
    return end;
  }

  scanReply(data: Buffer, start: number, isObserved: boolean): number {
    this.replyProgress = 'partial';
    if (this.#awaitsEncryption) {
      this.#awaitsEncryption = false;
      return data[start] === refusesEncryption ? start + 1 : this.giveUp(usesTls, data);
    }
    // Without a Sync, the caller has asked for what the server sends.
    if (this.unanswered === 0) this.replyProgress = 'urgent';
    const scanner = this.#replies;
    let at = start;
    while (at < data.length) {
      at = scanner.scan(data, at);
      if (scanner.isMalformed) return this.giveUp(malformed, data);
      const { type } = scanner;
      const isResult = isObserved && (type === commandComplete || type === errorResponse);
      if (isResult || type === backendKeyData || type === parameterDescription)
        this.#scanBody(data, at);
      if (!scanner.isBetweenMessages()) break;
      this.#countMessage(type);
      if (type === readyForQuery) {
        if (!isObserved) this.#isolation = null;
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
    if (scanner.type === commandComplete) {
      const tag = new BodyReader(body).readString();
      this.#addResult(tag, Number(/\d+$/.exec(tag)?.[0]));
    } else if (scanner.type === errorResponse) {
      this.#reply = { ...this.#reply, ...describeError(body) };
    } else if (scanner.type === parameterDescription) {
      const statement = this.#prepared.get(this.#described.shift() ?? '');
      if (statement !== undefined) statement.types = new BodyReader(body).readIntegers(4);
    } else if (body.length >= 4) this.backendPid = body.readInt32BE();
  }

  #countMessage(type: number): void {
    if (type === dataRow) this.#dataRows++;
    if (type === parameterStatus) this.#reportsSettings = true;
    if (type === errorResponse) this.#executing = -Infinity;
    if (type === portalSuspended) this.#addResult(`FETCH ${this.#dataRows}`, this.#dataRows);
    if (type === commandComplete || type === portalSuspended || type === emptyQueryResponse) {
      this.#executing--;
      this.#dataRows = 0;
    }
  }

  #addResult(summary: string, rows: number): void {
    const total = Number.isNaN(rows) ? {} : { rows: rows + (this.#reply.rows ?? 0) };
    this.#reply = { ...this.#reply, summary, ...total };
  }

  #finishReply(status: number | undefined): void {
    this.#executing = this.#dataRows = 0;
    if (this.unanswered <= 1 && !this.#needsSync) this.#described.length = 0;
    if (status === inTransaction) this.transaction = 'open';
    else this.transaction = status === inFailedTransaction ? 'failed' : 'idle';
    if (this.unanswered > 0) this.unanswered--;
    this.replyProgress = 'answered';
  }

  describeRequest(request: Buffer): RequestDescription | null {
    this.#reply = emptyReply;
    const queries = listQueries(request, this.#prepared);
    const description = this.#session.describeRequest(queries, this.transaction);
    const canFail = this.requestProgress === 'complete' && this.transaction !== 'failed';
    const conflict = canFail && findConflict(this.#session, this.#isolation);
    const failures = { before: { failover, ...conflict }, after: { failover } };
    return description && { ...description, failures };
  }

  describeReply(): ReplyDescription {
    // Until the Sync, even a pipeline without BEGIN is a transaction.
    if (this.#needsSync && this.transaction === 'idle') this.transaction = 'open';
    if (!this.#session.commands.every(usesTables)) this.#isolation = null;
    const description = this.#session.describeReply(this.#reply, this.transaction);
    this.opaqueReason ??= this.#session.opaqueReason;
    return description;
  }
}
