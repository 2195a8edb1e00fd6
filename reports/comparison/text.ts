import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../markup/visible.ts';
import { type Column, textTable } from '../text-table.ts';
import type { Comparison, ComparedMetric } from './comparison.ts';
import { formatEstimate, formatMetric, gateSigns, formatInterval, verdictSigns } from './format.ts';

export interface ComparisonTextOptions {
  /** Whether to use terminal colors. Default: false. */
  readonly color?: boolean;
}

const codes = { better: 32, worse: 31, 'no difference shown': 0, untold: 33 } as const;

/** Formats a comparison for the terminal: summary, table, gates, warnings and method. */
export function formatComparison(
  comparison: Comparison,
  { color = false }: ComparisonTextOptions = {},
): string {
  const { things, rows, gates, warnings, basis, reason } = comparison;
  const [baseline, ...candidates] = things;
  return [
    reason,
    '',
    `baseline  ${formatResult(baseline)}`,
    ...candidates.map((each) => `against   ${formatResult(each)}`),
    '',
    table(rows, { color, named: candidates.length > 1 }),
    ...(gates.length === 0 ? [] : ['']),
    ...gates.flatMap(({ text, outcome, reasons }) => [
      `gate  ${oneLine(text, 100)}  ${gateSigns[outcome]}`,
      ...reasons.slice(0, 10).map((each) => `        ${oneLine(each, 300)}`),
    ]),
    ...(warnings.length === 0 ? [] : ['']),
    ...warnings.slice(0, 20).map((each) => `note: ${oneLine(each, 500)}`),
    '',
    oneLine(basis, 1000),
    `The intervals hold simultaneously with ${Math.round(100 * comparison.confidence)} % confidence.`,
    ...(rows.some(isWide) ? [widthHint[comparison.kind]] : []),
  ].join('\n');
}

const widthHint = {
  benches:
    'The intervals are wide, because the rounds differ more than the systems do. More --rounds or a quieter machine make them narrower.',
  runs: 'The intervals are wide, because the blocks of each run differ more than the runs do. Longer runs, or several joined by commas, make them narrower.',
} as const;

function isWide({ change }: ComparedMetric): boolean {
  if (change?.kind !== 'percent') return false;
  return change.high === null || change.high > widePercent;
}

/** An interval that extends beyond three times the baseline is barely informative. */
const widePercent = 200;

function formatResult(result: Comparison['things'][number] | undefined): string {
  if (result === undefined) return '';
  const runs = result.paths.length > 1 ? `, ${result.paths.length} runs` : '';
  return `${shorten(result.label, 120)}  (${result.valid}, ${result.startedAt.slice(0, 16).replace('T', ' ')}${runs})`;
}

interface TableOptions {
  readonly color: boolean;
  readonly named: boolean;
}

function table(rows: readonly ComparedMetric[], { color, named }: TableOptions): string {
  if (rows.length === 0) return 'no metric was measured in both';
  const hasCells = rows.some(({ cell }) => cell !== '');
  const columns: Column[] = [
    ...(named ? [{ title: 'against' }] : []),
    ...(hasCells ? [{ title: 'measured' }] : []),
    { title: 'metric' },
    ...['before', 'after', 'change', 'interval', 'rounds'].map((title) => ({ title, right: true })),
    { title: 'verdict' },
  ];
  const lines = textTable(
    columns,
    rows.map((row) => [
      ...(named ? [shorten(row.thing, 60)] : []),
      ...(hasCells ? [shorten(row.cell, 60)] : []),
      row.figure,
      formatMetric(row.baseline, row.unit),
      formatMetric(row.candidate, row.unit),
      formatEstimate(row.change),
      formatInterval(row.change),
      formatRounds(row),
      verdictSigns[row.verdict],
    ]),
  ).split('\n');
  if (!color) return lines.join('\n');
  return lines.map(paint).join('\n');
}

/** Formats the number of rounds, as `baseline/candidate` if the two differ. */
export function formatRounds({ rounds: { baseline, candidate } }: ComparedMetric): string {
  return baseline === candidate ? String(baseline) : `${baseline}/${candidate}`;
}

/** Colors the verdict at the end of a line. */
function paint(line: string): string {
  for (const [verdict, sign] of Object.entries(verdictSigns)) {
    const code = codes[verdict as keyof typeof codes];
    if (code === 0 || !line.endsWith(sign)) continue;
    return `${line.slice(0, -sign.length)}\u{1b}[1;${code}m${sign}\u{1b}[0m`;
  }
  return line;
}
