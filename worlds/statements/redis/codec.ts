import type { StatementAccess } from '../../../core/system/statement.ts';
import {
  Codec,
  Prefix,
  type ReplyDescription,
  type ReplySummary,
  type RequestDescription,
  encrypted,
  tlsHandshake,
} from '../codec.ts';
import { maxDecodedBytes } from '../text.ts';
import { provesNoChange } from './access.ts';
import { describeCommand, describeValue } from './describe.ts';
import { RespScanner } from './resp-scanner.ts';

const newline = 0x0a;
const space = 0x20;
const array = 0x2a;
const error = 0x2d;
const map = 0x25;
const push = 0x3e;

const malformed = 'the connection does not follow the protocol of Redis';

/** Ten letters fit into a number, and distinguish the commands that matter here. */
const fullWord = 32 ** 9;

/** Appends a byte to a word that is encoded as a number, so that no command needs a string. */
function appendLetter(word: number, byte: number): number {
  return word >= fullWord || byte <= space ? word : word * 32 + (byte & 31);
}

function encodeWord(word: string): number {
  return Buffer.from(word).reduce(appendLetter, 0);
}

const multi = encodeWord('multi');
const exec = encodeWord('exec');
const discard = encodeWord('discard');
const reset = encodeWord('reset');
const watch = encodeWord('watch');
const unwatch = encodeWord('unwatch');
const client = encodeWord('client');
const reply = encodeWord('reply');
const ping = encodeWord('ping');
const quit = encodeWord('quit');

/** After these, the server's messages no longer correspond to commands. */
const streams = ['monitor', 'sync', 'psync'].map(encodeWord);

/** These are answered by pushes, which in RESP2 are arrays. */
const subscriptions = ['', 'p', 's']
  .flatMap((prefix) => [`${prefix}subscribe`, `${prefix}unsubscribe`])
  .map(encodeWord);
const confirmation = /^\*3\r\n\$\d+\r\n[ps]?(?:un)?subscribe\r\n.*\r\n:(\d+)\r\n$/s;
const publication = /^\*[34]\r\n\$\d\r\n[ps]?message\r\n/;

export class RedisCodec extends Codec {
  readonly #requests = new RespScanner();
  readonly #replies = new RespScanner();
  readonly #reply = new Prefix(maxDecodedBytes);
  #isInline = false;
  /** The index of the current word of an inline command. */
  #inlineWord = 0;
  #command = 0;
  #subcommand = 0;
  #isStreaming = false;
  #hasSubscribed = false;
  #subscriptionCount = 0;
  #queued: StatementAccess[] = [];
  #described: RequestDescription | null = null;
  #lastReply: Buffer = Buffer.alloc(0);
  #isResp3 = false;
  #isWatching = false;
  #wasWatching = false;
  #wasInTransaction = false;

  beginsRequest(): boolean {
    return this.requestProgress === 'complete' && !this.#isStreaming;
  }

  scanRequest(data: Buffer, start: number): number {
    if (this.requestProgress === 'complete') {
      if (data[start] === tlsHandshake) return this.giveUp(encrypted, data);
      this.requestProgress = 'partial';
      this.#isInline = data[start] !== array;
      this.#command = this.#subcommand = this.#inlineWord = 0;
    }
    if (this.#isInline) return this.#scanInline(data, start);
    const scanner = this.#requests;
    let at = start;
    do {
      const end = scanner.scan(data, at);
      if (scanner.isMalformed) return this.giveUp(malformed, data);
      if (scanner.wasInBlob && (scanner.blobs === 1 || this.#command === client)) {
        const last = Math.min(end, at + 10);
        for (; at < last; at++) this.#addLetter(scanner.blobs - 1, data[at] ?? 0);
      }
      at = end;
    } while (at < data.length && !scanner.isBetweenValues());
    if (scanner.isBetweenValues()) this.#completeRequest(scanner.blobs > 0);
    return at;
  }

  #scanInline(data: Buffer, start: number): number {
    for (let at = start; at < data.length; at++) {
      const byte = data[at] ?? 0;
      if (byte === 0) return this.giveUp(malformed, data);
      if (byte === newline) {
        this.#completeRequest(this.#command !== 0);
        return at + 1;
      }
      const word = this.#inlineWord === 0 ? this.#command : this.#subcommand;
      if (byte <= space && word !== 0) this.#inlineWord++;
      else this.#addLetter(this.#inlineWord, byte);
    }
    return data.length;
  }

  #addLetter(word: number, byte: number): void {
    if (word === 0) this.#command = appendLetter(this.#command, byte);
    else if (word === 1) this.#subcommand = appendLetter(this.#subcommand, byte);
  }

