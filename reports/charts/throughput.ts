import { shorten } from '../../core/visible-text.ts';
import { buildRateAxis } from './axes.ts';
import {
  type ChartDefinition,
  type MarkName,
  type Series,
  outcomeLabels,
  roundTime,
  roundValue,
} from './definition.ts';
import { columnAt, fail, info, mismatch, ok, open, outcomes } from './observations.ts';
import { type ChartData, describeFaultBands } from './chart-data.ts';
import { type Windows, getFinerWindows, formatWindowWidth, divideIntoWindows } from './windows.ts';

/** Blue, orange and black are left to the outcomes. */
const kindMarks = ['kind1', 'kind2', 'kind5', 'kind6', 'kind7'] as const;
const maxKinds = kindMarks.length;

/**
 * Builds the chart of completions per second: by outcome, and optionally successes by operation type.
 */
export function buildThroughputChart(subject: ChartData): ChartDefinition {
  // A failover may take only a fraction of a second, but a window needs enough operations for a rate.
  const maxWindows = Math.min(350, Math.max(80, subject.counted / 20));
  const windows = divideIntoWindows(subject.drawnS, maxWindows);
  const series = seriesOf(subject, windows);
  const width = formatWindowWidth(windows.widthS);
  return {
    name: 'throughput',
    title: 'Throughput',
    subtitle: `${subject.line}; windows of ${width}`,
    description: [
      `Completed operations per second in windows of ${width}:`,
      'successful ones, and those that did not match, failed, or whose effect is unknown.',
      describeFaultBands(subject.bands),
    ].join(' '),
    xLabel: 'completion of the operation (s)',
    xMax: subject.drawnS,
    idlePeriods: subject.idlePeriods,
    ...buildRateAxis(series, 'operations per second'),
    series,
    finer: getFinerWindows(subject.drawnS, windows).map((each) => ({
      widthS: each.widthS,
      series: seriesOf(subject, each),
    })),
    faults: subject.shades,
  };
}

function seriesOf(subject: ChartData, windows: Windows): Series[] {
  const { seen, counted } = subject;
  const { kinds, rowOf } = kindsOf(subject);
  const byKind = kinds.map(() => new Uint32Array(windows.count));
  const byOutcome = outcomes.map(() => new Uint32Array(windows.count));
  for (let at = 0; at < counted; at++) {
    const outcome = columnAt(seen.outcome, at);
    if (outcome === open || seen.isSampled[at] === 0) continue;
    const window = windows.windowOf(subject.toPosition(columnAt(seen.endNs, at) / 1e9));
    const ofKind = outcome === ok ? byKind[rowOf(columnAt(seen.op, at))] : undefined;
    for (const row of [byOutcome[outcome], ofKind]) {
      if (row !== undefined && window >= 0) row[window] = (row[window] ?? 0) + seen.stride;
    }
  }
  const loadEnd = subject.toPosition(subject.loadEndS);
  const line = (label: string, mark: MarkName, row: Uint32Array | undefined): Series => ({
    label,
    mark,
    drawn: 'line',
    x: Array.from({ length: windows.count }, (_, window) => roundTime(windows.middleS(window))),
    // After the load has ended, show a gap rather than zero throughput.
    y: Array.from(row ?? [], (each, window) =>
      windows.middleS(window) > loadEnd ? null : roundValue(each / windows.lengthS(window)),
    ),
  });
  return [
    line('ok', 'ok', byOutcome[ok]),
    ...(seen.outcome.includes(mismatch)
      ? [line(outcomeLabels.mismatch, 'mismatch', byOutcome[mismatch])]
      : []),
    line(outcomeLabels.fail, 'fail', byOutcome[fail]),
    line(outcomeLabels.info, 'info', byOutcome[info]),
    ...kinds.map((kind, at) => ({
      ...line(`${kind} ok`, kindMarks[at] ?? 'kind8', byKind[at]),
      isOptional: true,
    })),
  ];
}

/** Gives each of the most frequent operation types a line. The last line combines the others. */
function kindsOf({ seen }: ChartData): { kinds: string[]; rowOf: (op: number) => number } {
  const counts = seen.ops.map((name, op) => ({ name, op, count: 0 }));
  for (let at = 0; at < seen.length; at++) {
    const entry = counts[columnAt(seen.op, at)];
    if (entry !== undefined) entry.count += 1;
  }
  const fits = counts.length <= maxKinds;
  const top = [...counts]
    .sort((a, b) => b.count - a.count)
    .slice(0, fits ? maxKinds : maxKinds - 1)
    .sort((a, b) => (a.name < b.name ? -1 : 1));
  const rows = new Map(top.map(({ op }, row) => [op, row]));
  return {
    kinds: [...top.map(({ name }) => shorten(name, 24)), ...(fits ? [] : ['others'])],
    rowOf: (op) => rows.get(op) ?? top.length,
  };
}
