import type { Reason } from '../../core/history/reason.ts';
import { type ByteSink, createByteWriter } from './byte-writer.ts';
import {
  type JournalHeader,
  absent,
  errorTag,
  firstValue,
  phaseCodes,
  scannedTag,
  unreadable,
} from './codes.ts';

/** An invocation. `index` is the client's slot. */
export interface EncodedInvocation {
  readonly index: number;
  readonly key: number;
  /** The number of the written value, or -1 for none. */
  readonly value: number;
  /** The scheduled start time, or -1 if the operation is not scheduled. */
  readonly dueNs: number;
}

/** A scan of consecutive keys. `index` is the client's slot. */
export interface CompletedScan {
  readonly index: number;
  readonly key: number;
  readonly sentNs: number;
}

/** The completion of an unsuccessful operation. */
export interface UnsuccessfulCompletion {
  readonly phase: 'fail' | 'info';
  readonly reason: Reason;
  readonly error: string;
}

/**
 * Encodes operations in about ten bytes each: numbers as LEB128, and times as deltas from the
 * thread's previous record. Times are integer nanoseconds on the round's clock, and strictly
 * increase within a thread.
 */
export interface JournalEncoder {
  /** `tag` comes from `encodeTag`. */
  invoke(tag: number, invocation: EncodedInvocation): void;
  /**
   * `result` is the number of the value read: -1 if the key was absent, -2 if no client wrote the
   * value.
   */
  ok(tag: number, slot: number, result: number): void;
  lost(tag: number, slot: number, loss: UnsuccessfulCompletion): void;
  /** Records what the scan that a slot has just completed found at each key, beginning with its first. */
  scanned(scan: CompletedScan, results: readonly number[]): void;
  /** The time of the last record. */
  readonly lastNs: number;
  /** Emits all buffered bytes. */
  flush(): void;
}

/** The maximum size of a record, except for error definitions. */
const maxRecordBytes = 64;
const maxMessageBytes = 300;
/**
 * Limits distinct error messages, which may contain unique numbers. Later errors keep only their
 * reason.
 */
const maxErrors = 1000;

/** Creates the encoder of a load thread's binary operation log, and writes its header. */
export function createJournalEncoder(
  header: JournalHeader,
  nowNs: () => number,
  sink: ByteSink,
): JournalEncoder {
  const writer = createByteWriter(sink);
  let lastNs = 0;
  const known = new Map<string, number>();
  writer.text(Buffer.from(`${JSON.stringify(header)}\n`));

  const begin = (tag: number, slot: number): void => {
    writer.reserve(maxRecordBytes);
    writer.byte(tag);
    writer.number(slot);
    const nextNs = Math.max(lastNs + 1, Math.floor(nowNs()));
    writer.number(nextNs - lastNs);
    lastNs = nextNs;
  };
  /** An error is written in full on first use, and by its code afterwards. */
  const codeOf = (reason: Reason, error: string): number => {
    const name = `${reason} ${error}`;
    const old = known.get(name);
    if (old !== undefined) return old;
    if (known.size >= maxErrors && error !== '') return codeOf(reason, '');
    const code = known.size + 1;
    known.set(name, code);
    const texts = [Buffer.from(reason), Buffer.from(error).subarray(0, maxMessageBytes)];
    writer.reserve(maxRecordBytes + maxMessageBytes);
    writer.byte(errorTag);
    writer.number(code);
    for (const text of texts) {
      writer.number(text.length);
      writer.text(text);
    }
    return code;
  };
  return {
    invoke(tag, { index, key, value, dueNs }) {
      begin(tag | phaseCodes.invoke, index);
      writer.number(key);
      writer.number(value + 1);
      writer.number(dueNs < 0 ? 0 : Math.max(0, lastNs - Math.floor(dueNs)) + 1);
    },
    ok(tag, slot, result) {
      begin(tag | phaseCodes.ok, slot);
      writer.number(encodeResult(result));
    },
    scanned({ index, key, sentNs }, results) {
      for (const [offset, result] of results.entries()) {
        begin(scannedTag, index);
        writer.number(key);
        writer.number(offset);
        writer.number(lastNs - sentNs);
        writer.number(encodeResult(result));
      }
    },
    lost(tag, slot, { phase, reason, error }) {
      const code = codeOf(reason, error);
      begin(tag | phaseCodes[phase], slot);
      writer.number(code);
    },
    get lastNs() {
      return lastNs;
    },
    flush: () => writer.flush(),
  };
}

function encodeResult(result: number): number {
  return result === -1 ? absent : result === -2 ? unreadable : result + firstValue;
}
