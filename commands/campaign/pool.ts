// The runs of a campaign on this machine, each reduced to its digest.
import { Worker } from 'node:worker_threads';
import type { PoolSize } from '../shared/executor/paying-threads.ts';
import { entryUrl } from '../../core/entry-point.ts';
import type { Plan } from '../../core/run/run.ts';
import type { RunCut, ShortenedRun } from '../../diagnosis/experiment/shortened-runs.ts';
import type { Annotation, CampaignTasks, Confirmation, SaveOptions, SaveResult } from './thread.ts';
import {
  type Digest,
  createDigest,
  createHarnessErrorDigest,
  createTimeoutDigest,
} from './digest.ts';
import { type TaskFailure, describeTaskFailure, runAll } from '../shared/executor/executor.ts';
import { createThreadExecutor } from '../shared/executor/thread-executor.ts';
import { createClusterExecutor } from '../shared/executor/cluster-executor.ts';
import { classifyFailure } from '../../diagnosis/failure-kind.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';
import { executeRun } from '../shared/runs/saved-run.ts';

/** Saving repeats a run that may have come close to its limit, and also writes its reports. */
const saveFactor = 3;

export interface SimulationJob {
  readonly plan: Plan;
}

export interface SimulateAllOptions<Job> {
  /** On abort, no more runs are started and those in progress finish. */
  readonly signal?: AbortSignal;
  /**
   * Called for each run in order of completion. `wallMs` is its wall-clock duration. If it returns a
   * promise, a local pool waits for that before it starts another run in its place.
   */
  readonly onResult: (job: Job, digest: Digest, wallMs: number) => unknown;
}

/** A pool that executes runs until it is disposed. */
export interface RunPool extends AsyncDisposable {
  /**
   * Executes and checks runs. Jobs are pulled lazily, so the iterable may be infinite or depend on
   * earlier results. A run that throws, kills its thread or times out still gets a result. Rejects
   * only if `jobs` or `onResult` throws.
   */
  simulateAll<Job extends SimulationJob>(
    jobs: Iterable<Job>,
    options: SimulateAllOptions<Job>,
  ): Promise<void>;
  /** Reruns a plan and saves all its files, as `dtest run` would. */
  save(plan: Plan, options: SaveOptions): Promise<SaveResult>;
  /** Repeats the failure of a simulated program and, with `save`, saves that run. */
  confirm?(plan: Plan, digest: Digest, save: SaveOptions | undefined): Promise<Confirmation>;
  /** Returns how many runs it executes at once by now. */
  readonly countWorkers: () => number;
  /** Present if the runs are simulated. */
  readonly experiments?: ExperimentPool | undefined;
}

/** The steps of an experiment on a failing seed. */
export interface ExperimentPool {
  /** Runs a seed with fewer acts of faults. Resolves with undefined if that run is given up, or has no verdict. */
  shorten(plan: Plan, cut: RunCut): Promise<ShortenedRun | undefined>;
  /** Adds the results to the saved run, and writes its reports. Resolves with what could not be written. */
  annotate(plan: Plan, annotation: Annotation): Promise<readonly string[]>;
}

/** The result of a save that failed. */
export function createUnsaved(problem: string): SaveResult {
  return { path: null, failure: null, problems: [problem] };
}

/**
 * Creates a pool of worker threads that simulate and check runs. Soon after `interrupted` has aborted, it
 * gives up its runs and its optional saves, which then have no result.
 */
export function createSimulatorPool(size: PoolSize, interrupted?: AbortSignal): RunPool {
  const executor = createThreadExecutor<CampaignTasks>(
    (options) => new Worker(entryUrl('commands/campaign/thread.ts'), options),
    { size, interrupted },
  );
  const saving = { budgetFactor: saveFactor, isEssential: true };
  return {
    countWorkers: executor.countWorkers,
    simulateAll: (jobs, { signal, onResult }) =>
      runAll(executor, jobs, signal, async (job, result) => {
        if (result.kind === 'abandoned') return;
        await onResult(
          job,
          result.kind === 'done' ? result.value : toDigest(result),
          result.wallMs,
        );
      }),
    async confirm(plan, digest, save) {
      const result = await executor.call('confirm', plan, { digest, save }, saving);
      return result.kind === 'done' ? result.value : { digest: toDigest(result) };
    },
    async save(plan, options) {
      const isEssential = options.isOptional !== true;
      const result = await executor.call('save', plan, options, { ...saving, isEssential });
      if (result.kind === 'done') return result.value;
      if (result.kind === 'abandoned') return { path: null, failure: null, problems: [] };
      return createUnsaved(`a run could not be saved: ${describeTaskFailure(result)}`);
    },
    experiments: {
      async shorten(plan, cut) {
        const result = await executor.call('shorten', plan, cut);
        return result.kind === 'done' ? result.value : undefined;
      },
      async annotate(plan, annotation) {
        const result = await executor.call('annotate', plan, annotation, saving);
        if (result.kind === 'done') return result.value;
        return [`its reports could not be written: ${describeTaskFailure(result)}`];
      },
    },
    [Symbol.asyncDispose]: () => executor[Symbol.asyncDispose](),
  };
}

interface ClusterPoolOptions {
  readonly workers: number;
  readonly store: string;
  /** The campaign's directory. */
  readonly campaign: string;
}

/** Creates a pool that runs plans on real clusters. A run is removed unless `onResult` calls `save`. */
export function createClusterPool({ workers, store, campaign }: ClusterPoolOptions): RunPool {
  const executor = createClusterExecutor({
    workers,
    async prepare(plan) {
      const [parts, world] = await Promise.all([loadParts(plan), loadWorld(plan.world)]);
      return { parts, world, store, facts: { campaign }, dropsValid: true };
    },
    record: executeRun,
    reduce: (_plan, { run, problems }) => ({
      digest: createDigest({ ...run, virtualNs: 0, events: 0 }, null),
      failure: classifyFailure(run.results.verdict)?.signature ?? null,
      problems,
    }),
  });
  /** The runs whose `onResult` has not yet returned. */
  const offered = new Map<Plan, SaveResult>();
  return {
    countWorkers: executor.countWorkers,
    simulateAll: (jobs, { signal, onResult }) =>
      runAll(executor, jobs, signal, async (job, result) => {
        const { path = null, wallMs } = result;
        if (result.kind !== 'abandoned') {
          const { digest, ...saved } =
            result.kind === 'done'
              ? result.value
              : { digest: toDigest(result), failure: null, problems: [] };
          offered.set(job.plan, { ...saved, path });
          await onResult(job, digest, wallMs);
          offered.delete(job.plan);
        }
        if (path !== null) await executor.release(path);
      }),
    save(plan) {
      const saved = offered.get(plan) ?? createUnsaved('a run could not be saved');
      if (saved.path !== null) executor.keep(saved.path);
      return Promise.resolve(saved);
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

function toDigest(failure: TaskFailure): Digest {
  if (failure.kind === 'overdue') return createTimeoutDigest(failure.budgetMs);
  return createHarnessErrorDigest(
    failure.kind === 'failed' ? failure.error : describeTaskFailure(failure),
  );
}
