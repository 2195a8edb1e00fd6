import type { Reporter } from '../core/run/reporter.ts';
import { buildRunCharts } from './charts/all.ts';
import { renderPng } from './charts/png.ts';

/**
 * Renders `charts/*.png`: per-operation latency, latency quantiles and throughput, with faults
 * shaded.
 */
export const charts: Reporter = {
  name: 'charts',
  summary: 'latency of every operation, latency quantiles and throughput as images, faults shaded',
  render: (run) =>
    Promise.resolve(
      buildRunCharts(run).map((chart) => ({
        path: `charts/${chart.name}.png`,
        content: renderPng(chart),
      })),
    ),
};
