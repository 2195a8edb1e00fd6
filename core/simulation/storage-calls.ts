/** The faults that have met one kind of a simulated program's calls on its files. */
export interface CallKindCoverage {
  /** Such as `sync of /data/snapshot-*.tmp`, or `truncation of /data/log during a start`. */
  readonly kind: string;
  readonly powerLosses: number;
  /** Absent if Linux gives such a call no error of the disk. */
  readonly errors?: number;
}
