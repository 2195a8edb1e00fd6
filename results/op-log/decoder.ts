import type { Reason } from '../../core/history/reason.ts';
import {
  type JournalHeader,
  absent,
  encodeTag,
  errorTag,
  firstValue,
  partFlag,
  phaseCodes,
  scannedTag,
  unreadable,
  wordsTag,
} from './codes.ts';
import { type Columns, type GrowingColumns, emptyColumns } from './columns.ts';

/** The minimum size of an operation in a journal, even if only its invocation was recorded. */
const minOperationBytes = 6;

/**
 * Decodes the binary operation logs of a benchmark round's threads into one columnar table. Ignores
 * a record that was cut off by a killed process, and throws on any other malformed input.
 */
export function decodeJournals(journals: readonly Uint8Array[]): Columns {
  const bytes = journals.reduce((sum, journal) => sum + journal.length, 0);
  const columns = emptyColumns(Math.ceil(bytes / minOperationBytes));
  for (const journal of journals) decodeInto(columns, journal);
  return trimColumns(columns);
}

interface DecoderState {
  readonly bytes: Uint8Array;
  at: number;
  lastNs: number;
  readonly header: JournalHeader;
  readonly columns: GrowingColumns;
  /** Maps this journal's error codes to indexes in `columns.words`. */
  readonly words: number[];
  /**
   * By slot: the row of the operation in flight, or -1. `openPart` is the same for sub-operations.
   */
  readonly open: Int32Array;
  readonly openPart: Int32Array;
  /** By slot: the current process id. */
  readonly processes: Uint32Array;
}

/** Thrown when the journal ends in the middle of a record. */
class TruncatedRecord extends Error {}

function decodeInto(columns: GrowingColumns, bytes: Uint8Array): void {
  const header = parseJournalHeader(bytes);
  const { slots, thread, threads } = header;
  const decoding: DecoderState = {
    bytes,
    at: bytes.indexOf(0x0a) + 1,
    lastNs: 0,
    header,
    columns,
    words: [0],
    open: new Int32Array(slots).fill(-1),
    openPart: new Int32Array(slots).fill(-1),
    processes: Uint32Array.from({ length: slots }, (_, slot) => slot * threads + thread),
  };
  while (decoding.at < bytes.length) {
    const { count } = columns;
    try {
      decodeRecord(decoding);
    } catch (error) {
      if (!(error instanceof TruncatedRecord)) throw error;
      columns.count = count;
      return;
    }
  }
}

/** Parses the first line of a journal. Throws if it is not a valid header. */
export function parseJournalHeader(bytes: Uint8Array): JournalHeader {
  const end = bytes.indexOf(0x0a);
  const line = Buffer.from(bytes.buffer, bytes.byteOffset, Math.max(0, Math.min(end, 1000)));
  try {
    const header = JSON.parse(line.toString('latin1')) as JournalHeader;
    if ((header.schema as number) === 1 && header.slots >= 0) return header;
  } catch {
    // Reported below.
  }
  throw new Error(
    `expected a journal of a benchmark (its first line is JSON with "schema":1), got ${JSON.stringify(line.toString('latin1', 0, 80))}`,
  );
}

function decodeRecord(decoding: DecoderState): void {
  const { bytes } = decoding;
  const first = bytes[decoding.at++] ?? 0;
  if (first === wordsTag || first === errorTag) {
    decodeErrorDefinition(decoding, first === errorTag);
    return;
  }
  const slot = readVarint(decoding);
  if (slot >= decoding.header.slots) {
    throw new Error(
      `expected a slot below ${decoding.header.slots} at ${decoding.at}, got ${slot}`,
    );
  }
  decoding.lastNs += readVarint(decoding);
  const phase = first & 3;
  if (first === scannedTag) decodeScanned(decoding, slot);
  else if (phase === phaseCodes.invoke) decodeInvoke(decoding, first, slot);
  else decodeEnd(decoding, first, slot);
}

function decodeErrorDefinition(decoding: DecoderState, hasReason: boolean): void {
  const { words, columns } = decoding;
  const code = readVarint(decoding);
  const reason = hasReason ? (readString(decoding) as Reason) : undefined;
  words[code] = columns.words.push(readString(decoding)) - 1;
  columns.reasons.push(reason);
}

