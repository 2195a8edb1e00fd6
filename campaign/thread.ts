import { parentPort } from 'node:worker_threads';
import type { Json } from '../core/json.ts';
import type { Plan } from '../core/run.ts';
import { classifyFailure } from '../runner/verdict/failure-kind.ts';
import { messageOf } from '../api/failure.ts';
import { simulate } from '../api/run/simulate.ts';
import { loadParts } from '../api/registry/parts.ts';
import { type Digest, createCrashDigest, createDigest } from './digest.ts';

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

export type TaskResponse =
  | { readonly kind: 'simulated'; readonly digest: Digest }
  | {
      readonly kind: 'saved';
      readonly path: string;
      /** The kind of failure, if it failed. */
      readonly failure: string | null;
      readonly problems: readonly string[];
    }
  | { readonly kind: 'unsaved'; readonly message: string };

parentPort?.on('message', (task: Task) => {
  void handleTask(task).then((response) => parentPort?.postMessage(response));
});

function handleTask(task: Task): Promise<TaskResponse> {
  return task.kind === 'simulate' ? simulateTask(task.plan) : saveTask(task);
}

async function simulateTask(plan: Plan): Promise<TaskResponse> {
  const thrown: string[] = [];
  const onLog = (_: string, log: string): Promise<void> => {
    thrown.push(...findExceptions(log));
    return Promise.resolve();
  };
  try {
    const run = await simulate(plan, { watcher: { onLog } });
    const ended = { ...run, history: run.execution.history };
    return { kind: 'simulated', digest: createDigest(ended, thrown[0] ?? null) };
  } catch (error) {
    return { kind: 'simulated', digest: createCrashDigest(thrown[0] ?? error) };
  }
}

/**
 * Extracts exceptions from a node's log. The cluster may survive a crashed node, so the log is the
 * only evidence.
 */
function findExceptions(log: string): readonly string[] {
  const [, message] = /the protocol threw: ([^]*?)(?:; input: |\n\d+\.\d+ |$)/u.exec(log) ?? [];
  return message === undefined ? [] : [message];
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
