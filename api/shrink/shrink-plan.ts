import { labelFailureKind } from '../../core/display-labels.ts';
import type { Plan } from '../../core/run.ts';
import { plural } from '../../reports/format.ts';
import { createExplicitPlan } from '../../runner/explicit-plan.ts';
import { shellQuote } from '../../core/shell-quote.ts';
import { UsageError } from '../../core/failure.ts';
import { loadParts } from '../registry/parts.ts';
import { toRecordedRun } from '../replay/repetition.ts';
import { admitRun } from '../run/open-run.ts';
import { type RunResult, cleanAndRun } from '../run/run-result.ts';
import { assertValuesTrusted } from '../saved-data/trust.ts';
import { chooseWorld } from '../worlds/worlds.ts';
import { type Budget, createBudget } from './budget.ts';
import { searchPlan } from './search-plan.ts';
import type { FailedRun, ShrinkWork } from './failed-run.ts';

/** The result of shrinking a simulated run. */
export interface ShrunkRun {
  readonly kind: 'run';
  readonly shrunkFrom: string;
  readonly signature: string;
  /** How many candidates were run. */
  readonly runs: number;
  /** Whether nothing more can be removed. False if the budget ran out first. */
  readonly isMinimal: boolean;
  readonly before: Plan;
  readonly after: Plan;
  /** The smallest run, saved as a separate run. */
  readonly run: RunResult;
}

/**
 * Shrinks the operations, faults and nodes of a simulated run, and saves the smallest as a new run.
 */
export async function shrinkPlan(failed: FailedRun, work: ShrinkWork): Promise<ShrunkRun> {
  const saved = await admitRun(failed, work.system);
  const { system } = await loadParts(saved.test.plan);
  const trust = { origin: saved.origin, trustValues: work.trustValues };
  assertValuesTrusted(createExplicitPlan(toRecordedRun(saved)), system, trust);
  const budget = createBudget(work.budget, work.signal);
  const { best, isMinimal, first } = await searchFrom(saved, budget, work);
  const run = await save(best, saved, { budget, work });
  return {
    kind: 'run',
    shrunkFrom: saved.directory.path,
    signature: saved.signature,
    runs: budget.runs(),
    isMinimal,
    before: withFaultsEndingBy(first, saved.results.stats.durationMs),
    after: withFaultsEndingBy(best, run.run.results.stats.durationMs),
    run,
  };
}

/** The end of the main phase, which a violation brings forward, heals the faults that are active. */
function withFaultsEndingBy(plan: Plan, endMs: number): Plan {
  const faults = plan.faults.map((fault) => ({
    ...fault,
    durationMs: Math.max(0, Math.min(fault.durationMs, Math.round(endMs - fault.atMs))),
  }));
  return { ...plan, faults };
}

async function searchFrom(
  saved: FailedRun,
  budget: Budget,
  { onNote, onProgress }: ShrinkWork,
): Promise<{ readonly first: Plan; readonly best: Plan; readonly isMinimal: boolean }> {
  const { signature, directory, test } = saved;
  const recorded = toRecordedRun(saved);
  onNote?.(
    `dtest shrink ${directory.path} · ${labelFailureKind(signature)} · ${formatPlanSize(createExplicitPlan(recorded))}`,
  );
  const onAttempt = (pass: string, best: Plan): void =>
    onProgress?.({
      phase: 'shrinking',
      tried: budget.runs(),
      pass,
      smallest: formatPlanSize(best),
    });
  const shrunk = await searchPlan(recorded, {
    signature,
    verdict: saved.results.verdict,
    budget,
    onAttempt,
  });
  if (shrunk !== null) return shrunk;
  throw new UsageError(
    `expected the run to fail again in the same way (${labelFailureKind(signature)}), but it does not: dtest or the system has changed since, which does not show a fix; shrink it with the code that saved it, or try other seeds of: ${test.command}`,
  );
}

async function save(
  plan: Plan,
  { directory, signature }: FailedRun,
  { budget, work }: { readonly budget: Budget; readonly work: ShrinkWork },
): Promise<RunResult> {
  const { world } = await chooseWorld('sim');
  const facts = { shrunkFrom: directory.path, shrinkRuns: budget.runs(), signature };
  work.onNote?.(`running and saving the smallest plan, shrunk from ${shellQuote(directory.path)}`);
  const parts = await loadParts(plan);
  return cleanAndRun({ plan, parts, world, store: work.store, keep: false, facts }, work);
}

/** Formats the size of a plan: `12 operations, 2 faults, 3 nodes`. */
function formatPlanSize({ operations = [], faults, nodes }: Plan): string {
  const parts = [plural(operations.length, 'operation'), plural(faults.length, 'fault')];
  return [...parts, plural(nodes, 'node')].join(', ');
}
