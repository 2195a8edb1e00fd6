// Follows https://dev.mysql.com/doc/dev/mysql-server/latest/PAGE_PROTOCOL.html and MariaDB's extensions.
// cspell:ignore libmysqlclient
import { everything } from '../../../core/system/statement.ts';
import {
  Codec,
  type ReplyDescription,
  type ReplySummary,
  type RequestDescription,
  type Substitution,
  encrypted,
} from '../codec.ts';
import { maxSqlBytes, parseSql } from '../sql/parse.ts';
import { SqlSession, mayWait, usesTables } from '../sql/session.ts';
import { formatText, maxValueLength } from '../text.ts';
import { PacketScanner, PayloadReader, encodePacket } from './packets.ts';

const command = { query: 3, prepare: 22, execute: 23, longData: 24, close: 25, executeBulk: 250 };
/** COM_FIELD_LIST, COM_STMT_FETCH and the two that stream the binary log answer with bare rows. */
const otherCommand = { changeUser: 17, withRows: [4, 28, 18, 30] };
const marker = { ok: 0, localFile: 0xfb, end: 0xfe, error: 0xff };
const capability = { compression: 0x4_00_00_20, tls: 0x8_00, noEof: 1 << 24, attributes: 1 << 27 };
const status = { inTransaction: 1, hasMoreResults: 8, hasCursor: 64 };
const errorCode = { deadlock: 1213, progressReport: 0xff_ff };
/** MariaDB's ID for the statement that was prepared last. */
const lastPrepared = 0xff_ff_ff_ff;

interface Prepared {
  readonly text: string;
  readonly count: number;
  readonly types: number[];
  readonly streamed: number[];
}

/** Receives the packets of one reply, and returns after the last. */
type ReplyReader = Generator<undefined, void, Buffer>;

const failover = { lastReply: encodePacket(1, '\xFF\x1D\x04#08S01Server shutdown in progress') };
const deadlock = 'Deadlock found when trying to get lock; try restarting transaction';

/** With this packet, `caching_sha2_password` asks for a password that is not in its cache. */
const fullAuthentication = Buffer.from([1, 4]);
const loginNeedsTls =
  "the first login of a MySQL user needs TLS, which dtest turns off (error 2061); use the user of the role's `url`, " +
  "log in once in `setup`, or let the driver request the server's public key";

/** Whether these bytes are exactly the packet with which a server begins. */
export function isGreeting(data: Buffer): boolean {
  return data.length > 40 && data.readUInt32LE() === data.length - 4 && data[4] === 10;
}

export class MysqlCodec extends Codec {
  readonly #requests = new PacketScanner();
  readonly #replies = new PacketScanner();
  readonly #session = new SqlSession();
  readonly #prepared = new Map<number, Prepared>();
  readonly #readers: ReplyReader[] = [];
  /** What the caller sends next. */
  #phase: 'login' | 'commands' | 'file' = 'login';
  #offered = 0;
  /** Those of both sides. libmysqlclient also announces some that the server has not offered. */
  #capabilities = 0;
  #hasHiddenTls = false;
  #awaitsPassword = false;
  #status = 0;
  #executed: { text: string; parameters: readonly (string | null)[] } | null = null;
  #reply: ReplySummary = { summary: 'OK' };

  constructor() {
    super();
    this.#expect(this.#readLogin());
  }

  override hideTls(reply: Buffer): void {
    if (this.backendPid !== undefined || !isGreeting(reply)) return;
    const at = reply.indexOf(0, 4) + 15;
    this.#hasHiddenTls = ((reply[at] ?? 0) & (capability.tls >> 8)) !== 0;
    reply[at] = (reply[at] ?? 0) & ~(capability.tls >> 8);
  }

  override explainClose(): string | undefined {
    return this.#hasHiddenTls && this.#awaitsPassword ? loginNeedsTls : undefined;
  }

  beginsRequest(): boolean {
    return this.#phase === 'commands' && this.#requests.isBetweenPackets;
  }

