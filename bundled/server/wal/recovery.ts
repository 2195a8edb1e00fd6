import type { Durable } from '../../../core/protocol/protocol.ts';
import { messageOf } from '../../../core/message-of.ts';
import { type Disk, StorageCorruption } from './disk.ts';
import { type LogFile, parseLogFileName, segmentName } from './files.ts';
import { type Payload, parsePayload } from './payload.ts';
import { findSuccessor, readRecords, recordHeaderBytes } from './record.ts';

/** The recovered data, and the position at which writing resumes. */
export interface RecoveryResult {
  readonly durable: Durable;
  /** The first segment that is needed; the snapshot, if there is one, has the same number. */
  readonly oldest: number;
  /** The segment to append to, whether its file exists, and its size (0 if it needs a header). */
  readonly segment: number;
  readonly exists: boolean;
  readonly segmentBytes: number;
  /** The sequence number of the next record. */
  readonly sequence: number;
  /** Log messages about what recovery truncated or removed. */
  readonly notes: readonly string[];
}

/**
 * Reads the write-ahead log, returns its contents and the position to continue from, and repairs
 * the directory: removes leftovers of a compaction, truncates a torn tail of the last segment, and
 * syncs what was read. Throws `StorageCorruption` with file and offset on anything that a crash
 * alone cannot explain.
 */
export async function recover(disk: Disk): Promise<RecoveryResult> {
  const files = (await disk.list()).flatMap((name) => parseLogFileName(name) ?? []);
  const snapshots = files.filter((file) => file.kind === 'snapshot');
  const base = Math.max(1, ...snapshots.map((file) => file.number));
  const snapshot = snapshots.find((file) => file.number === base);
  const obsolete = files.filter((file) => file.kind === 'temporary' || file.number < base);
  const segments = consecutiveSegments(files, base);

  // A log starts at sequence number 1, or at the number that its snapshot carries.
  const sequence = snapshot === undefined ? 1 : null;
  const scan: Scan = {
    disk,
    records: [],
    sequence,
    end: 0,
    hasRoom: false,
    snapshot: undefined,
  };
  if (snapshot !== undefined) await scanFile(scan, snapshot);
  let torn: InvalidRecord | null = null;
  for (const segment of segments) {
    torn = await scanFile(scan, segment);
    if (torn === null) continue;
    const isLast = segment === segments.at(-1);
    if (!isLast) throw corruptionError(segment.name, torn, 'a whole record: later segments follow');
    await assertTornTail(disk, segment.name, torn, scan.sequence ?? 1);
  }
  const last = segments.at(-1);

  // Nothing is modified until the whole log has been read and validated.
  const notes: string[] = [];
  if (torn !== null && last !== undefined) notes.push(describeTruncation(last.name, torn));
  if (last !== undefined)
    await truncateAndSync(disk, last.name, torn !== null || scan.hasRoom ? scan.end : null);
  await disk.syncDirectory();
  for (const file of obsolete) {
    await disk.remove(file.name);
    notes.push(`removed ${file.name}, left over from a compaction`);
  }
  const durable = { snapshot: scan.snapshot, records: scan.records };
  return {
    durable,
    oldest: base,
    segment: last?.number ?? base,
    exists: last !== undefined,
    segmentBytes: last === undefined ? 0 : scan.end,
    sequence: scan.sequence ?? 1,
    notes,
  };
}

interface Scan {
  readonly disk: Disk;
  readonly records: unknown[];
  /** The expected sequence number of the next record, or null for any. */
  sequence: number | null;
  /** The end of the file's last valid record, and whether preallocated space follows. */
  end: number;
  hasRoom: boolean;
  snapshot: unknown;
}

type Segment = Extract<LogFile, { kind: 'segment' }>;

function consecutiveSegments(files: readonly LogFile[], base: number): readonly Segment[] {
  const segments = files
    .filter((file) => file.kind === 'segment')
    .filter((file) => file.number >= base)
    .sort((one, other) => one.number - other.number);
  segments.forEach((segment, at) => {
    if (segment.number === base + at) return;
    throw new StorageCorruption(
      `expected ${segmentName(base + at)} in the directory, got ${segment.name} as the next segment: ` +
        'a file is missing; restore it, or give the node an empty directory and a new identity',
    );
  });
  return segments;
}

