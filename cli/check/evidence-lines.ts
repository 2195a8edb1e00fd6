import type { CheckedFile } from '../../commands/check/check-source.ts';
import { historyOf } from '../../core/history/history.ts';
import { explain } from '../../reports/explanation/explain.ts';
import { formatExplanation } from '../../reports/explanation/text.ts';

/**
 * Formats the steps that explain an invalid verdict. If the history was not kept in memory, they
 * come from the verdict's evidence alone.
 */
export function formatEvidenceLines({
  verdict,
  explanation,
}: Pick<CheckedFile, 'verdict' | 'explanation'>): string[] {
  const text = formatExplanation(
    explanation ?? explain({ history: historyOf([]), results: { verdict } }),
  );
  return text === '' ? [] : text.split('\n');
}
