import type { Markup } from '../markup/markup.ts';
import { shorten } from '../../core/visible-text.ts';
import { type Table, type Column, renderHtmlTable } from '../table.ts';
import type { ComparedMetric, Comparison, GateOutcome } from '../../core/run/comparison.ts';
import {
  describeRowCell,
  formatRatio,
  listNumberColumns,
  markGate,
  markMetric,
  nameGate,
} from './format.ts';

export const metricColumn: Column<ComparedMetric> = {
  title: 'metric',
  kind: 'header',
  cell: ({ figure }) => figure,
};

export const outcomeColumn: Column<ComparedMetric> = {
  title: 'outcome',
  kind: 'label',
  cell: markMetric,
};

/** Builds the table of changes, grouped by candidate and cell. */
export function buildChangeTable(comparison: Comparison): Table<ComparedMetric> {
  const { rows, things } = comparison;
  const describeGroup = (row: ComparedMetric): string =>
    [things.length > 2 ? row.thing : '', describeRowCell(row)]
      .filter((part) => part !== '')
      .join(', ');
  return {
    rows,
    columns: [metricColumn, ...listNumberColumns(comparison), outcomeColumn],
    group: { title: 'measured', cell: describeGroup },
  };
}

/** Builds the table of each candidate's ratio over all cells, the best first. */
export function buildRankingTable({
  overall = [],
  things,
  kind,
}: Comparison): Table<ComparedMetric> {
  const score = ({ change, better }: ComparedMetric): number =>
    (change?.estimate ?? 0) * (better === 'higher' ? 1 : -1);
  const baseline = shorten(things[0]?.label ?? '', 40);
  const ratio = `${overall[0]?.figure ?? ''} (95 % interval)`;
  return {
    // The periods of a run are not like the cells of a benchmark, and the headline has no mean of them.
    rows: (kind === 'runs' ? [] : overall).toSorted((one, other) => score(other) - score(one)),
    columns: [
      { title: `against ${baseline}`, kind: 'header', cell: ({ thing }) => thing },
      { title: ratio, kind: 'text', cell: formatRatio },
      outcomeColumn,
    ],
  };
}

/** Renders the ranking, if there is one. */
export function renderRanking(comparison: Comparison): Markup | false {
  const table = buildRankingTable(comparison);
  return table.rows.length > 0 && renderHtmlTable(table, { layout: ['narrow', 'stacked'] });
}

/** Builds the table of gates, with up to `maxReasons` reasons for each. */
export function buildGateTable({ gates }: Comparison, maxReasons: number): Table<GateOutcome> {
  return {
    rows: gates,
    columns: [
      { title: 'gate', kind: 'header', cell: nameGate },
      { title: 'outcome', kind: 'label', cell: markGate },
      {
        title: 'reason',
        kind: 'text',
        cell: ({ reasons }) => reasons.slice(0, maxReasons).join('; '),
      },
    ],
  };
}
