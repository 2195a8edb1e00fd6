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
const subscriptions = [
  ...['', 'p', 's'].flatMap((prefix) => [`${prefix}subscribe`, `${prefix}unsubscribe`]),
  ...['monitor', 'sync', 'psync'],
].map(encodeWord);

export class RedisCodec implements Codec {
  opaqueReason: string | null = null;
  transaction: TransactionState = 'idle';
  unanswered = 0;
  requestProgress: RequestProgress = 'complete';
  replyProgress: ReplyProgress = 'partial';
  readonly #requests = new RespScanner();
  readonly #replies = new RespScanner();
  readonly #reply = new Prefix(maxDecodedBytes);
  #isInline = false;
  /** The index of the current word of an inline command. */
  #inlineWord = 0;
  #command = 0;
  #subcommand = 0;
  #isSubscribed = false;
  #isResp3 = false;
  #isWatching = false;
  #wasWatching = false;
  #wasInTransaction = false;

  beginsRequest(): boolean {
    return this.requestProgress === 'complete' && !this.#isSubscribed;
  }

  scanRequest(data: Buffer, start: number): number {
    if (this.requestProgress === 'complete') {
      if (data[start] === tlsHandshake) return this.#giveUp(encrypted, data);
      this.requestProgress = 'partial';
      this.#isInline = data[start] !== array;
      this.#command = this.#subcommand = this.#inlineWord = 0;
    }
    if (this.#isInline) return this.#scanInline(data, start);
    const scanner = this.#requests;
    let at = start;
    do {
      const end = scanner.scan(data, at);
      if (scanner.isMalformed) return this.#giveUp(malformed, data);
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
      if (byte === 0) return this.#giveUp(malformed, data);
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
    this.unanswered++;
    this.#wasWatching = this.#isWatching;
    this.#wasInTransaction = this.transaction !== 'idle';
    if (subscriptions.includes(command)) {
      this.#isSubscribed = true;
    } else if (this.#isSubscribed && command !== ping && command !== quit) {
      this.opaqueReason = 'the connection sends commands after it has subscribed';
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
    if (this.#isSubscribed) return data.length;
    const scanner = this.#replies;
    let at = start;
    do {
      at = scanner.scan(data, at);
      if (scanner.isMalformed) return this.#giveUp(malformed, data);
    } while (at < data.length && !scanner.isBetweenValues());
    if (scanner.type === push) {
      this.replyProgress = 'urgent';
      return at;
    }
    if (isObserved) this.#reply.add(data, start, at);
    if (!scanner.isBetweenValues()) return at;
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

  #giveUp(reason: string, data: Buffer): number {
    this.opaqueReason = reason;
    return data.length;
  }

  describeRequest(request: Buffer): RequestDescription | null {
    if (this.#isSubscribed) return null;
    return describeCommand(request, {
      isComplete: this.requestProgress === 'complete',
      isInTransaction: this.#wasInTransaction,
      isWatching: this.#wasWatching,
      isResp3: this.#isResp3,
    });
  }

  describeReply(): ReplyDescription {
    return describeValue(this.#reply.take());
  }
}
