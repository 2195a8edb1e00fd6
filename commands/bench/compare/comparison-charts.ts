import type { Bench, BenchCell } from '../../../core/run/bench.ts';
import { type BenchCharts, buildBenchCharts } from '../../../reports/benchmark/charts.ts';
import { getCellKey, hasSeveralSubjects } from './bench-side.ts';
import type { SavedBench } from './compare-benches.ts';

/**
 * Builds charts that overlay the results of several benchmarks for the same parameter combinations.
 */
export function buildOverlayCharts(saved: readonly SavedBench[]): BenchCharts {
  return buildBenchCharts(mergeBenches(saved));
}

/**
 * Merges benchmarks into one. Subjects are renamed by benchmark label, so that two sessions of one
 * system are two subjects.
 */
function mergeBenches(saved: readonly SavedBench[]): Bench {
  const [first] = saved;
  if (first === undefined) throw new Error('expected a benchmark to draw, got none');
  if (saved.length === 1) return first.bench;
  const benches = saved.map(({ bench }) => bench);
  const several = hasSeveralSubjects(benches);
  const labels = shortenLabels(saved.map(({ label }) => label));
  const keys = benches.map(({ cells }) => new Set(cells.map((cell) => getCellKey(cell, several))));
  // A cell that only one benchmark has cannot be compared.
  const isShared = (cell: BenchCell): boolean =>
    keys.filter((own) => own.has(getCellKey(cell, several))).length > 1;
  const parts = benches.map(({ cells, rounds }, at) => {
    const label = labels[at] ?? '';
    return {
      cells: cells.filter(isShared).map((cell) => ({
        ...cell,
        id: `${label} ${cell.id}`,
        subject: several ? `${label} ${cell.subject}` : label,
      })),
      rounds: rounds.map((round) => ({ ...round, cell: `${label} ${round.cell}` })),
    };
  });
  return {
    ...first.bench,
    cells: parts.flatMap(({ cells }) => cells),
    rounds: parts.flatMap(({ rounds }) => rounds),
  };
}

/**
 * Shortens labels for legends by removing their common prefix. Two results of the same day become
 * `12-00-00` and `12-40-00`.
 */
export function shortenLabels(labels: readonly string[]): readonly string[] {
  const [first = ''] = labels;
  if (labels.length < 2) return labels;
  let same = 0;
  while (same < first.length && labels.every((label) => label[same] === first[same])) same++;
  const shared = first.slice(0, same);
  // Never cut inside the time of day.
  const day = /^.*\d{4}-\d{2}-\d{2}T/u.exec(shared)?.[0] ?? /^.*[/-]/u.exec(shared)?.[0] ?? '';
  const names = labels.map((label) => label.slice(day.length));
  const briefer = names.map((name) => name.replace(/\.\d{3}$/u, ''));
  return new Set(briefer).size === labels.length ? briefer : names;
}
