// Results of earlier versions have some facts only in their summaries. This module reads them from
// there. A current verdict has them in its details, so its wording is free to change.
import type { Verdict } from './verdict.ts';

/** Removes the guarantees that were appended to the summary of an invalid verdict. */
export function omitGuarantees(verdict: Verdict): Verdict {
  const [summary = ''] = verdict.summary.split(/ \(guarantee checked: |; a weaker guarantee /u, 1);
  return { ...verdict, summary };
}

/** Returns the first kind in the counts that end a summary, as in `(lost: 2, stale: 1)`. */
export function findFirstCountedKind({ summary }: Verdict): string | undefined {
  return /\(([\w-]+): \d+(?:, [\w-]+: \d+)*\)$/u.exec(summary)?.[1];
}

/** Finds the example that a verdict without `worstKind` quotes. */
export function findQuotedExample<Example extends { field: string; summary: string }>(
  verdict: Verdict,
  examples: readonly Example[],
): Example | undefined {
  return (
    // One cycle can be an example of several anomalies. The summary names one of them.
    examples.find(({ field, summary }) => verdict.summary.includes(`${field}: ${summary}`)) ??
    examples.find(({ summary }) => verdict.summary.includes(summary))
  );
}
