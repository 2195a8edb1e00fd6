import { plural } from '../format.ts';
import { type Markup, markup } from '../markup/markup.ts';
import { chartControls, chartFigure } from '../page/frame.ts';
import type { BenchCharts, ChartSection } from './charts.ts';

/**
 * Renders all charts, with the first group expanded and the others collapsed. Returns `null` if
 * there are none.
 */
export function chartSection({ sections, omitted }: BenchCharts): Markup | null {
  const [first, ...others] = sections;
  if (first === undefined) return null;
  const timed = sections.some(({ charts }) =>
    charts.some(({ xAxis = 'time' }) => xAxis === 'time'),
  );
  return markup`<section id="charts-section"><h2>Charts</h2>
${timed && chartControls()}${omitted > 0 && markup`<p class="faint">${plural(omitted, 'chart')} omitted because the benchmark has too many combinations.</p>`}
<h3 class="group value">${first.name}</h3>${renderChartGrid(first, true)}
${others.map((each) => markup`<details><summary class="group value">${each.name}</summary>${renderChartGrid(each, false)}</details>`)}</section>`;
}

/** Renders charts side by side, with fallback images if `still` is set. */
export function renderChartGrid({ name, charts }: ChartSection, still: boolean): Markup {
  return markup`<div class="charts dense">${charts.map((chart) => chartFigure(chart, { still, within: name }))}</div>`;
}