  scanRequest(data: Buffer, start: number): number {
    const end = this.#requests.scan(data, start);
    const { payload } = this.#requests;
    this.requestProgress = payload === null ? 'partial' : 'complete';
    if (payload === null) return end;
    this.#awaitsPassword = false;
    const reader = new PayloadReader(payload);
    if (this.#phase === 'commands') this.#readCommand(reader);
    else if (this.#phase === 'file' && payload.length === 0) this.#phase = 'commands';
    else this.#capabilities ||= reader.readInteger(4) & (this.#offered | capability.tls);
    if (this.#capabilities & capability.compression) this.opaqueReason = 'it is compressed';
    if (this.#capabilities & capability.tls) this.opaqueReason = encrypted;
    return end;
  }

  #readCommand(reader: PayloadReader): void {
    const type = reader.readInteger(1);
    const hasNames = (this.#capabilities & capability.attributes) !== 0;
    const id = type > command.prepare ? reader.readInteger(4) : 0;
    const { text = 'EXECUTE', count = 0, types = [], streamed = [] } = this.#prepared.get(id) ?? {};
    this.#executed = null;
    if (type === command.query) {
      const [attributes = 0] = hasNames ? [reader.readLength(), reader.readLength()] : [];
      reader.readParameters(attributes, true, [], []);
      this.#executed = { text: String(reader.readBytes(maxSqlBytes)), parameters: [] };
    } else if (type === command.execute) {
      // The cursor flags and the iteration count.
      reader.readBytes(5);
      const total = hasNames && count > 0 ? reader.readLength() : count;
      const parameters = reader.readParameters(total, hasNames, types, streamed.splice(0));
      this.#executed = { text, parameters };
    } else if (type === command.executeBulk) this.#executed = { text, parameters: [] };

    if (type === command.close) this.#prepared.delete(id);
    else if (type === command.longData) streamed.push(reader.readInteger(2));
    else if (type === command.prepare) this.#expect(this.#readPrepared(reader));
    else if (type === otherCommand.changeUser) this.#expect(this.#readLogin());
    else if (otherCommand.withRows.includes(type)) this.#expect(this.#readRows());
    else this.#expect(this.#readResults(this.#executed !== null));
  }

  #expect(reader: ReplyReader): void {
    reader.next();
    this.unanswered = this.#readers.push(reader);
  }

  scanReply(data: Buffer, start: number): number {
    const end = this.#replies.scan(data, start);
    const { payload } = this.#replies;
    this.replyProgress = 'partial';
    if (payload === null) return end;
    const isError = payload[0] === marker.error;
    if (isError ? this.#readError(payload) : this.#readers[0]?.next(payload).done) {
      this.#readers.shift();
      this.unanswered = this.#readers.length;
      if (this.unanswered === 0) this.replyProgress = 'answered';
    }
    return end;
  }

  /** Returns whether it ends the reply. */
  #readError(payload: Buffer): boolean {
    const code = new PayloadReader(payload, 1).readInteger(2);
    if (code === errorCode.progressReport) return false;
    if (code === errorCode.deadlock) this.transaction = 'idle';
    const summary = formatText(`ERROR ${code}: ${payload.toString('utf8', 9)}`, maxValueLength);
    this.#reply = { ...this.#reply, summary, error: payload.toString('latin1', 4, 9) };
    return true;
  }

  *#readLogin(): ReplyReader {
    this.#phase = 'login';
    this.transaction = 'idle';
    for (let packet = yield; packet[0] !== marker.ok; packet = yield) {
      if (this.backendPid === undefined) this.#readGreeting(packet);
      this.#awaitsPassword = packet.equals(fullAuthentication);
    }
    this.#phase = 'commands';
  }

  #readGreeting(packet: Buffer): void {
    const afterVersion = packet.indexOf(0) + 1;
    const read = (offset: number, size: number): number =>
      new PayloadReader(packet, afterVersion + offset).readInteger(size);
    this.backendPid = read(0, 4);
    this.#offered = read(13, 2) | (read(18, 2) << 16);
  }

