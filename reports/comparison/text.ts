import { formatStartTime } from '../format.ts';
import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../markup/visible.ts';
import { formatTextTable } from '../table.ts';
import type { Comparison } from './comparison.ts';
import { formatRanking, listOtherFindings } from './findings.ts';
import { describeConfidence, markGate } from './format.ts';
import { buildChangeTable } from './tables.ts';

/** Formats the conclusion of a comparison: its summary, the other findings and the ranking. */
function formatConclusion(comparison: Comparison): string {
  return [comparison.reason, ...listOtherFindings(comparison), formatRanking(comparison) ?? []]
    .flat()
    .map((line) => oneLine(line, 500))
    .join('\n');
}

/** Formats a comparison for the terminal: summary, table, gates, warnings and method. */
export function formatComparison(comparison: Comparison, { color = false } = {}): string {
  const { things, gates, warnings, basis } = comparison;
  const [baseline, ...candidates] = things;
  return [
    formatConclusion(comparison),
    '',
    `baseline  ${formatResult(baseline)}`,
    ...candidates.map((each) => `against   ${formatResult(each)}`),
    '',
    formatTextTable(buildChangeTable(comparison), { color }) || 'no metric was measured in both',
    ...(gates.length === 0 ? [] : ['']),
    ...gates.flatMap((gate) => [
      `gate  ${oneLine(gate.text, 100)}  ${markGate(gate).text}`,
      ...gate.reasons.slice(0, 10).map((each) => `        ${oneLine(each, 300)}`),
    ]),
    ...(warnings.length === 0 ? [] : ['']),
    ...warnings.slice(0, 20).map((each) => `note: ${oneLine(each, 500)}`),
    '',
    oneLine(basis, 1000),
    describeConfidence(comparison),
  ].join('\n');
}

function formatResult(result: Comparison['things'][number] | undefined): string {
  if (result === undefined) return '';
  const runs = result.paths.length > 1 ? `, ${result.paths.length} runs` : '';
  return `${shorten(result.label, 120)}  (${result.valid}, ${formatStartTime(result.startedAt)}${runs})`;
}
