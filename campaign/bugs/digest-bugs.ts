// The bugs of one run, in the form that a campaign keeps.
import type { History } from '../../core/history/history.ts';
import type { Results } from '../../core/run/run.ts';
import type { Bug } from '../../diagnosis/bugs/identity.ts';
import { listBugs, listEarlierFaults } from '../../diagnosis/bugs/run-bugs.ts';

export interface DigestBug extends Bug {
  /** The violation, with nodes, values and times. Absent if it has no cause. */
  readonly reason?: string;
  /** The distinct faults that had begun before it showed. Absent in older results. */
  readonly faults?: readonly string[];
}

/** `format` prepares a sentence for a digest. */
export function digestBugs(
  { results, history }: { readonly results: Results; readonly history: History },
  format: (text: string) => string,
): readonly DigestBug[] {
  return listBugs(results).map((bug) => {
    const { identity, title, cause } = bug;
    const earlier = listEarlierFaults(history, bug);
    return {
      identity,
      title,
      ...(cause && { reason: format(cause.violation.summary) }),
      faults: [...new Set(earlier)].sort(),
    };
  });
}
