import { setTimeout as sleep } from 'node:timers/promises';
import type { HostFaults } from '../../../core/faults/host-faults.ts';
import type { Disk, DiskFile } from '../wal/disk.ts';

export interface DiskFaults {
  current(): HostFaults;
  /** Consumes one pending sync failure, and returns whether there was one. */
  takeFailure(): boolean;
  onHit(): void;
  /** Kills the process immediately. */
  die(): void;
}

/**
 * Wraps a disk for fault injection. Appends are buffered in this process until they are synced,
 * like the kernel's page cache, so SIGKILL simulates power loss without privileges. File names are
 * durable immediately.
 */
export function withDiskFaults(disk: Disk, faults: DiskFaults): Disk {
  return {
    ...disk,
    create: async (name) => bufferUntilSync(await disk.create(name), faults),
    open: async (name) => bufferUntilSync(await disk.open(name), faults),
  };
}

function bufferUntilSync(file: DiskFile, faults: DiskFaults): DiskFile {
  const cache: Uint8Array[] = [];
  const take = (): Buffer => Buffer.concat(cache.splice(0));
  const write = async (bytes: Uint8Array): Promise<void> => {
    if (bytes.length > 0) await file.append(bytes);
  };
  return {
    append(bytes) {
      cache.push(Buffer.from(bytes));
      return Promise.resolve();
    },
    async truncate(lengthBytes) {
      await write(take());
      await file.truncate(lengthBytes);
    },
    async sync() {
      await applyDiskFault(faults);
      const bytes = take();
      const { tear } = faults.current();
      if (tear !== null && bytes.length > 1) {
        await write(bytes.subarray(0, Math.max(1, Math.floor(tear * bytes.length))));
        faults.onHit();
        faults.die();
        return;
      }
      if (faults.takeFailure()) {
        // As on Linux, the pages are marked clean, so the next sync succeeds without writing them.
        await write(bytes.fill(0));
        throw injectedError('EIO', 'i/o error', faults);
      }
      await write(bytes);
      await file.sync();
    },
    async close() {
      await write(take());
      await file.close();
    },
  };
}

async function applyDiskFault(faults: DiskFaults): Promise<void> {
  const { slowMs, full, readOnly } = faults.current().disk;
  if (full) throw injectedError('ENOSPC', 'no space left on device', faults);
  if (readOnly === true) throw injectedError('EROFS', 'read-only file system', faults);
  if (slowMs === 0) return;
  faults.onHit();
  await sleep(slowMs);
}

function injectedError(code: string, text: string, faults: DiskFaults): Error {
  faults.onHit();
  return Object.assign(new Error(`${code}: ${text}`), { code });
}