  /** The server does not answer an empty command. */
  #completeRequest(hasCommand: boolean): void {
    this.requestProgress = 'complete';
    if (!hasCommand) return;
    const command = this.#command;
    if (subscriptions.includes(command)) this.#hasSubscribed = true;
    else this.unanswered++;
    this.#wasWatching = this.#isWatching;
    this.#wasInTransaction = this.transaction !== 'idle';
    if (streams.includes(command)) {
      this.#isStreaming = true;
    } else if (this.#isStreaming && command !== ping && command !== quit) {
      this.opaqueReason = 'the connection sends commands after MONITOR or SYNC';
    } else if (command === client && this.#subcommand === reply) {
      this.opaqueReason = 'the connection uses CLIENT REPLY';
    } else if (command === exec || command === discard || command === reset) {
      this.transaction = 'idle';
      this.#isWatching = false;
    } else if (!this.#wasInTransaction) {
      if (command === multi) this.transaction = 'open';
      else if (command === watch || command === unwatch) this.#isWatching = command === watch;
    }
  }

  scanReply(data: Buffer, start: number, isObserved: boolean): number {
    this.replyProgress = 'partial';
    if (this.#isStreaming) return data.length;
    const scanner = this.#replies;
    let at = start;
    do {
      at = scanner.scan(data, at);
      if (scanner.isMalformed) return this.giveUp(malformed, data);
    } while (at < data.length && !scanner.isBetweenValues());
    if (scanner.type === push) {
      this.replyProgress = 'urgent';
      return at;
    }
    const isKept = isObserved || this.#hasSubscribed;
    if (isKept) this.#reply.add(data, start, at);
    if (!scanner.isBetweenValues()) return at;
    if (isKept) this.#lastReply = this.#reply.take();
    if (this.#hasSubscribed && this.#readPush(this.#lastReply.toString('latin1'))) {
      this.replyProgress = 'urgent';
      return at;
    }
    // The reply to HELLO 3 is the first map.
    if (scanner.type === map) this.#isResp3 = true;
    const isLast = this.unanswered === 1;
    if (scanner.type === error && isLast && this.transaction === 'open') {
      this.transaction = this.#wasInTransaction ? 'failed' : 'idle';
    }
    if (this.unanswered > 0) this.unanswered--;
    this.replyProgress = 'answered';
    return at;
  }

  /** Returns whether a value of RESP2 belongs to a subscription. */
  #readPush(value: string): boolean {
    const [, count] = confirmation.exec(value) ?? [];
    if (count !== undefined) this.#subscriptionCount = Number(count);
    return count !== undefined || (this.#subscriptionCount > 0 && publication.test(value));
  }

  describeRequest(request: Buffer): RequestDescription | null {
    const isKeepAlive = this.#hasSubscribed && this.#command === ping;
    if (this.#isStreaming || isKeepAlive || subscriptions.includes(this.#command)) return null;
    if (!this.#wasInTransaction) this.#queued = [];
    this.#described = describeCommand(request, {
      isComplete: this.requestProgress === 'complete',
      isInTransaction: this.#wasInTransaction,
      isWatching: this.#wasWatching,
      isResp3: this.#isResp3,
      queued: this.#queued,
    });
    if (this.#described !== null) this.#queued.push(this.#described.access);
    return this.#described;
  }

  describeReply(summary: ReplySummary = describeValue(this.#lastReply)): ReplyDescription {
    const { access, text = '' } = this.#described ?? {};
    const writes = access !== undefined && access.writes.length > 0;
    const hasChanged = writes && !provesNoChange(access.verb, text, summary);
    return { ...summary, hasChanged, isCommitPoint: hasChanged && this.transaction === 'idle' };
  }
}
