import type { StackFrame } from '../simulation/stacks.ts';

/** What Go's race detector or a sanitizer has reported. */
export interface DetectorReport {
  /** In the detector's words, such as `data race` or `heap-use-after-free`. */
  readonly kind: string;
  /** The accesses that conflict, in the order of the report. There is at least one. */
  readonly accesses: readonly ReportedAccess[];
}

export interface ReportedAccess {
  /** Such as `write`, `previous read` or `free`. Empty if the report does not say. */
  readonly action: string;
  /** Innermost call first. */
  readonly stack: readonly StackFrame[];
  /** The text of the line of the first frame that is the program's `own`. Absent if dtest could not read it. */
  readonly source?: string;
}
