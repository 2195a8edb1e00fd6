import type { Durable } from '../../../core/protocol/protocol.ts';
import { messageOf } from '../../../core/message-of.ts';
import { encodePayload } from '../../../core/wire/frame-payload.ts';
import { type Disk, StorageFailure } from './disk.ts';
import { type WriterStats, type LogWriter, openLogWriter } from './log-writer.ts';
import { recover } from './recovery.ts';

/**
 * A write-ahead log with group commit: all persists requested while the disk is busy share one
 * write and one sync. Persists and compactions are numbered from 1 in call order, starting when the
 * log is opened.
 */
export interface Wal {
  /** Encodes the records before it returns, so that the caller may change them afterwards. */
  persist(records: readonly unknown[]): void;
  /** Atomically replaces everything persisted so far. */
  compact(snapshot: unknown, records: readonly unknown[]): void;
  /** Resolves when all pending writes are durable and the file is closed. */
  close(): Promise<void>;
  /** Returns the number of bytes that are not durable yet. */
  waitingBytes(): number;
  stats(): WalStats;
}

export interface WalOptions {
  readonly disk: Disk;
  /** The size at which a segment is closed and the next one started. */
  readonly segmentBytes: number;
  /**
   * Reports that all persists up to this number are durable. Numbers increase, and may be skipped.
   */
  readonly onDurable: (number: number) => void;
  /** Reports a disk failure. Nothing more is written, and the node must stop. */
  readonly onFailure: (failure: StorageFailure) => void;
}

export interface WalStats extends WriterStats {
  /** Bytes and persists that are not durable yet. */
  readonly waitingBytes: number;
  readonly waitingPersists: number;
  readonly persists: number;
  /** Group commits, each with one write and one sync. */
  readonly batches: number;
  readonly maxBatchPersists: number;
  readonly compactions: number;
}

export interface OpenedWal {
  readonly wal: Wal;
  readonly durable: Durable;
  /** Log messages about what recovery truncated or removed. */
  readonly notes: readonly string[];
}

/** Limits a batch, so that memory use and sync time stay bounded. */
const maxBatchBytes = 8 << 20;

/** Recovers and opens the log. Throws `StorageCorruption` or the disk's error. */
export async function openWal(options: WalOptions): Promise<OpenedWal> {
  const recovered = await recover(options.disk);
  const writer = await openLogWriter(options.disk, options.segmentBytes, recovered);
  return { wal: createWal(writer, options), durable: recovered.durable, notes: recovered.notes };
}

type Job =
  | { readonly kind: 'persist'; readonly bytes: Uint8Array }
  | { readonly kind: 'compact'; readonly snapshot: Uint8Array; readonly bytes: Uint8Array };

/** The write queue and the state of its consumer. */
interface WriteQueue {
  readonly writer: LogWriter;
  readonly options: WalOptions;
  jobs: Job[];
  waitingBytes: number;
  /** The number of the last durable job. */
  durable: number;
  batches: number;
  maxBatchPersists: number;
  compactions: number;
  /** Settles when the queue is drained. Null while idle. */
  busy: Promise<void> | null;
  failed: boolean;
}

function createWal(writer: LogWriter, options: WalOptions): Wal {
  const queue: WriteQueue = {
    writer,
    options,
    jobs: [],
    waitingBytes: 0,
    durable: 0,
    batches: 0,
    maxBatchPersists: 0,
    compactions: 0,
    busy: null,
    failed: false,
  };
  return {
    persist: (records) => enqueue(queue, { kind: 'persist', bytes: encodePayload(records) }),
    compact(snapshot, records) {
      const bytes = encodePayload(records);
      enqueue(queue, { kind: 'compact', snapshot: encodePayload(snapshot), bytes });
    },
    async close() {
      while (queue.busy !== null) await queue.busy;
      await writer.close();
    },
    waitingBytes: () => queue.waitingBytes,
    stats: () => statsOf(queue),
  };
}

function enqueue(queue: WriteQueue, job: Job): void {
  if (queue.failed) return;
  queue.jobs.push(job);
  queue.waitingBytes += sizeOf(job);
  // Start after the caller's turn, so that its further persists join the batch.
  queue.busy ??= Promise.resolve().then(() => drain(queue));
}

async function drain(queue: WriteQueue): Promise<void> {
  try {
    while (queue.jobs.length > 0) {
      const batch = nextBatch(queue.jobs);
      await write(queue.writer, batch);
      countWrite(queue, batch);
      queue.jobs.splice(0, batch.length);
      queue.waitingBytes -= batch.reduce((sum, job) => sum + sizeOf(job), 0);
      queue.durable += batch.length;
      queue.options.onDurable(queue.durable);
      if (queue.writer.isFull()) await queue.writer.rotate();
    }
  } catch (cause) {
    queue.failed = true;
    queue.options.onFailure(toStorageFailure(cause));
  } finally {
    queue.busy = null;
  }
}

/** Returns consecutive persists up to the size limit, or one compaction. */
function nextBatch(jobs: readonly Job[]): readonly Job[] {
  if (jobs[0]?.kind === 'compact') return jobs.slice(0, 1);
  let bytes = 0;
  const end = jobs.findIndex((job, at) => {
    if (job.kind === 'compact' || (at > 0 && bytes > maxBatchBytes)) return true;
    bytes += job.bytes.length;
    return false;
  });
  return end < 0 ? jobs.slice() : jobs.slice(0, end);
}

function write(writer: LogWriter, batch: readonly Job[]): Promise<void> {
  const first = batch[0];
  if (first?.kind === 'compact') return writer.compact(first.snapshot, first.bytes);
  return writer.append(batch.map((job) => job.bytes));
}

function countWrite(queue: WriteQueue, batch: readonly Job[]): void {
  if (batch[0]?.kind === 'compact') {
    queue.compactions++;
    return;
  }
  queue.batches++;
  queue.maxBatchPersists = Math.max(queue.maxBatchPersists, batch.length);
}

function sizeOf(job: Job): number {
  return job.bytes.length + (job.kind === 'compact' ? job.snapshot.length : 0);
}

function toStorageFailure(cause: unknown): StorageFailure {
  const reason = messageOf(cause);
  const advice =
    (cause as { readonly code?: unknown } | null)?.code === 'ENOSPC'
      ? 'free some space, then start it again'
      : 'check the disk, then start it again';
  return new StorageFailure(
    `expected the disk to take and keep what is written, got ${reason}. The node stops, because ` +
      `nothing more can be promised; ${advice}`,
    { cause },
  );
}

function statsOf(queue: WriteQueue): WalStats {
  const { waitingBytes, jobs, durable, batches, maxBatchPersists, compactions } = queue;
  return {
    waitingBytes,
    waitingPersists: jobs.length,
    persists: durable,
    batches,
    maxBatchPersists,
    compactions,
    ...queue.writer.stats(),
  };
}