interface InvalidRecord {
  readonly offset: number;
  readonly expected: string;
  readonly got: string;
}

/** Reads the file's records. Returns the first invalid one, or null if all are valid. */
async function scanFile(
  scan: Scan,
  file: Exclude<LogFile, { kind: 'temporary' }>,
): Promise<InvalidRecord | null> {
  let first = true;
  scan.end = 0;
  scan.hasRoom = false;
  for await (const result of readRecords(scan.disk.read(file.name))) {
    if (result.kind === 'invalid') {
      if (file.kind === 'snapshot') throw corruptionError(file.name, result, 'a whole snapshot');
      return result;
    }
    if (result.kind === 'blank') {
      scan.hasRoom = true;
      break;
    }
    const { offset } = result;
    if (scan.sequence !== null && result.sequence !== scan.sequence) {
      const expected = `record number ${scan.sequence}`;
      throw corruptionError(file.name, { offset, expected, got: `number ${result.sequence}` });
    }
    const payload = parseRecordPayload(file.name, offset, result.payload);
    if (first !== (payload.kind === 'header')) {
      const expected = first ? 'a header' : 'no second header';
      throw corruptionError(file.name, { offset, expected, got: payload.kind });
    }
    if (payload.kind === 'header') checkHeader(file, payload);
    if (payload.kind === 'snapshot') scan.snapshot = payload.snapshot;
    if (payload.kind === 'batch') for (const record of payload.records) scan.records.push(record);
    scan.sequence = result.sequence + 1;
    scan.end = offset + recordHeaderBytes + result.payload.length;
    first = false;
  }
  if (!first) return null;
  const got = scan.hasRoom ? 'nothing but zeros' : 'an empty file';
  const empty = { offset: 0, expected: 'a header', got };
  if (file.kind === 'snapshot') throw corruptionError(file.name, empty);
  return empty;
}

function parseRecordPayload(name: string, offset: number, bytes: Uint8Array): Payload {
  try {
    return parsePayload(bytes);
  } catch (cause) {
    const got = messageOf(cause);
    throw corruptionError(name, { offset, expected: 'a payload that this version writes', got });
  }
}

function checkHeader(
  file: Exclude<LogFile, { kind: 'temporary' }>,
  header: Extract<Payload, { kind: 'header' }>,
): void {
  if (header.file === file.kind && header.number === file.number) return;
  const expected = `the header of ${file.kind} ${file.number}`;
  throw corruptionError(file.name, {
    offset: 0,
    expected,
    got: `of ${header.file} ${header.number}`,
  });
}

/**
 * Throws unless the invalid record is a torn tail. A later record proves that it had been synced.
 */
async function assertTornTail(
  disk: Disk,
  name: string,
  torn: InvalidRecord,
  sequence: number,
): Promise<void> {
  const rest: Uint8Array[] = [];
  for await (const chunk of disk.read(name, torn.offset)) rest.push(chunk);
  const successor = findSuccessor(Buffer.concat(rest), sequence);
  if (successor === null) return;
  throw corruptionError(name, torn, `a later record follows at offset ${torn.offset + successor}`);
}

/**
 * Truncates if necessary, and syncs. If the last process was killed between write and sync, the
 * data is only in the page cache, but from now on it counts as durable.
 */
async function truncateAndSync(disk: Disk, name: string, cutAt: number | null): Promise<void> {
  const file = await disk.open(name);
  if (cutAt !== null) await file.truncate(cutAt);
  await file.sync();
  await file.close();
}

function describeTruncation(name: string, torn: InvalidRecord): string {
  const where = `at offset ${torn.offset}`;
  return `cut the torn tail of ${name} ${where}: expected ${torn.expected}, got ${torn.got}`;
}

function corruptionError(name: string, torn: InvalidRecord, more?: string): StorageCorruption {
  const reason = more === undefined ? '' : ` (${more})`;
  return new StorageCorruption(
    `the log is damaged in ${name} at offset ${torn.offset}: ` +
      `expected ${torn.expected}, got ${torn.got}${reason}. This node must not start: it would ` +
      'forget what it has promised. Restore the file, or replace the node by a new member',
  );
}