function readString(decoding: DecoderState): string {
  const { bytes } = decoding;
  const length = readVarint(decoding);
  const from = decoding.at;
  if (from + length > bytes.length) throw new TruncatedRecord();
  decoding.at += length;
  return Buffer.from(bytes.buffer, bytes.byteOffset + from, length).toString('utf8');
}

function decodeInvoke(decoding: DecoderState, tag: number, slot: number): void {
  const { columns, lastNs, processes } = decoding;
  const key = readVarint(decoding);
  const value = readVarint(decoding) - 1;
  const late = readVarint(decoding);
  const at = columns.count++;
  columns.tag[at] = tag;
  columns.phase[at] = phaseCodes.info;
  columns.process[at] = processes[slot] ?? 0;
  columns.key[at] = key;
  columns.value[at] = value;
  columns.result[at] = -1;
  columns.dueNs[at] = late === 0 ? lastNs : lastNs - late + 1;
  columns.callNs[at] = lastNs;
  columns.endNs[at] = Infinity;
  ((tag & partFlag) === 0 ? decoding.open : decoding.openPart)[slot] = at;
}

function decodeEnd(decoding: DecoderState, tag: number, slot: number): void {
  const { columns, lastNs, header, processes, words } = decoding;
  const open = (tag & partFlag) === 0 ? decoding.open : decoding.openPart;
  const code = readVarint(decoding);
  const at = open[slot] ?? -1;
  if (at < 0) throw new Error(`expected an operation in flight in slot ${slot}, got only its end`);
  open[slot] = -1;
  const phase = tag & 3;
  columns.phase[at] = phase;
  columns.endNs[at] = lastNs;
  if (phase === phaseCodes.ok) {
    columns.result[at] = decodeResult(code);
    return;
  }
  columns.error[at] = words[code] ?? 0;
  if (phase === phaseCodes.info) {
    processes[slot] = (processes[slot] ?? 0) + header.slots * header.threads;
  }
}

/** The reads of a scan overlap, which those of one process never do. Each therefore gets a process above all others. */
const processesPerOffset = 2 ** 24;

function decodeScanned(decoding: DecoderState, slot: number): void {
  const { columns, lastNs, processes } = decoding;
  const firstKey = readVarint(decoding);
  const offset = readVarint(decoding);
  const callNs = lastNs - readVarint(decoding);
  const result = decodeResult(readVarint(decoding));
  const at = columns.count++;
  columns.tag[at] = encodeTag('read', partFlag);
  columns.phase[at] = phaseCodes.ok;
  columns.process[at] = (processes[slot] ?? 0) + (1 + offset) * processesPerOffset;
  columns.key[at] = firstKey + offset;
  columns.value[at] = -1;
  columns.result[at] = result;
  columns.dueNs[at] = callNs;
  columns.callNs[at] = callNs;
  columns.endNs[at] = lastNs;
}

function decodeResult(code: number): number {
  return code === absent ? -1 : code === unreadable ? -2 : code - firstValue;
}

function readVarint(decoding: DecoderState): number {
  const { bytes } = decoding;
  let value = 0;
  for (let weight = 1; ; weight *= 0x80) {
    const byte = bytes[decoding.at];
    if (byte === undefined) throw new TruncatedRecord();
    decoding.at++;
    value += (byte & 0x7f) * weight;
    if (byte < 0x80) return value;
  }
}

/** Trims the columns to their used length, without copying. */
function trimColumns(columns: GrowingColumns): Columns {
  const { count } = columns;
  return {
    count,
    words: columns.words,
    reasons: columns.reasons,
    tag: columns.tag.subarray(0, count),
    phase: columns.phase.subarray(0, count),
    process: columns.process.subarray(0, count),
    key: columns.key.subarray(0, count),
    value: columns.value.subarray(0, count),
    result: columns.result.subarray(0, count),
    dueNs: columns.dueNs.subarray(0, count),
    callNs: columns.callNs.subarray(0, count),
    endNs: columns.endNs.subarray(0, count),
    error: columns.error.subarray(0, count),
  };
}