  *#readPrepared(request: PayloadReader): ReplyReader {
    const text = String(request.readBytes(maxSqlBytes));
    const reply = new PayloadReader(yield, 1);
    const [id = 0, columns = 0, count = 0] = [4, 2, 2].map((size) => reply.readInteger(size));
    const prepared = { text, count, types: [], streamed: [] };
    this.#prepared.set(id, prepared).set(lastPrepared, prepared);
    const ends = this.#capabilities & capability.noEof ? 0 : Math.sign(columns) + Math.sign(count);
    for (let left = columns + count + ends; left > 0; left--) yield;
  }

  *#readResults(mayHaveRows = true): ReplyReader {
    do {
      const first = yield;
      if (first[0] === marker.ok) this.#readEnd(first, 0);
      else if (!mayHaveRows) return;
      else if (first[0] === marker.localFile) {
        this.#phase = 'file';
        this.replyProgress = 'urgent';
        this.#readEnd(yield, 0);
      } else {
        const reader = new PayloadReader(first);
        const columns = reader.readLength();
        const hasDefinitions = reader.isDone() || reader.readInteger(1) === 1;
        for (let left = hasDefinitions ? columns : 0; left > 0; left--) yield;
        const hasEof = (this.#capabilities & capability.noEof) === 0;
        if (hasEof) this.#readEnd(yield, 0);
        if (!hasEof || !(this.#status & status.hasCursor)) yield* this.#readRows();
      }
    } while (this.#status & status.hasMoreResults);
  }

  *#readRows(): ReplyReader {
    for (let rows = 0; ; rows++) {
      const packet = yield;
      // A row begins with the same byte only if its first value has 16 MB.
      if (packet[0] !== marker.end || packet.length > maxSqlBytes) continue;
      this.#readEnd(packet, rows);
      return;
    }
  }

  /** Reads an OK packet, or the shorter EOF packet. */
  #readEnd(packet: Buffer, returned: number): void {
    const isEof = packet.length === 5;
    const reader = new PayloadReader(packet, isEof ? 3 : 1);
    const [changed = 0] = isEof ? [] : [reader.readLength(), reader.readLength()];
    const rows = (this.#reply.rows ?? 0) + (returned || changed);
    const isPlain = rows === 0 && !this.#session.commands.some(usesTables);
    this.#reply = { summary: isPlain ? 'OK' : `${rows} ${rows === 1 ? 'row' : 'rows'}`, rows };
    this.#status = reader.readInteger(2);
    this.transaction = this.#status & status.inTransaction ? 'open' : 'idle';
  }

  describeRequest(request: Buffer): RequestDescription | null {
    const isComplete = this.requestProgress === 'complete';
    const executed = isComplete ? this.#executed : describeOversized(request[4]);
    if (executed === null) return null;
    this.#reply = { summary: 'OK' };
    const query = { ...executed, sql: parseSql(executed.text, 'mysql') };
    const description = this.#session.describeRequest([query], this.transaction);
    const [first] = query.sql.commands;
    const canFail = isComplete && first && mayWait(first) && !first.writes.includes(everything);
    const before = { failover, ...(canFail && { conflict: this.#createDeadlock(request) }) };
    return description && { ...description, failures: { before, after: { failover } } };
  }

  /** A prepared statement still runs before the rollback, because the server needs its types later. */
  #createDeadlock(request: Buffer): Substitution {
    const header = this.#capabilities & capability.attributes ? '\x03\0\x01' : '\x03';
    const begin = this.transaction === 'idle' ? [encodePacket(0, `${header}BEGIN`)] : [];
    const earlier = request[4] === command.query ? [] : [...begin, request];
    return {
      request: Buffer.concat([...earlier, encodePacket(0, `${header}ROLLBACK`)]),
      onSent: () => earlier.forEach(() => this.#expect(this.#readResults())),
      rewrite: () => encodePacket(1, `\xFF\xBD\x04#40001${deadlock}`),
      description: { summary: `ERROR ${errorCode.deadlock}: ${deadlock}`, error: '40001' },
    };
  }

  describeReply(summary = this.#reply): ReplyDescription {
    const description = this.#session.describeReply(summary, this.transaction);
    this.opaqueReason ??= this.#session.opaqueReason;
    return description;
  }
}

/** A statement of which the proxy holds only the beginning counts as not understood. */
function describeOversized(type?: number): { text: string; parameters: [] } | null {
  const executes = type !== command.prepare && type !== command.longData;
  return executes ? { text: 'EXECUTE /* more than 1 MB */', parameters: [] } : null;
}
