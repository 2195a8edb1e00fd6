import type { Bench } from '../../core/bench.ts';
import type { Artifact } from '../../core/reporter.ts';
import { canDraw, renderPng } from '../charts/png.ts';
import type { Comparison } from '../comparison/comparison.ts';
import { buildBenchCharts } from './charts.ts';
import { renderBenchPage } from './page.ts';

export interface BenchRendering {
  /** Comparison of the systems with the first one, or `null` for a single system. */
  readonly comparison: Comparison | null;
  /** The benchmark's directory, for display. */
  readonly path: string;
}

/**
 * Renders `bench-report.html` and, if PNG rendering is available, `charts/*.png`. Throws if a
 * histogram is malformed.
 */
export async function renderBench(
  bench: Bench,
  { comparison, path }: BenchRendering,
): Promise<readonly Artifact[]> {
  const drawn = buildBenchCharts(bench);
  const pictures = canDraw ? drawn.sections.flatMap(({ charts }) => charts) : [];
  return [
    {
      path: 'bench-report.html',
      content: await renderBenchPage({ bench, drawn, comparison, path }),
    },
    ...pictures.map((chart) => ({
      path: `charts/${chart.name}.png`,
      content: renderPng(chart),
    })),
  ];
}
