import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../markup/visible.ts';
import { type Column, textTable } from '../text-table.ts';
import type { Comparison, ComparedMetric } from './comparison.ts';
import { formatRanking, listOtherFindings } from './findings.ts';
import {
  describeConfidence,
  describeRowCell,
  formatRowNumbers,
  markGate,
  markMetric,
  numberColumns,
} from './format.ts';

export interface ComparisonTextOptions {
  /** Whether to use terminal colors. Default: false. */
  readonly color?: boolean;
}

const colorCodes = { good: 32, bad: 31, unsure: 33, none: 0 } as const;

/** Formats the conclusion of a comparison: its summary, the other findings and the ranking. */
function formatConclusion(comparison: Comparison): string {
  return [comparison.reason, ...listOtherFindings(comparison), formatRanking(comparison) ?? []]
    .flat()
    .map((line) => oneLine(line, 500))
    .join('\n');
}

/** Formats a comparison for the terminal: summary, table, gates, warnings and method. */
export function formatComparison(
  comparison: Comparison,
  { color = false }: ComparisonTextOptions = {},
): string {
  const { things, rows, gates, warnings, basis } = comparison;
  const [baseline, ...candidates] = things;
  return [
    formatConclusion(comparison),
    '',
    `baseline  ${formatResult(baseline)}`,
    ...candidates.map((each) => `against   ${formatResult(each)}`),
    '',
    table(rows, { color, named: candidates.length > 1 }),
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
  return `${shorten(result.label, 120)}  (${result.valid}, ${result.startedAt.slice(0, 16).replace('T', ' ')}${runs})`;
}

interface TableOptions {
  readonly color: boolean;
  readonly named: boolean;
}

const columns: readonly Column[] = [
  { title: 'metric' },
  ...numberColumns.map((title) => ({ title, right: true })),
  { title: 'outcome' },
];

/** Formats one table, with a heading line above the rows of each candidate and cell. */
function table(rows: readonly ComparedMetric[], { color, named }: TableOptions): string {
  if (rows.length === 0) return 'no metric was measured in both';
  const cells = rows.map((row) => [row.figure, ...formatRowNumbers(row), markMetric(row).text]);
  const [header, ...lines] = textTable(columns, cells, Infinity).split('\n');
  const headings = rows.map((row) =>
    [named ? shorten(row.thing, 60) : '', describeRowCell(row)]
      .filter((part) => part !== '')
      .join(', '),
  );
  const body = rows.flatMap((row, at) => [
    ...(headings[at] === (headings[at - 1] ?? '') ? [] : [`── ${headings[at] ?? ''}`]),
    color ? paint(lines[at] ?? '', row) : lines[at],
  ]);
  return [header, ...body].join('\n');
}

/** Colors the outcome in a row's line. */
function paint(line: string, row: ComparedMetric): string {
  const { text, tone } = markMetric(row);
  const at = line.lastIndexOf(text);
  return `${line.slice(0, at)}\u{1b}[1;${colorCodes[tone]}m${line.slice(at)}\u{1b}[0m`;
}
