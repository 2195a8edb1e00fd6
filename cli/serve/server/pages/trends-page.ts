import { type Markup, markup } from '../../../../reports/markup/markup.ts';
import { shorten } from '../../../../core/visible-text.ts';
import { type Column, renderHtmlTable } from '../../../../reports/table.ts';
import { describeMetric, formatMetricValue } from '../bench-metrics.ts';
import type { Entry } from '../entry.ts';
import type { Filter } from '../filter.ts';
import { renderLayout } from './layout.ts';
import { renderFilterForm, renderSelect, entryColumns } from './list-page.ts';
import { type TrendPoint, drawTrendChart } from './trend-chart.ts';

export interface TrendsPage {
  readonly all: readonly Entry[];
  readonly matching: readonly Entry[];
  readonly filter: Filter;
  readonly figure: string;
}

/** Only the newest runs are plotted. */
const maxPoints = 400;

/** Lists the metrics of the entries, most common first. */
function listMetricChoices(entries: readonly Entry[]): readonly string[] {
  const counts = new Map<string, number>();
  for (const { metrics } of entries) {
    for (const name of Object.keys(metrics)) counts.set(name, (counts.get(name) ?? 0) + 1);
  }
  return [...counts]
    .sort(([, one], [, other]) => other - one)
    .slice(0, 200)
    .map(([name]) => name);
}

/** Renders one metric over time for the entries that match the filters. */
export function renderTrendsPage({ all, matching, filter, figure }: TrendsPage): string {
  const names = listMetricChoices(matching);
  const preferred = names.includes('throughput') ? 'throughput' : (names[0] ?? '');
  const chosen = figure === '' ? preferred : figure;
  const points = pointsOf(matching, chosen);
  const describe = (name: string): string => shorten(describeMetric(matching, name), 120);
  const trend =
    points.length === 0
      ? markup`<p>No run with these filters has this metric.</p>`
      : markup`<h2 class="value">${describe(chosen)}</h2>${drawTrendChart(points, chosen)}${table(points, chosen)}`;
  return renderLayout(
    { title: `dtest: ${describe(chosen || 'trends')} over time`, at: 'trends' },
    markup`<section><h1>Trends</h1>
<p class="faint">A metric across runs. Only similar runs form a meaningful trend, so choose a system and a workload.</p>
${renderFilterForm(all, filter, renderSelect({ name: 'figure', label: 'metric' }, names, chosen, describe))}
${trend}</section>`,
  );
}

function pointsOf(entries: readonly Entry[], figure: string): readonly TrendPoint[] {
  return entries
    .flatMap((entry) => {
      const value = Object.hasOwn(entry.metrics, figure) ? entry.metrics[figure] : undefined;
      return value === undefined ? [] : [{ entry, value }];
    })
    .slice(0, maxPoints)
    .reverse();
}

function table(points: readonly TrendPoint[], figure: string): Markup {
  const rows = points
    .map(({ entry }) => entry)
    .reverse()
    .slice(0, 100);
  const metric: Column<Entry> = {
    title: figure.split(' ').at(-1) ?? '',
    kind: 'number',
    cell: ({ metrics }) => formatMetricValue(figure, metrics[figure] ?? Number.NaN),
  };
  return renderHtmlTable({ columns: [...entryColumns, metric], rows }, { layout: ['narrow'] });
}
