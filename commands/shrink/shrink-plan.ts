import { listWrites } from '../../core/api/script.ts';
import { findScript } from '../../diagnosis/reproduction.ts';
import { join } from 'node:path';
import { labelFailureKind } from '../../core/protocol/display-labels.ts';
import type { Plan, Run } from '../../core/run/run.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { duration, plural } from '../../reports/format.ts';
import type { RecordedRun } from '../../runner/schedule/run-faults.ts';
import { markAsLocal } from '../../results/local-mark.ts';
import { planFile, readJson, toRunDirectory, writeJson } from '../../results/run-directory.ts';
import { UsageError } from '../../core/failure.ts';
import { formatSchedule, scheduleFile } from '../../plan/format-schedule.ts';
import { readRates, writeRates } from '../shared/bugs/campaign-rates.ts';
import { maskPlan, unmaskPlan } from '../../plan/masked-settings.ts';
import { getNemeses, loadParts } from '../../plan/registry/parts.ts';
import { readRecordedRun } from '../replay/repetition.ts';
import { admitRun } from '../shared/runs/open-run.ts';
import { type RunResult, toRunResult } from '../shared/runs/run-result.ts';
import { addReports, recordRun } from '../shared/runs/saved-run.ts';
import { assertValuesTrusted } from '../shared/saved-data/trust.ts';
import { chooseWorld } from '../../plan/worlds/worlds.ts';
import { createSimulatingPool } from '../shared/attempts/simulating-pool.ts';
import { createBudget } from '../../plan/options/budget.ts';
import type { Checked } from '../../diagnosis/findings.ts';
import { cutLaterFaults } from './cut-later-faults.ts';
import { createScheduledPlan } from './scheduled-plan.ts';
import { searchCluster } from './search-cluster.ts';
import { searchPlan } from './search-plan.ts';
import type { FailedRun, Reduction, RunSearch, ShrinkWork } from './failed-run.ts';
import { withScript } from '../../runner/shrink/plan-parts.ts';
import { getProcedure } from '../../runner/procedure.ts';

/** The result of shrinking a run by running smaller ones. */
export interface ShrunkRun extends Omit<Reduction, 'run'> {
  readonly kind: 'run';
  readonly shrunkFrom: string;
  readonly signature: string;
  /** How many candidates were run. */
  readonly runs: number;
  /** The remaining faults, as a file for `--nemesis-file`. Absent if there are none. */
  readonly schedulePath?: string;
  /** The directory of the first candidate with each other signature, or that was `unknown` or `aborted`. */
  readonly otherFailures?: Readonly<Record<string, string>>;
  readonly before: Plan;
  readonly after: Plan;
  /** The smallest run, saved as a separate run. */
  readonly run: RunResult;
}

/** Runs smaller versions of a failed run in its own world, and saves the smallest as a new run. */
export async function shrinkPlan(failed: FailedRun, work: ShrinkWork): Promise<ShrunkRun> {
  const { signature, directory, origin } = failed;
  const { test } = await admitRun(failed, work.system);
  const parts = await loadParts(test.plan);
  const plan = unmaskPlan(test.plan, parts.system, work.set ?? []);
  const saved = { ...failed, test: { ...test, plan } };
  const recorded = await readRecordedRun(saved);
  const script = findScript(failed.results, failed.bug.cause?.violation.signature);
  const isReal = !worldTraits[plan.world].isDeterministic && script === undefined;
  const first = isReal
    ? createScheduledPlan(recorded, parts)
    : getProcedure(parts.workload).createExplicitPlan(recorded).plan;
  assertValuesTrusted(first, parts.system, { ...work, origin });
  const budget = createBudget(work.budget ?? (isReal ? '5m' : undefined), work.signal);
  const { world } = await chooseWorld(plan.world, parts.system, work);

  const label = labelFailureKind(signature);
  work.onNote?.(`dtest shrink ${directory.path} · ${label} · ${formatPlanSize(first)}`);
  const onAttempt = (pass: string, best: Plan): void => {
    const smallest = formatPlanSize(best);
    work.onProgress?.({ phase: 'shrinking', tried: budget.runs(), pass, smallest });
  };
  const request = { parts, world, store: work.store, keep: false };
  const otherFailures: Record<string, string> = {};
  const search = { saved, request, budget, work, onAttempt, otherFailures };
  const reduction = await (isReal
    ? searchCluster(first, search)
    : script === undefined
      ? searchSimulation(recorded, search)
      : repeatScript(withScript(plan, script), search));
  if (reduction === null) {
    const advice = isReal
      ? 'raise --budget, or leave out --rerun to shrink only the history'
      : `dtest or the system has changed since, so shrink it with the code that saved it, or try other seeds of: ${test.command}`;
    const kept = Object.values(otherFailures).map((path) => `; another failure is kept in ${path}`);
    throw new UsageError(
      `expected the run to fail again in the same way (${label}), but it did in 0 of ${plural(budget.runs(), 'run')}, which does not show a fix; ${advice}${kept.join('')}`,
    );
  }

  const { run: found, experiment, ...findings } = reduction;
  const facts = { ...findings, shrunkFrom: directory.path, signature };
  const masked = { ...found, plan: maskPlan(found.plan, parts.system) };
  const run = await finishRun(masked, { ...facts, shrinkRuns: budget.runs() });
  await writeRates(run.path, await readRates(failed, work.store));
  const before = maskPlan(isReal ? first : withFaultsEndingBy(first, saved), parts.system);
  const after = isReal ? run.plan : withFaultsEndingBy(run.plan, run.run);
  const shrunk: ShrunkRun = { kind: 'run', ...facts, runs: budget.runs(), before, after, run };
  const schedule = isReal
    ? (JSON.parse(found.plan.nemesisSchedule ?? '[]') as readonly unknown[])
    : formatSchedule(after, getNemeses(parts.system));
  const schedulePath = join(run.path, scheduleFile);
  const hasSchedule = schedule.length > 0 && script === undefined;
  if (hasSchedule) await writeJson(schedulePath, schedule);
  return {
    ...shrunk,
    ...(experiment && { experiment }),
    ...(isReal && { otherFailures }),
    ...(hasSchedule && { schedulePath }),
  };
}

