// The bugs of one run, in the form that a campaign keeps.
import type { History } from '../../../core/history/history.ts';
import {
  type RunBug,
  type ShownBug,
  listEarlierFaults,
  toShownBug,
} from '../../../diagnosis/bugs/run-bugs.ts';

export interface DigestBug extends ShownBug {
  /** The violation, with nodes, values and times. Absent if it has no cause. */
  readonly reason?: string;
  /** The distinct faults that had begun before it showed. Absent if they were not recorded. */
  readonly faults?: readonly string[];
}

/** `format` prepares a sentence for a digest. */
export function digestBugs(
  bugs: readonly RunBug[],
  history: History,
  format: (text: string) => string,
): readonly DigestBug[] {
  return bugs.map((bug) => {
    const faults = [...new Set(listEarlierFaults(history, bug))].sort();
    // The history lacks a crash in the first start, which the cause has.
    const isComplete = faults.length > 0 || (bug.cause?.link.kind ?? 'no-fault') === 'no-fault';
    return {
      ...toShownBug(bug),
      ...(bug.summary !== undefined && { reason: format(bug.summary) }),
      ...(isComplete && { faults }),
    };
  });
}
