import { parentPort } from 'node:worker_threads';
import type { Json } from '../core/json.ts';
import type { Plan } from '../core/run/run.ts';
import { classifyFailure } from '../runner/verdict/failure-kind.ts';
import { messageOf } from '../core/failure.ts';
import { loadParts } from '../api/registry/parts.ts';
import type { Digest } from './digest.ts';
import { simulateToDigest } from './simulate-to-digest.ts';
import { type Builds, adoptBuilds } from '../worlds/simulator/go/build.ts';

/** A task for a worker thread, which handles one at a time. */
export type Task =
  | { readonly kind: 'simulate'; readonly plan: Plan }
  /** Equivalent to `dtest run` with this plan: saves all files to the results directory. */
  | {
      readonly kind: 'save';
      readonly plan: Plan;
      readonly store: string;
      readonly facts: Readonly<Record<string, Json>>;
    };

export interface SaveResult {
  /** Null if the run could not be saved. */
  readonly path: string | null;
  /** The kind of failure in the rerun, if any. */
  readonly failure: string | null;
  readonly problems: readonly string[];
}

export type TaskResponse =
  | { readonly kind: 'simulated'; readonly digest: Digest }
  | ({ readonly kind: 'saved' } & SaveResult)
  | { readonly kind: 'unsaved'; readonly message: string };

parentPort?.on('message', (task: Task & { readonly builds: Builds }) => {
  adoptBuilds(task.builds);
  void handleTask(task).then((response) => parentPort?.postMessage(response));
});

async function handleTask(task: Task): Promise<TaskResponse> {
  if (task.kind === 'save') return saveTask(task);
  return { kind: 'simulated', digest: await simulateToDigest(task.plan) };
}

async function saveTask({
  plan,
  store,
  facts,
}: Task & { readonly kind: 'save' }): Promise<TaskResponse> {
  // Loaded lazily: the report renderers take a second to load, and most threads never save a run.
  const { BrokenOff, executeRun } = await import('../api/run/saved-run.ts');
  const { createSimulatedWorld } = await import('../worlds/simulator/world.ts');
  try {
    const parts = await loadParts(plan);
    const request = { plan, parts, world: createSimulatedWorld(), store, keep: false, facts };
    const { run, directory, problems } = await executeRun(request, {});
    const failure = classifyFailure(run.results.verdict)?.signature ?? null;
    return { kind: 'saved', path: directory.path, failure, problems };
  } catch (error) {
    if (!(error instanceof BrokenOff)) return { kind: 'unsaved', message: messageOf(error) };
    return { kind: 'saved', path: error.path, failure: null, problems: [] };
  }
}
