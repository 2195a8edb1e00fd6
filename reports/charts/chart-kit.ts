import type { ChartConfiguration } from 'chart.js';
import { toBarChartConfig } from './bar-config.ts';
import { chartConfig } from './chart-config.ts';
import type { ChartDefinition } from './definition.ts';
import { createFaultPlugin } from './fault-plugin.ts';
import { createErrorBarPlugin, createPointLabelPlugin } from './point-plugins.ts';
import { toSpanChartConfig } from './span-config.ts';
import type { Theme } from './theme.ts';

/**
 * Builds the complete chart.js configuration, with plugins, for both PNGs and interactive charts.
 */
export function buildChartConfig(
  definition: ChartDefinition,
  theme: Theme,
): ChartConfiguration<'scatter'> {
  const { series } = definition;
  const plugins = [createFaultPlugin(definition, theme)];
  if (series.some(({ low }) => low !== undefined))
    plugins.push(createErrorBarPlugin(definition, theme));
  if (series.some(({ pointLabels }) => pointLabels !== undefined))
    plugins.push(createPointLabelPlugin(definition, theme));
  const base = { ...chartConfig(definition, theme), plugins };
  const drawn = series[0]?.drawn;
  if (drawn === 'spans') return toSpanChartConfig(definition, theme, base);
  return drawn === 'bars' ? toBarChartConfig(definition, theme, base) : base;
}
