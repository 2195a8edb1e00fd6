import type { KeyChoice, Mix } from '../../../core/run/bench.ts';

/** A named benchmark workload: its operation ratios and key distribution. */
export interface MixEntry extends Mix {
  /** The default key distribution. */
  readonly distribution: KeyChoice['distribution'];
}

/**
 * The core workloads of YCSB (Cooper et al., "Benchmarking cloud serving systems with YCSB", SoCC
 * 2010, section 4), adapted to a key-value store. A record is one value rather than ten fields. If the
 * client has no scan, a sequence of reads of consecutive keys takes its place. A modify is a read
 * followed by a write of the same key, which is not atomic in YCSB either.
 */
export const mixes: readonly MixEntry[] = [
  // Update heavy: half reads, half writes.
  { name: 'ycsb-a', distribution: 'zipf', shares: { read: 0.5, write: 0.5 } },
  // Read mostly: 95 % reads, 5 % writes.
  { name: 'ycsb-b', distribution: 'zipf', shares: { read: 0.95, write: 0.05 } },
  // Reads only.
  { name: 'ycsb-c', distribution: 'zipf', shares: { read: 1 } },
  // Read latest: 95 % reads of new keys, 5 % inserts.
  { name: 'ycsb-d', distribution: 'latest', shares: { read: 0.95, insert: 0.05 } },
  // Short ranges: 95 % scans of up to 100 keys; 5 % inserts.
  { name: 'ycsb-e', distribution: 'zipf', shares: { scan: 0.95, insert: 0.05 } },
  // Read, modify, write: half reads, half a read and then a write of the same key.
  { name: 'ycsb-f', distribution: 'zipf', shares: { read: 0.5, modify: 0.5 } },
];

/** Creates a mix of reads and writes with the given fraction of reads. */
export function createReadWriteMix(readRatio: number): Mix {
  const shares = { read: readRatio, write: 1 - readRatio };
  const used = Object.entries(shares).filter(([, share]) => share > 0);
  return { name: `r${readRatio}`, shares: Object.fromEntries(used) };
}
