import type { DiskFault, Node } from './cluster.ts';

/** Counters of what a fault did, such as `{ lostBytes: 512 }`. They are evidence of its effect. */
export type Tally = Readonly<Record<string, number>>;

/** Adds up named counters, name by name. */
export function sumTallies(all: readonly Tally[]): Tally {
  const sum: Record<string, number> = {};
  for (const [name, count] of all.flatMap((each) => Object.entries(each))) {
    sum[name] = (sum[name] ?? 0) + count;
  }
  return sum;
}

/** The data volume of a node that is a real process. */
export interface Storage {
  /** Why `cutPower` and `setDiskFault` are unsupported here, with the remedy; null if they work. */
  readonly unsupportedReason: string | null;
  /** Kills the node and drops its unsynced writes. With a seed, a random part of them survives. */
  cutPower(tearSeed: number | null): Promise<Tally>;
  /**
   * Replaces the current disk fault, and returns that fault's counters. Healing one may kill the
   * node.
   */
  setDiskFault(diskFault: DiskFault): Promise<Tally>;
  /** Corrupts a file. The node must not be running. Rejects if no file matches. */
  damage(damage: Damage): Promise<{ readonly file: string; readonly bytes: number }>;
  /** Undoes the last damage, unless the file was written since. Resolves with whether it did. */
  repair(): Promise<boolean>;
  /** Deletes all data, and resolves with the number of files. The node must not be running. */
  wipe(): Promise<number>;
  /** Whether the volume has a non-empty file other than logs, lock files and the files that dtest wrote. */
  holdsData(): Promise<boolean>;
  readonly files: DataFiles;
  /** Makes everything durable that was written so far. */
  sync(): Promise<void>;
  /** Writes and syncs a file; rejects where that fails. */
  probe(): Promise<void>;
}

/** The files in a node's data directory. Paths are relative to it, and links are not followed. */
export interface DataFiles {
  /** Lists the paths of all regular files. */
  list(): Promise<string[]>;
  read(path: string): Promise<Uint8Array>;
  /** Replaces or creates a file, with its directories. */
  write(path: string, content: Uint8Array | string): Promise<void>;
  /** Removes a file or a directory. */
  remove(path: string): Promise<void>;
  /** Keeps a copy of the whole directory until the run ends. The node must be paused or killed. */
  save(name?: string): Promise<void>;
  /** Replaces the whole directory with a saved copy. With `defineNemesis`, it kills the node first. */
  restore(name?: string): Promise<void>;
}

export interface Damage {
  readonly kind: 'flip' | 'truncate';
  /** Bits to flip, or bytes to cut off. */
  readonly amount: number;
  /**
   * A path in the node's data directory, with `*` as a wildcard. Default: a file written during the
   * run.
   */
  readonly file?: string;
  readonly seed: number;
}

/**
 * Returns whether the node exposes its storage for disk faults such as power loss and file
 * corruption.
 */
export function hasStorage(node: Node): node is Node & { readonly storage: Storage } {
  return 'storage' in node;
}

/** A node that can be shut down gracefully. */
export interface Stoppable {
  /** Sends SIGTERM, and SIGKILL after `stopGraceMs`. Resolves with whether SIGTERM was enough. */
  stop(): Promise<boolean>;
}

export const stopGraceMs = 10_000;

export type Resource = 'memory' | 'open-files';

/** A node whose use of memory and files can be limited. */
export interface Limited {
  /** Limits the resource to this multiple of its current usage; null lifts the limit. */
  limit(resource: Resource, share: number | null): Promise<void>;
}

/** A node that can run in a second version, on the same data. */
export interface Upgradable {
  /** Selects the version for the next start. The node must not be running. */
  setUpgraded(isUpgraded: boolean): void;
  isUpgraded(): boolean;
}

/** A node that can lose its DNS names while it is dead. */
export interface NameControl {
  /** Called after a kill. Withdraws the names after some kills, and resolves with whether it did. */
  mayWithdrawNames(): Promise<boolean>;
  /** Idempotent. Each start of the node does it too. */
  restoreNames(): Promise<void>;
}

export function hasNames(node: Node): node is Node & NameControl {
  return 'restoreNames' in node;
}

/** A node whose data directory dtest can inspect. */
export interface DataDirectory {
  /** Whether the node has created a file there, other than logs, process ids and lock files. */
  storesData(): Promise<boolean>;
}

/** Returns whether the node can report if it has stored data in its data directory. */
export function hasDataDirectory(node: Node): node is Node & DataDirectory {
  return 'storesData' in node;
}

/** A node whose data can outlive its cluster. */
export interface DataExport {
  /**
   * Moves or copies the data into an empty directory. The node must not be running, and must not be
   * started afterwards. Rejects if the data is larger than `maxBytes`.
   */
  exportData(directory: string, maxBytes: number): Promise<void>;
}

export function canExportData(node: Node): node is Node & DataExport {
  return 'exportData' in node;
}
