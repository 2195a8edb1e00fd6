/** The faults that have met one kind of a simulated program's calls on its files. */
export interface CallKindCoverage {
  /** Such as `sync of /data/snapshot-*.tmp`, or `truncation of /data/log during a start`. */
  readonly kind: string;
  readonly powerLosses: number;
  /** Absent if Linux gives such a call no error of the disk. */
  readonly errors?: number;
}

/** The kinds of calls at which one run aims. The runs of a round have each kind exactly once between them. */
export interface Sweep {
  /** Each round divides the kinds in another way. */
  readonly round: number;
  /** From 0 to `shares` - 1. */
  readonly share: number;
  readonly shares: number;
}
