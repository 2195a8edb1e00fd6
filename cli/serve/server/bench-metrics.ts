import { digits, duration } from '../../../reports/format.ts';
import type { Entry } from './entry.ts';

/** The metrics that get a column, if any cell has them. */
const columns = [
  'throughput',
  'p50',
  'p90',
  'p99',
  'p99.9',
  'errors',
  'serverCpu',
  'messages',
  'fsyncs',
];

/** A benchmark's metrics as formatted means over its rounds. */
export interface CellTable {
  readonly columns: readonly string[];
  readonly rows: readonly { readonly cell: string; readonly texts: readonly string[] }[];
}

type LabeledMetrics = Pick<Entry, 'metrics' | 'cellLabels'>;

const durations: ReadonlySet<string> = new Set([
  'mean',
  'max',
  'serverCpu',
  'recovery',
  'withoutService',
]);
const maxCells = 500;

/**
 * Builds a table with one row per benchmark configuration and one column per metric, from metrics
 * with names such as `raft n3 c64 throughput`.
 */
export function buildCellTable(entry: LabeledMetrics): CellTable {
  const { metrics } = entry;
  const cells = new Map<string, Map<string, number>>();
  for (const [name, value] of Object.entries(metrics)) {
    const end = name.lastIndexOf(' ');
    const cell = name.slice(0, end);
    const values = cells.get(cell) ?? new Map<string, number>();
    cells.set(cell, values.set(name.slice(end + 1), value));
  }
  const all = [...cells.values()];
  const shown = columns.filter((column) => all.some((values) => values.has(column)));
  return {
    columns: shown,
    rows: [...cells].slice(0, maxCells).map(([cell, values]) => ({
      cell: findCellLabel(entry, cell) ?? cell,
      texts: shown.map((column) => formatMetricValue(column, values.get(column) ?? Number.NaN)),
    })),
  };
}

/** Describes a metric such as `raft n3 c64 p99` with the words that the entries have for its cell. */
export function describeMetric(entries: readonly LabeledMetrics[], name: string): string {
  const end = name.lastIndexOf(' ');
  const labels = entries.map((entry) => findCellLabel(entry, name.slice(0, Math.max(0, end))));
  const label = labels.find((each) => each !== undefined);
  return label === undefined ? name : `${name.slice(end + 1)}: ${label}`;
}

function findCellLabel({ cellLabels = {} }: LabeledMetrics, id: string): string | undefined {
  return Object.hasOwn(cellLabels, id) ? cellLabels[id] : undefined;
}

/** Formats a metric with its unit. `read.p99` and `raft n3 c64 p99` are formatted like `p99`. */
export function formatMetricValue(name: string, value: number): string {
  const column = /(?:^|[ .])(p[\d.]+|[a-zA-Z]+)$/u.exec(name)?.[1] ?? name;
  if (Number.isNaN(value)) return digits(value);
  if (/^p\d/u.test(column) || durations.has(column)) return duration(value);
  if (column === 'throughput') return `${digits(value)}/s`;
  return column === 'errors' ? `${digits(value)} %` : digits(value);
}
