import type { FaultEffect, Results, RunStats, ThresholdResult } from '../core/run.ts';
import {
  count,
  duration,
  formatFaultEffects,
  formatMeasured,
  formatMissedThreshold,
} from './format.ts';
import { type MetricsRow, buildMetricRows, outcomeTitles } from './outcomes.ts';
import type { Table, Column } from './table.ts';
import type { Mark } from './verdict-marks.ts';

/** Builds the table of outcomes and latencies, with up to `maxKinds` operation types. */
export function buildLatencyTable(stats: RunStats, maxKinds: number): Table<MetricsRow> {
  const latency = (
    key: keyof MetricsRow['latencyMs'],
    title: string = key,
  ): Column<MetricsRow> => ({
    title,
    kind: 'number',
    cell: ({ latencyMs }) => duration(latencyMs[key]),
  });
  return {
    rows: buildMetricRows(stats, maxKinds),
    columns: [
      { title: 'operation', kind: 'header', maxWidth: 30, cell: ({ name }) => name },
      ...outcomeTitles.map((title, at): Column<MetricsRow> => ({
        title,
        kind: 'number',
        cell: ({ outcomes }) => outcomes[at] ?? '',
      })),
      { ...latency('mean'), shown: 'in HTML' },
      latency('p50'),
      latency('p90'),
      latency('p99'),
      { ...latency('p999', 'p99.9'), shown: 'in HTML' },
      latency('max'),
    ],
  };
}

/** Builds the table of how often each fault was injected and had an effect. */
export function buildFaultTable({ faults }: Results): Table<FaultEffect> {
  const formatInjected = ({ injected, failed }: FaultEffect): string =>
    `${count(injected)}${failed > 0 ? ` (${count(failed)} failed)` : ''}`;
  const markEffective = ({ bit }: FaultEffect): Mark => ({
    text: count(bit),
    tone: bit > 0 ? 'good' : 'unsure',
  });
  return {
    rows: faults,
    columns: [
      { title: 'fault', kind: 'header', maxWidth: 30, cell: ({ fault }) => fault },
      { title: 'injected', kind: 'number', cell: formatInjected },
      { title: 'had effect', kind: 'number', cell: markEffective },
      { title: 'what changed', kind: 'text', cell: (each) => formatFaultEffects(each, 400) },
    ],
  };
}

export function buildThresholdTable({ thresholds }: Results): Table<ThresholdResult> {
  const markOutcome = (threshold: ThresholdResult): Mark =>
    threshold.met
      ? { text: '✓ met', tone: 'good' }
      : { text: `✗ ${formatMissedThreshold(threshold)}`, tone: 'bad' };
  return {
    rows: thresholds,
    columns: [
      { title: 'threshold', kind: 'header', maxWidth: 60, cell: ({ text }) => text },
      { title: 'measured', kind: 'number', cell: formatMeasured },
      { title: 'outcome', cell: markOutcome },
    ],
  };
}
