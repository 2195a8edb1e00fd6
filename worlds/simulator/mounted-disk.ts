import type { DiskFault } from '../../core/cluster/cluster.ts';
import type { DiskBehavior } from '../../core/simulation/environment.ts';
import type { Rng } from '../../core/math/rng.ts';
import type { Disk, DiskFile } from '../../bundled/server/wal/disk.ts';
import { sampleMs } from './environment.ts';
import type { Drive, FileId } from './drive.ts';

/** Options for one process's view of a drive, in which operations take time and may fail. */
export interface MountOptions {
  readonly drive: Drive;
  readonly conditions: DiskBehavior;
  readonly rng: Rng;
  readonly health: DiskHealth;
  /**
   * Returns whether the process has exited. After a power failure, it may still have pending
   * promises.
   */
  readonly isOver: () => boolean;
  /** Runs the action after the delay, unless the process has exited by then. */
  after(delayMs: number, act: () => void): void;
  /** Called after every completed file sync. */
  readonly onSync: () => void;
  /** Called with all appended bytes. */
  readonly onAppend: (bytes: Uint8Array) => void;
  readonly onFileChange?: ((change: FileChange) => void) | undefined;
}

/** A file operation other than an append. */
export type FileChange = 'created' | 'truncated' | 'renamed' | 'removed';

/** The disk's current fault, and the calls that faults have affected. */
export interface DiskHealth {
  fault: DiskFault;
  failedCalls: number;
  slowCalls: number;
}

/** Returns whether the disk's fault makes a write fail, and counts that. */
export function rejectsWrite(health: DiskHealth): boolean {
  if (health.fault.full) health.failedCalls++;
  return health.fault.full;
}

/** Returns by how much the disk's fault delays a sync, and counts that. */
export function delaySyncMs(health: DiskHealth): number {
  if (health.fault.slowMs > 0) health.slowCalls++;
  return health.fault.slowMs;
}

/**
 * Mounts a drive for one process. Only syncs take time; all other operations use the page cache.
 * Operations of an exited process are ignored.
 */
export function mountDisk(options: MountOptions): Disk {
  const { drive, onFileChange } = options;
  return {
    // Absolute paths are the files of an async node.
    list: () => runNow(options, () => drive.names().filter((name) => !name.startsWith('/'))),
    read: (name, fromOffset = 0) => asSingleChunk(drive.read(name, fromOffset)),
    create: (name) =>
      runNow(options, () => {
        drive.create(name);
        onFileChange?.('created');
        return openFile(options, name);
      }),
    open: (name) => runNow(options, () => openFile(options, name)),
    rename: (from, to) =>
      runNow(options, () => {
        drive.rename(from, to);
        onFileChange?.('renamed');
      }),
    remove: (name) =>
      runNow(options, () => {
        drive.remove(name);
        onFileChange?.('removed');
      }),
    syncDirectory: () => runAfterSyncDelay(options, () => drive.syncNames()),
  };
}

function openFile(options: MountOptions, name: string): DiskFile {
  const { drive, health, onFileChange } = options;
  const file = drive.open(name);
  return {
    append: (bytes) =>
      runNow(options, () => {
        if (rejectsWrite(health)) throw new Error('ENOSPC: no space left on device');
        drive.append(file, bytes);
        options.onAppend(bytes);
      }),
    truncate: (lengthBytes) =>
      runNow(options, () => {
        drive.truncate(file, lengthBytes);
        onFileChange?.('truncated');
      }),
    sync: () =>
      runAfterSyncDelay(options, () => {
        if (!syncFile(drive, file, health)) throw new Error('EIO: input/output error');
        options.onSync();
      }),
    close: () => Promise.resolve(),
  };
}

/** Syncs a file, unless the disk's fault makes that fail. Returns whether it succeeded. */
export function syncFile(drive: Drive, file: FileId, health: DiskHealth): boolean {
  const { fault } = health;
  if (fault.failingSyncs === 0) {
    drive.sync(file);
    return true;
  }
  health.fault = { ...fault, failingSyncs: fault.failingSyncs - 1 };
  health.failedCalls++;
  drive.failSync(file);
  return false;
}

/**
 * Runs the operation immediately, and rejects if it throws. Never settles if the process has
 * exited.
 */
function runNow<Result>({ isOver }: MountOptions, act: () => Result): Promise<Result> {
  return new Promise((resolve) => {
    if (!isOver()) resolve(act());
  });
}

/** Runs the operation after the sync delay. Never settles if the process exits first. */
function runAfterSyncDelay(options: MountOptions, act: () => void): Promise<void> {
  const { conditions, health, rng } = options;
  return new Promise((resolve, reject) => {
    options.after(sampleMs(conditions.syncMs, rng) + delaySyncMs(health), () => {
      try {
        act();
        resolve();
      } catch (error) {
        reject(error instanceof Error ? error : new Error(String(error)));
      }
    });
  });
}

async function* asSingleChunk(bytes: Uint8Array): AsyncIterable<Uint8Array> {
  if (bytes.length > 0) yield await Promise.resolve(bytes);
}