/** The end of the main phase, which a violation brings forward, heals the faults that are active. */
function withFaultsEndingBy(plan: Plan, { results }: Pick<Run, 'results'>): Plan {
  const endMs = results.stats.durationMs;
  const faults = plan.faults.map((fault) => ({
    ...fault,
    durationMs: Math.max(0, Math.min(fault.durationMs, Math.round(endMs - fault.atMs))),
  }));
  return { ...plan, faults };
}

async function searchSimulation(
  recorded: RecordedRun,
  search: RunSearch,
): Promise<Reduction | null> {
  const { saved, request, work } = search;
  await using pool = createSimulatingPool({ signal: work.signal });
  const { experiment, shortest } = (await cutLaterFaults(recorded, search, pool)) ?? {};
  const subject = { bug: saved.bug, isFirstBug: saved.bugNumber === 1, parts: request.parts };
  const searchFrom = (start: RecordedRun, results: Checked) =>
    searchPlan(start, { ...search, ...subject, pool, signal: work.signal, results });
  // A list of faults cannot stop an ambush between two hits, so it may not repeat the shortened run.
  const shrunk =
    (shortest && (await searchFrom(shortest, shortest.results))) ??
    (await searchFrom(recorded, saved.results));
  if (shrunk === null) return null;
  // Without the signal, which would cut the best result short after Ctrl-C.
  const { run } = await recordRun(
    { ...request, plan: shrunk.best },
    { onProgress: work.onProgress },
  );
  const { isMinimal, necessity } = shrunk;
  return { run, isMinimal, ...necessity, ...(experiment && { experiment }) };
}

/** The script of a verdict is shrunk already, so it only needs a run of their own. */
async function repeatScript(
  plan: Plan,
  { request, work, budget }: RunSearch,
): Promise<Reduction | null> {
  budget.spend();
  const { run } = await recordRun({ ...request, plan }, work);
  return run.results.valid === 'invalid' ? { run, isMinimal: true } : null;
}

/** Adds facts to a saved run, and writes its reports. */
async function finishRun(found: Run, added: Run['facts']): Promise<RunResult> {
  const directory = toRunDirectory(found.path);
  const path = join(directory.path, planFile);
  const run = { ...found, facts: { ...found.facts, ...added } };
  await writeJson(path, { ...((await readJson(path)) as object), facts: run.facts });
  await markAsLocal(directory.path, planFile);
  return toRunResult(await addReports({ run, directory, problems: [] }));
}

/** Formats the size of a plan: `12 operations, 2 faults, 3 nodes`. */
function formatPlanSize({ operations, script, timeMs, faults, nodes }: Plan): string {
  const raced = [...(script?.race?.prefix ?? []), ...(script?.race?.pair ?? [])];
  const listed = operations ?? (script && listWrites([...script.steps, ...raced]));
  const length = listed ? plural(listed.length, 'operation') : duration(timeMs);
  return [length, plural(faults.length, 'fault'), plural(nodes, 'node')].join(', ');
}
