import type { Bench } from '../../core/run/bench.ts';
import type { Artifact } from '../../core/run/reporter.ts';
import { type PictureSize, canDraw, renderPng } from '../charts/png.ts';
import { renderSvg } from '../charts/svg.ts';
import { buildBenchCharts } from './charts.ts';
import { type BenchPage, renderBenchPage } from './page.ts';
import { renderRoundsCsv } from './rounds-csv.ts';

/** Small enough that the text stays readable in a README or a paper. */
const figureSize: PictureSize = { width: 720, height: 450, scale: 2 };

/**
 * Renders `bench-report.html`, `rounds.csv` and, if drawing is available, each chart as PNG and SVG. Throws if a
 * histogram is malformed.
 */
export async function renderBench(
  bench: Bench,
  { comparison, path }: Pick<BenchPage, 'comparison' | 'path'>,
): Promise<readonly Artifact[]> {
  const drawn = buildBenchCharts(bench);
  const pictures = canDraw ? drawn.sections.flatMap(({ charts }) => charts) : [];
  return [
    {
      path: 'bench-report.html',
      content: await renderBenchPage({ bench, drawn, comparison, path }),
    },
    { path: 'rounds.csv', content: renderRoundsCsv(bench) },
    ...pictures.flatMap((chart) => [
      { path: `charts/${chart.name}.png`, content: renderPng(chart, figureSize) },
      { path: `charts/${chart.name}.svg`, content: renderSvg(chart, figureSize) },
    ]),
  ];
}
