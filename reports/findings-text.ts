import type { Findings } from './evidence/findings.ts';
import { count } from './format.ts';
import { shorten } from './markup/visible.ts';

/** Examples printed per kind of finding. `results.json` contains the others. */
const maxExamples = 3;

/**
 * Formats the count of one kind of anomaly that a checker found, followed by its worst examples.
 */
export function formatFindings({ kind, total, words }: Findings): string[] {
  const shown = words.slice(0, maxExamples);
  const hidden = total - shown.length;
  return [
    `${shorten(kind, 60)}: ${count(total)}`,
    ...shown.map((each) => `  ${shorten(each, 300)}`),
    ...(hidden > 0 ? [`  and ${count(hidden)} more`] : []),
  ];
}
