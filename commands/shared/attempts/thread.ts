// A worker thread that simulates the runs of a search, and saves nothing.
import type { Plan, RunCut } from '../../../core/run/run.ts';
import type { ShortenedRun } from '../../../diagnosis/experiment/shortened-runs.ts';
import { type Parts, loadParts } from '../../../plan/registry/parts.ts';
import { simulate } from '../evaluate/simulate.ts';
import { serveTasks } from '../executor/serve-tasks.ts';
import { simulateShortened } from '../experiment/shortened-run.ts';
import { type AttemptResult, createAttemptResult } from './pool.ts';

const tasks = { run, shorten };
export type AttemptTasks = typeof tasks;
serveTasks(tasks);

/** A search has one system, and loading it may take longer than a short run. */
const partsByWorkload = new Map<string, Promise<Parts>>();

function getParts(plan: Plan): Promise<Parts> {
  return partsByWorkload.getOrInsertComputed(plan.workload, () => loadParts(plan));
}

async function run(plan: Plan): Promise<AttemptResult> {
  const parts = await getParts(plan);
  const { execution, results } = await simulate(plan, { parts });
  return createAttemptResult(plan, parts.workload, { ...execution, results });
}

async function shorten(plan: Plan, cut: RunCut): Promise<ShortenedRun> {
  return (await simulateShortened(plan, cut, await getParts(plan))).run;
}
