import { readdir } from 'node:fs/promises';
import { basename, dirname, join } from 'node:path';
import type { SavedBench } from '../compare-benches.ts';
import type { RunGroup } from '../compare-runs.ts';
import { listPlanDifferences } from '../warnings.ts';
import type { Bench } from '../../../../core/run/bench.ts';
import type { Run, RunStats } from '../../../../core/run/run.ts';
import {
  type SavedLocation,
  detectKind,
  findResult,
  locateResult,
} from '../../../../results/kinds.ts';
import { UsageError } from '../../../../core/failure.ts';
import { isFinished, toRun, openRun } from '../../../shared/runs/open-run.ts';
import { shellQuote } from '../../../../core/host/shell-quote.ts';
import { readResults } from '../../../shared/readers/read-results.ts';
import { readTest } from '../../../shared/readers/read-test.ts';
import { readBench } from '../../run/read-bench.ts';

/** The loaded results that the arguments refer to. */
export type Sources =
  | { readonly kind: 'benches'; readonly benches: readonly [SavedBench, ...SavedBench[]] }
  | { readonly kind: 'runs'; readonly groups: readonly [RunGroup, ...RunGroup[]] };

/** Finds and loads the results to compare. They must be all benchmarks or all runs. */
export async function openSources(store: string, args: readonly string[]): Promise<Sources> {
  const found = await Promise.all(args.map((arg) => resolveArgument(store, arg)));
  const kinds = new Set(found.flatMap((parts) => parts.map(({ kind }) => kind)));
  if (kinds.size > 1) {
    const one = (kind: string): string =>
      args[found.findIndex((parts) => parts.some((part) => part.kind === kind))] ?? '';
    throw new UsageError(
      `expected either benchmarks or runs, got both ("${one('bench')}" is a benchmark, "${one('run')}" a run); ` +
        'their metrics are measured differently, so they cannot be compared',
    );
  }
  const named = new Set(found.flatMap((parts) => parts.map(({ path }) => path)));
  if (kinds.has('bench')) {
    const [first, ...others] = await Promise.all(
      found.map((parts, at) => loadBench(parts, args[at] ?? '')),
    );
    if (first === undefined) throw new UsageError('expected the name of a run, got nothing');
    const siblings = await readSiblingBenches(first, named);
    const benches = withUniqueLabels([{ ...first, siblings }, ...others]);
    return { kind: 'benches', benches: benches as [SavedBench, ...SavedBench[]] };
  }
  const groups = await Promise.all(found.map((parts) => loadRunGroup(store, parts, named)));
  return { kind: 'runs', groups: withUniqueLabels(groups) as [RunGroup, ...RunGroup[]] };
}

/**
 * Resolves one argument. Commas separate repetitions, unless the whole argument is an existing
 * result.
 */
async function resolveArgument(store: string, arg: string): Promise<readonly SavedLocation[]> {
  const isWhole = locateResult(store, arg) !== undefined;
  const parts = isWhole ? [arg] : arg.split(',').filter((each) => each !== '');
  return Promise.all(parts.map((each) => findResult(store, each, ['run', 'bench'])));
}

async function loadBench(parts: readonly SavedLocation[], arg: string): Promise<SavedBench> {
  const [part, extra] = parts;
  if (part === undefined || extra !== undefined) {
    throw new UsageError(
      `expected one benchmark in each argument, got "${arg}"; a benchmark has rounds, so it needs no repetitions: --rounds measures more`,
    );
  }
  return openBench(part.path);
}

/** Reads the benchmark saved in a directory. */
export async function openBench(path: string): Promise<SavedBench> {
  return { bench: await readBench(path), path, label: labelOf(path) };
}

/** More benchmarks take longer to read and barely improve the estimate. */
const maxSiblingBenches = 10;

/** Reads the newest benchmarks of the same systems, excluding those being compared. */
async function readSiblingBenches(
  { path }: SavedBench,
  named: ReadonlySet<string>,
): Promise<readonly Bench[]> {
  const directory = dirname(path);
  const names = (await readdir(directory).catch(() => [])).filter(
    (name) => !named.has(join(directory, name)) && detectKind(join(directory, name)) === 'bench',
  );
  const read = names
    .sort()
    .slice(-maxSiblingBenches)
    .map((name) => openBench(join(directory, name)).catch(() => null));
  return (await Promise.all(read)).flatMap((saved) => (saved === null ? [] : [saved.bench]));
}

async function loadRunGroup(
  store: string,
  parts: readonly SavedLocation[],
  named: ReadonlySet<string>,
): Promise<RunGroup> {
  const runs = await Promise.all(parts.map(({ path }) => openFinished(store, path)));
  const [first] = runs;
  if (first === undefined) throw new UsageError('expected the name of a run, got nothing');
  const siblings = runs.length > 1 ? [] : await readSiblingRuns(first, named);
  return { label: labelOf(first.path), runs: runs as [Run, ...Run[]], siblings };
}

/** More runs take longer to read and barely improve the estimate. */
const maxSiblingRuns = 30;

/**
 * Reads the newest sibling runs whose plan differs only in the seed and its random choices,
 * excluding those being compared.
 */
async function readSiblingRuns(
  { path, plan }: Run,
  named: ReadonlySet<string>,
): Promise<readonly RunStats[]> {
  const directory = dirname(path);
  const names = (await readdir(directory).catch(() => [])).filter(
    (name) => !named.has(join(directory, name)),
  );
  const found: RunStats[] = [];
  for (const name of names
    .sort()
    .reverse()
    .slice(0, 4 * maxSiblingRuns)) {
    const other = (await readTest(join(directory, name)).catch(() => undefined))?.plan;
    const stats = (await readResults(join(directory, name)).catch(() => undefined))?.stats;
    if (other === undefined || stats === undefined || found.length === maxSiblingRuns) continue;
    if (listPlanDifferences(plan, other).length === 0) found.push(stats);
  }
  return found;
}

async function openFinished(store: string, path: string): Promise<Run> {
  const saved = await openRun(store, path);
  if (saved.results !== undefined && isFinished(saved)) return toRun(saved, saved.results);
  throw new UsageError(
    `expected a finished run in ${path}, got one that was aborted; dtest report ${shellQuote(path)} checks its recorded history`,
  );
}

/** Labels a saved result: `register-raft/2026-01-31T12-00-00.000`. */
export function labelOf(path: string): string {
  return `${basename(dirname(path))}/${basename(path)}`;
}

/** Makes labels unique. A result may be given twice to compare it with itself. */
function withUniqueLabels<Item extends { readonly label: string }>(
  items: readonly Item[],
): readonly Item[] {
  return items.map((item, at) => {
    const earlier = items.slice(0, at).filter(({ label }) => label === item.label).length;
    return earlier === 0 ? item : { ...item, label: `${item.label} (${earlier + 1})` };
  });
}
