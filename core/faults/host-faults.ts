import { type DiskFault, healthyDisk } from '../cluster/cluster.ts';

/** The environment variable that names the file from which the bundled server reads its faults. */
export const hostFaultsVariable = 'DTEST_HOST_FAULTS';

/**
 * The desired fault state. It is passed in a file, which also reaches a paused, dead or partitioned
 * node.
 */
export interface HostFaults {
  /** Incremented with every change. */
  readonly version: number;
  readonly disk: DiskFault;
  /**
   * Only this fraction of the next sync reaches the disk, and the process dies; null for no torn
   * write.
   */
  readonly tear: number | null;
  /** The sum of all jumps of the monotonic clock. */
  readonly jumpedMs: number;
  readonly clockRate: number;
}

export const noHostFaults: HostFaults = {
  version: 0,
  disk: healthyDisk,
  tear: null,
  jumpedMs: 0,
  clockRate: 1,
};

/**
 * Returns the line that the bundled server logs once it has applied the given version of its fault
 * configuration.
 */
export function formatFaultActiveLine(version: number): string {
  return `faults of version ${version} are in force`;
}

/**
 * Returns the line that the bundled server logs for each disk sync that the given version of its
 * fault configuration affects.
 */
export function formatFaultHitLine(version: number): string {
  return `a fault of version ${version} hit a sync`;
}
