import { describeUnrecognized } from '../../checkers/formats/mapping/findings.ts';
import type { ReadDiagnostics, CheckOutcome } from './check-request.ts';

/**
 * Returns an `unknown` result if parts of the history were not recognized, and otherwise null. No
 * verdict on a history that may have been misread can be trusted, whether valid or invalid.
 */
export function rejectUnrecognized(
  { unrecognized, notes }: ReadDiagnostics,
  operations: number,
): CheckOutcome | null {
  // A stream may be read twice.
  const problems = new Map(unrecognized.map((each) => [describeUnrecognized(each), each]));
  const [summary, ...others] = problems.keys();
  if (summary === undefined) return null;
  const details = { unrecognized: [...problems.values()].map((problem) => ({ ...problem })) };
  return {
    chosen: null,
    verdict: { checker: 'input', valid: 'unknown', summary, details },
    operations,
    notes: [...others, ...new Set(notes)],
  };
}
