import { cell, table } from '../markup/markdown-text.ts';
import type { Comparison, ComparedMetric } from './comparison.ts';
import { chooseTone, listOtherFindings } from './findings.ts';
import {
  describeConfidence,
  describeRowCell,
  formatRowNumbers,
  markGate,
  markMetric,
  numberColumns,
} from './format.ts';

/**
 * Row limit for a pull request comment. Significant differences come first, so they are not cut
 * off.
 */
const maxRows = 40;

/** Renders a comparison as Markdown, for CI job summaries and pull request comments. */
export function renderComparisonMarkdown(comparison: Comparison): string {
  const { things, gates, warnings, basis, reason } = comparison;
  const [baseline, ...candidates] = things;
  const sign = { valid: '✅', unknown: '❔', invalid: '❌' }[chooseTone(comparison)];
  const parts = [
    `## ${sign} ${cell(reason, 500)}`,
    ...listOtherFindings(comparison).map((each) => cell(each, 500)),
    `Baseline ${cell(baseline?.label ?? '')} against ${candidates.map(({ label }) => cell(label)).join(', ')}.`,
    table(
      ['gate', 'outcome', 'reason'],
      gates.map((gate) => [gate.text, markGate(gate).text, gate.reasons.slice(0, 3).join('; ')]),
    ),
    ...rowTables(comparison),
    ...(warnings.length === 0
      ? []
      : [
          warnings
            .slice(0, 20)
            .map((each) => `- ${cell(each, 500)}`)
            .join('\n'),
        ]),
    `${cell(basis, 1000)} ${describeConfidence(comparison)}`,
  ];
  return `${parts.filter((part) => part !== '').join('\n\n')}\n`;
}

function rowTables({ rows, things }: Comparison): readonly string[] {
  const shown = rows.filter(({ verdict }) => verdict === 'better' || verdict === 'worse');
  const others = rows.filter((row) => !shown.includes(row));
  const named = things.length > 2;
  const all = rowTable(others.slice(0, maxRows), named);
  const rest = others.length - maxRows;
  const left = rest > 0 ? `\n\n…and ${rest} more without a significant difference.` : '';
  return [
    rowTable(shown.slice(0, 2 * maxRows), named),
    all === ''
      ? ''
      : shown.length === 0
        ? `${all}${left}`
        : `<details><summary>${others.length} without a significant difference</summary>\n\n${all}${left}\n\n</details>`,
  ];
}

function rowTable(rows: readonly ComparedMetric[], named: boolean): string {
  return table(
    [...(named ? ['against'] : []), 'measured', 'metric', ...numberColumns, 'outcome'],
    rows.map((row) => [
      ...(named ? [row.thing] : []),
      row.cell === '' ? 'the run' : describeRowCell(row),
      row.figure,
      ...formatRowNumbers(row),
      markMetric(row).text,
    ]),
  );
}
