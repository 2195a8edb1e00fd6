// What all outputs show of a list of requests: the grid of pairs, and the rows of a finding.
import { oneLine } from '../markup/one-line.ts';
import { shorten } from '../../core/visible-text.ts';
import type { Column, Table } from '../table.ts';
import type { Mark } from '../verdict-marks.ts';
import type { Comparison, RequestFinding } from '../../core/run/exploration.ts';

const marks: Readonly<Record<Comparison['parts'][number]['result'], Mark>> = {
  valid: { text: '✓', tone: 'good' },
  invalid: { text: '✗', tone: 'bad' },
  unknown: { text: '?', tone: 'unsure' },
  warning: { text: '!', tone: 'unsure' },
  accepted: { text: 'a', tone: 'unsure' },
  note: { text: 'n', tone: 'good' },
};

export const gridLegend = [
  ...Object.entries(marks).map(([result, { text }]) => `${text} ${result}`),
  '· not run (no conflict)',
].join(', ');

/** Has a row and a numbered column for each request, and a column for its faults. */
export function tabulatePairs({ requests, parts, responses }: Comparison): Table<string> {
  const createColumn = (title: string, ...others: readonly string[]): Column<string> => ({
    title,
    kind: 'label',
    cell(request) {
      const part = parts.find(
        (each) => each.requests.toSorted().join() === [request, ...others].sort().join(),
      );
      return part === undefined ? '·' : marks[part.result];
    },
  });
  return {
    rows: requests,
    columns: [
      {
        title: 'request',
        kind: 'header',
        cell: (request) => `${requests.indexOf(request) + 1} ${request}`,
      },
      ...requests.map((other, at) => createColumn(`${at + 1}`, other)),
      createColumn('faults'),
      {
        title: 'response',
        kind: 'label',
        shown: 'if used',
        cell: (request) => shorten(responses?.[request] ?? '', 40),
      },
    ],
  };
}

/** Formats the rows of a finding as a diff against the nearest serial run, and how to silence it. With `maxRows`, it has only that many of each difference. */
export function formatFinding(
  { id, level, subjects, rows }: RequestFinding,
  width: number,
  maxRows = Infinity,
): readonly string[] {
  const ignore = subjects.length === 0 ? '' : `, or ignore: ['${subjects.join("', '")}']`;
  const advice = `to allow   ${oneLine(`accept: ['${id}'] if it is known${ignore}`, Infinity)}`;
  const ending = level === 'invalid' || level === 'warning' ? [advice] : [];
  if (rows === undefined) return ending;
  const { order, common, missing, extra } = rows;
  const format = (label: string, lines: readonly string[]) =>
    lines.slice(0, maxRows).map((line) => `${label.padEnd(10)} ${shorten(line, width)}`);
  return [
    ...format('expected', [
      order.length === 0
        ? 'the prepared state'
        : `the outcome of ${order.join(', then ')}, which is the nearest serial order`,
    ]),
    ...format('  in both', maxRows === Infinity ? common : []),
    ...format('- missing', missing),
    ...format('+ extra', extra),
    ...ending,
  ];
}

export function formatNotCompared({
  notCompared: { ignored, generated, roles },
}: Comparison): string {
  return [
    'files and the memory of processes',
    'jobs that take over a second',
    ...(roles.length > 0 ? [`the keys of ${roles.join(', ')}, which were restored`] : []),
    ...(ignored.length > 0 ? [`${ignored.join(', ')} (ignored)`] : []),
    ...(generated.length > 0 ? [`the generated values of ${generated.join(', ')}`] : []),
  ].join('; ');
}
