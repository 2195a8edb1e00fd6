import type { Bench } from '../../core/bench.ts';
import { type BenchCharts, buildBenchCharts } from '../../reports/benchmark/charts.ts';
import { benchToSide, listSubjects } from './bench-side.ts';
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
  const several = saved.some(({ bench }) => listSubjects(bench).length > 1);
  const names = shortenLabels(saved.map(({ label }) => label));
  const shared = sharedKeys(saved.map(({ bench }) => keysOf(bench, several)));
  const parts = saved.map(({ bench }, at) => {
    const keys = keysOf(bench, several);
    const cells = bench.cells.filter((_, place) => shared.has(keys[place] ?? ''));
    return relabel({ ...bench, cells }, { label: names[at] ?? '', several });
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

/** Returns the matching key of each cell, in order. */
function keysOf(bench: Bench, named: boolean): readonly string[] {
  return benchToSide({ ...bench, rounds: [] }, { label: '', path: '', named }).cells.map(
    ({ key }) => key,
  );
}

/** Returns the keys that occur in more than one benchmark. Other cells cannot be compared. */
function sharedKeys(all: readonly (readonly string[])[]): ReadonlySet<string> {
  const counts = new Map<string, number>();
  for (const key of all.flatMap((keys) => [...new Set(keys)])) {
    counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return new Set([...counts].filter(([, count]) => count > 1).map(([key]) => key));
}

interface Naming {
  readonly label: string;
  /** Whether a benchmark has several systems, so that its label alone is ambiguous. */
  readonly several: boolean;
}

function relabel(bench: Bench, { label, several }: Naming): Bench {
  const idOf = (id: string): string => `${label} ${id}`;
  return {
    ...bench,
    cells: bench.cells.map((cell) => ({
      ...cell,
      id: idOf(cell.id),
      subject: several ? `${label} ${cell.subject}` : label,
    })),
    rounds: bench.rounds.map((round) => ({ ...round, cell: idOf(round.cell) })),
  };
}
