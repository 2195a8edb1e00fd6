// A worker thread that simulates the runs of a search, and saves nothing.
import { parentPort } from 'node:worker_threads';
import { messageOf } from '../../../core/failure.ts';
import type { Plan } from '../../../core/run/run.ts';
import type { RunCut, ShortenedRun } from '../../../diagnosis/experiment/shortened-runs.ts';
import { type Builds, adoptBuilds } from '../../../worlds/simulator/go/build.ts';
import { simulateShortened } from '../experiment/shortened-run.ts';
import { simulate } from '../evaluate/simulate.ts';
import { type Parts, loadParts } from '../../../plan/registry/parts.ts';
import { type AttemptResult, createAttemptResult } from './pool.ts';

export interface AttemptTask {
  readonly plan: Plan;
  /** Present for a run of an experiment. */
  readonly cut?: RunCut;
}

export type AttemptResponse =
  | { readonly kind: 'simulated'; readonly result: AttemptResult }
  | { readonly kind: 'shortened'; readonly run: ShortenedRun }
  | { readonly kind: 'failed'; readonly message: string };

/** A search has one system, and loading it may take longer than a short run. */
const partsByWorkload = new Map<string, Parts>();

parentPort?.on('message', (task: AttemptTask & { readonly builds: Builds }) => {
  adoptBuilds(task.builds);
  void handleTask(task)
    .catch((error: unknown): AttemptResponse => ({ kind: 'failed', message: messageOf(error) }))
    .then((response) => parentPort?.postMessage(response));
});

async function handleTask({ plan, cut }: AttemptTask): Promise<AttemptResponse> {
  const parts = partsByWorkload.get(plan.workload) ?? (await loadParts(plan));
  partsByWorkload.set(plan.workload, parts);
  if (cut !== undefined)
    return { kind: 'shortened', run: (await simulateShortened(plan, cut, parts)).run };
  const { execution, results } = await simulate(plan, { parts });
  const result = createAttemptResult(plan, parts.workload, { ...execution, results });
  return { kind: 'simulated', result };
}
