import type { PlantedBugEntry } from '../../../../core/protocol/bug.ts';
import type { Disk } from '../disk.ts';
import type { OpenedWal, WalOptions } from '../wal.ts';

export type OpenWal = (options: WalOptions) => Promise<OpenedWal>;

/** A planted bug in the write-ahead log, implemented as a wrapper around the correct one. */
export interface WalBug extends PlantedBugEntry {
  readonly plant: (open: OpenWal) => OpenWal;
}

/**
 * Returns a function that plants a bug in the write-ahead log by opening it on a disk that `wrap`
 * has modified.
 */
export function wrapDisk(wrap: (disk: Disk) => Disk): WalBug['plant'] {
  return (open) => (options) => open({ ...options, disk: wrap(options.disk) });
}
