import { forEachConcurrent } from '../../core/concurrent/for-each-concurrent.ts';
import type { Plan } from '../../core/run/run.ts';
import { classifyFailure } from '../../diagnosis/failure-kind.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { RunAborted, executeRun } from '../shared/runs/saved-run.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';
import { removeOwnDirectory } from '../../core/host/files.ts';
import { type Digest, createHarnessErrorDigest, createDigest } from './digest.ts';
import { type RunPool, createUnsaved } from './simulator-pool.ts';
import type { SaveResult } from './thread.ts';
import { getProcedure } from '../../runner/procedure.ts';

/** The result of a run and its saved files. */
interface ClusterRun {
  readonly digest: Digest;
  readonly saved: SaveResult;
  /** Whether it was stopped before it had seen anything. Its seed then counts as not run. */
  readonly isAbandoned: boolean;
}

export interface ClusterOptions {
  /**
   * Number of concurrent clusters. They compete for the machine, so more clusters find fewer bugs.
   */
  readonly atOnce: number;
  readonly store: string;
  /** The campaign's directory. */
  readonly campaign: string;
}

/**
 * Creates a pool that runs plans on real clusters. Such runs are not reproducible, so each is saved
 * as it runs, and deleted unless `onResult` calls `save`.
 */
export function createClusterPool({ atOnce, store, campaign }: ClusterOptions): RunPool {
  const runsByPlan = new Map<Plan, ClusterRun>();
  const wanted = new Set<Plan>();
  return {
    countWorkers: () => atOnce,
    simulateAll: (jobs, { signal, onResult }) =>
      forEachConcurrent(jobs, { workers: atOnce, signal }, async (job, broken) => {
        const startMs = performance.now();
        const { plan } = job;
        const ran = await runOnCluster(plan, { store, campaign }, signal);
        runsByPlan.set(plan, ran);
        if (!broken.aborted && !ran.isAbandoned)
          onResult(job, ran.digest, performance.now() - startMs);
        runsByPlan.delete(plan);
        const { path } = ran.saved;
        if (!wanted.delete(plan) && path !== null) await removeOwnDirectory(path);
      }),
    save(plan) {
      wanted.add(plan);
      return Promise.resolve(
        runsByPlan.get(plan)?.saved ?? createUnsaved('a run could not be saved'),
      );
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

/** Executes a plan on a real cluster, and saves the run in the store. */
export async function runOnCluster(
  plan: Plan,
  { store, campaign }: Pick<ClusterOptions, 'store' | 'campaign'>,
  stop?: AbortSignal,
): Promise<ClusterRun> {
  let signal: AbortSignal | undefined;
  try {
    const [parts, world] = await Promise.all([loadParts(plan), loadWorld(plan.world)]);
    const { mayDiscard } = getProcedure(parts.workload);
    if (mayDiscard !== undefined) signal = stop;
    const request = { plan, parts, world, store, keep: false, facts: { campaign } };
    const { run, directory, problems } = await executeRun(
      { ...request, dropsValid: true },
      { ...(signal && { signal }) },
    );
    const failure = classifyFailure(run.results.verdict)?.signature ?? null;
    return {
      digest: createDigest({ ...run, virtualNs: 0, events: 0 }, null),
      saved: { path: directory.path, failure, problems },
      isAbandoned:
        signal?.aborted === true &&
        run.results.valid === 'unknown' &&
        mayDiscard?.(run.results) === true,
    };
  } catch (error) {
    const path = error instanceof RunAborted ? error.path : null;
    return {
      digest: createHarnessErrorDigest(error),
      saved: { path, failure: null, problems: [] },
      isAbandoned: signal?.aborted === true,
    };
  }
}
