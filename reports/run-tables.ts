import { errorPercent } from '../core/history/errors.ts';
import type {
  FaultEffect,
  PeriodStats,
  Plan,
  Results,
  RunStats,
  ThresholdResult,
  LatencyStats,
} from '../core/run/run.ts';
import { sumLengthsMs } from '../core/time/time-ranges.ts';
import {
  count,
  duration,
  rate,
  formatFields,
  formatMeasured,
  formatMissedThreshold,
  formatLatency,
} from './format.ts';
import { type MetricsRow, buildMetricRows, outcomeTitles } from './outcomes.ts';
import type { Table, Column } from './table.ts';
import type { Mark } from './verdict-marks.ts';
import { type LatencyFigure, getTimes, isLowerBound } from '../core/run/latency.ts';

/** The metrics of a period, or of the whole main phase. */
export type NamedPeriod = RunStats & Partial<PeriodStats> & { readonly name: string };

/** Lists the periods in which a run measured the system. Without periods, that is the main phase. */
export function listPeriods(stats: RunStats): NamedPeriod[] {
  if (stats.periods === undefined) return [{ ...stats, name: 'whole run' }];
  const { withoutFaults, underFaults } = stats.periods;
  return [
    withoutFaults && { ...withoutFaults, name: 'without faults' },
    underFaults && { ...underFaults, name: 'under faults' },
  ].filter((period) => period !== undefined);
}

function formatFigure(latency: LatencyStats, figure: LatencyFigure): string {
  return formatLatency(latency[figure], isLowerBound(latency, figure));
}

/** Builds the table of throughput and latency without faults and under them. */
export function buildPeriodTable(stats: RunStats): Table<NamedPeriod> {
  const latency = (title: 'p50' | 'p99'): Column<NamedPeriod> => ({
    title,
    kind: 'number',
    cell: (each) =>
      each.counts.ok === 0 && each.withTimeouts === undefined
        ? '–'
        : formatFigure(getTimes(each).latencyMs, title),
  });
  const formatGap = ({ longestGap }: NamedPeriod): string =>
    longestGap === undefined ? '' : duration(longestGap.durationMs);
  return {
    rows: stats.durationMs > 0 ? listPeriods(stats) : [],
    columns: [
      { title: 'period', kind: 'header', cell: ({ name }) => name },
      { title: 'time', kind: 'number', cell: ({ durationMs }) => duration(durationMs) },
      { title: 'throughput', kind: 'number', cell: ({ throughput }) => rate(throughput) },
      latency('p50'),
      latency('p99'),
      {
        title: 'errors',
        kind: 'number',
        cell: (each) => `${(errorPercent(each) ?? 0).toFixed(2)} %`,
      },
      { title: 'longest gap', kind: 'number', shown: 'if used', cell: formatGap },
    ],
  };
}

/** Accounts for the time that is in no period, and for bursts. Empty if there is neither. */
export function explainPeriods(
  { periods, durationMs }: RunStats,
  plan?: Pick<Plan, 'conditions'>,
): string {
  const { warmUpMs = 0, holds = [] } = periods ?? {};
  const parts = [
    warmUpMs > 0 && `${duration(warmUpMs)} of warm-up`,
    holds.length > 0 && `${duration(sumLengthsMs(holds))} in which dtest held clients back`,
  ].filter((part) => part !== false);
  const hasBursts = plan?.conditions?.burstPeriodMs !== undefined && durationMs > 0;
  return [
    parts.length > 0 && `Not counted: ${parts.join(', and ')}.`,
    hasBursts && 'This seed sends requests in bursts, which raises latencies.',
  ]
    .filter((sentence) => sentence !== false)
    .join(' ');
}

/** Builds the table of outcomes and latencies, with up to `maxKinds` operation types. */
export function buildLatencyTable(stats: RunStats, maxKinds: number): Table<MetricsRow> {
  const latency = (key: LatencyFigure, title: string = key): Column<MetricsRow> => ({
    title,
    kind: 'number',
    cell: ({ latencyMs }) => formatFigure(latencyMs, key),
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

/** For the counters whose saved names do not explain themselves. Each is a sum over all injections. */
const effectLabels: ReadonlyMap<string, string> = new Map([
  ['silentNodes', 'node outages'],
  ['dropped', 'blocked messages'],
  ['killedNodes', 'kills'],
  ['pausedNodes', 'pauses'],
  ['stoppedNodes', 'shutdowns'],
  ['endedNodes', 'node exits'],
  ['isolatedLeaders', 'leaders cut off'],
  ['isolatedNewLeaders', 'leaders cut off just after winning'],
  ['bareMajorities', 'leaders left with a bare majority'],
  ['voterRestarts', 'restarts of all voters'],
  ['lateVotes', 'candidates given outdated votes'],
  ['lateAcks', 'replaced leaders given old acknowledgments'],
  ['idleLeaders', 'replaced leaders tested for stale reads'],
  ['handovers', 'changes of the quorum'],
]);

function describeEffects({ injected, effects }: FaultEffect): string {
  const labeled = Object.entries(effects).map(
    ([name, value]) => [effectLabels.get(name) ?? name, value] as const,
  );
  return (
    formatFields(Object.fromEntries(labeled), 600) ||
    (injected === 0 ? 'not injected' : 'no observable effect')
  );
}

/** Builds the table of how often each fault was injected and had an effect. */
export function buildFaultTable({ faults }: Results): Table<FaultEffect> {
  const formatInjected = ({ injected, failed }: FaultEffect): string =>
    `${count(injected)}${failed > 0 ? ` (${count(failed)} failed)` : ''}`;
  const markEffective = ({ effective }: FaultEffect): Mark => ({
    text: count(effective),
    tone: effective > 0 ? 'good' : 'unsure',
  });
  return {
    rows: faults,
    columns: [
      { title: 'fault', kind: 'header', maxWidth: 30, cell: ({ fault }) => fault },
      { title: 'injected', kind: 'number', cell: formatInjected },
      { title: 'had effect', kind: 'number', cell: markEffective },
      { title: 'what changed', kind: 'text', maxWidth: 600, cell: describeEffects },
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
      { title: 'whole run', kind: 'number', cell: formatMeasured },
      { title: 'outcome', cell: markOutcome },
    ],
  };
}
