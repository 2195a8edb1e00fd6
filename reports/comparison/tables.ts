import type { Table, Column } from '../table.ts';
import type { ComparedMetric, Comparison, GateOutcome } from './comparison.ts';
import { describeRowCell, markGate, markMetric, numberColumns } from './format.ts';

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
export function buildChangeTable({ rows, things }: Comparison): Table<ComparedMetric> {
  const describeGroup = (row: ComparedMetric): string =>
    [things.length > 2 ? row.thing : '', describeRowCell(row)]
      .filter((part) => part !== '')
      .join(', ');
  return {
    rows,
    columns: [metricColumn, ...numberColumns, outcomeColumn],
    group: { title: 'measured', cell: describeGroup },
  };
}

/** Builds the table of gates, with up to `maxReasons` reasons for each. */
export function buildGateTable({ gates }: Comparison, maxReasons: number): Table<GateOutcome> {
  return {
    rows: gates,
    columns: [
      { title: 'gate', kind: 'header', cell: ({ text }) => text },
      { title: 'outcome', kind: 'label', cell: markGate },
      {
        title: 'reason',
        kind: 'text',
        cell: ({ reasons }) => reasons.slice(0, maxReasons).join('; '),
      },
    ],
  };
}
