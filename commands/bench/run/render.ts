import type { Bench } from '../../../core/run/bench.ts';
import { renderBench } from '../../../reports/benchmark/render-bench.ts';
import type { Comparison } from '../../../core/run/comparison.ts';
import { type RunDirectory, writeArtifacts } from '../../../results/run-directory.ts';
import { compareSources } from '../compare/command/compare.ts';
import { messageOf } from '../../../core/failure.ts';
import { labelOf } from '../compare/command/sources.ts';

/**
 * Renders the report into the benchmark's directory. Returns `null`, or the reason for a failure,
 * which does not affect the saved results.
 */
export async function renderReport(
  bench: Bench,
  directory: Pick<RunDirectory, 'path'>,
  marginPercent?: number,
): Promise<string | null> {
  if (bench.rounds.length === 0) return null;
  try {
    const { path } = directory;
    const comparison = compareSubjects(bench, path, marginPercent);
    await writeArtifacts(directory, await renderBench(bench, { comparison, path }));
    return null;
  } catch (error) {
    return `the report could not be rendered: ${messageOf(error)}`;
  }
}

/**
 * Compares the systems of a benchmark with the first one. Returns `null` for a single system, and
 * for a rate search, whose rates have one round each.
 */
export function compareSubjects(
  bench: Bench,
  path: string,
  marginPercent?: number,
): Comparison | null {
  if (bench.objectives.length > 0) return null;
  const measured = new Set(bench.rounds.map(({ cell }) => cell));
  const cells = bench.cells.filter(({ id }) => measured.has(id));
  if (new Set(cells.map(({ subject }) => subject)).size < 2) return null;
  const saved = { bench: { ...bench, cells }, path, label: labelOf(path) };
  return compareSources(
    { kind: 'benches', benches: [saved] },
    { gates: [], metrics: [], marginPercent },
  );
}
