// The runs of a campaign on this machine, each reduced to its digest.
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { Worker } from 'node:worker_threads';
import type { PoolSize } from '../shared/executor/paying-threads.ts';
import { threadUrl } from '../../core/entry-point.ts';
import type { Plan, Results, RunCut } from '../../core/run/run.ts';
import type { ShortenedRun } from '../../diagnosis/experiment/shortened-runs.ts';
import type { Annotation, CampaignTasks, Confirmation, SaveOptions, SaveResult } from './thread.ts';
import {
  type Digest,
  createDigest,
  createHarnessErrorDigest,
  createSuspicionDigest,
  createTimeoutDigest,
} from './digest.ts';
import {
  type ExecutorOptions,
  type TaskFailure,
  describeTaskFailure,
  runAll,
} from '../shared/executor/executor.ts';
import { createThreadExecutor } from '../shared/executor/thread-executor.ts';
import { createClusterExecutor } from '../shared/executor/cluster-executor.ts';
import { getLeadingFinding } from '../../diagnosis/findings.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';
import { type ExecutedRun, executeRun } from '../shared/runs/saved-run.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';

/** Saving repeats a run that may have come close to its limit, and also writes its reports. */
const saveFactor = 3;

export interface SimulationJob {
  readonly plan: Plan;
}

export interface SimulateAllOptions<Job> {
  /** On abort, no more runs are started. */
  readonly signal?: AbortSignal;
  /** On abort, the simulations in progress are abandoned. */
  readonly unwanted?: AbortSignal;
  /**
   * Called for each run in order of completion. `wallMs` is its wall-clock duration. If it returns a
   * promise, a local pool waits for that before it starts another run in its place.
   */
  readonly onResult: (job: Job, digest: Digest, wallMs: number) => unknown;
  /** Called with a failure or a suspicion that its run has yet to confirm. An abandoned run has no other result. */
  readonly onUnconfirmed?: (job: Job, digest: Digest) => void;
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
  /** Repeats the failure of a simulated program and, with `save`, saves that run. Resolves with undefined if it is abandoned. */
  confirm?(
    plan: Plan,
    digest: Digest,
    save: SaveOptions | undefined,
  ): Promise<Confirmation | undefined>;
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
 * abandons all its work.
 */
export function createSimulatorPool(size: PoolSize, interrupted?: AbortSignal): RunPool {
  const executor = createThreadExecutor<CampaignTasks>(
    (options) => new Worker(threadUrl('commands/campaign/thread.ts'), options),
    { size, interrupted },
  );
  const saving = { budgetFactor: saveFactor };
  let longestMs = 0;
  return {
    countWorkers: executor.countWorkers,
    simulateAll: (jobs, { signal, unwanted, onResult, onUnconfirmed }) =>
      runAll(executor, jobs, {
        stop: signal,
        unwanted,
        onInterim: (job, digest) => onUnconfirmed?.(job, digest),
        async onResult(job, result) {
          if (result.kind === 'abandoned') {
            if (isProbablyHung(result.wallMs, longestMs))
              onUnconfirmed?.(job, createSuspicionDigest(describeHang(result.wallMs)));
            return;
          }
          longestMs = Math.max(longestMs, result.wallMs);
          const digest = result.kind === 'done' ? result.value : toDigest(result);
          await onResult(job, digest, result.wallMs);
        },
      }),
    async confirm(plan, digest, save) {
      const result = await executor.call('confirm', plan, { digest, save }, saving);
      if (result.kind === 'abandoned') return undefined;
      return result.kind === 'done' ? result.value : { digest: toDigest(result) };
    },
    async save(plan, options) {
      const result = await executor.call('save', plan, options, saving);
      if (result.kind === 'done') return result.value;
      if (result.kind === 'abandoned')
        return createUnsaved('the campaign ended before this run was saved');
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
        if (result.kind === 'abandoned') return [describeMissingReports(annotation.path)];
        return [`its reports could not be written: ${describeTaskFailure(result)}`];
      },
    },
    [Symbol.asyncDispose]: () => executor[Symbol.asyncDispose](),
  };
}

/** With less, a pause of the machine would make a run of milliseconds look hung. */
const minHangMs = 10_000;
const hangFactor = 10;

/** A time limit may come before a run's own limit. The other workers' passes must not hide a run that hangs. */
function isProbablyHung(wallMs: number, longestMs: number): boolean {
  return longestMs > 0 && wallMs > Math.max(minHangMs, hangFactor * longestMs);
}

function describeHang(wallMs: number): string {
  return `the run had not ended after ${Math.round(wallMs / 1000)} s, over ${hangFactor} times as long as any other took`;
}

interface ClusterPoolOptions extends ExecutorOptions {
  readonly workers: number;
  readonly store: string;
  /** The campaign's directory. */
  readonly campaign: string;
}

interface ClusterRun extends Omit<SaveResult, 'path'> {
  readonly digest: Digest;
  /** Whether anything in it looks wrong. */
  readonly isSuspect: boolean;
}

/**
 * Creates a pool that runs plans on real clusters. A run is removed unless `onResult` calls `save`. When
 * `interrupted` aborts, the runs in progress are ended and checked, and only a suspect one has a result.
 */
export function createClusterPool(options: ClusterPoolOptions): RunPool {
  const { workers, store, campaign, interrupted } = options;
  const isInterrupted = (): boolean => interrupted?.aborted === true;
  const executor = createClusterExecutor<ExecutedRun, ClusterRun>({
    workers,
    interrupted,
    async prepare(plan, report) {
      const [parts, world] = await Promise.all([loadParts(plan), loadWorld(plan.world)]);
      return {
        parts,
        world,
        store,
        facts: { campaign },
        needsReports: ({ valid, findings }) =>
          !isInterrupted() && (valid !== 'valid' || findings !== undefined),
        onSuspicion: (summary) =>
          report({ ...unfinishedRun, digest: createSuspicionDigest(summary) }),
      };
    },
    record: executeRun,
    reduce(_plan, { run, problems }) {
      const lacksReports = isInterrupted() && !existsSync(join(run.path, 'report.html'));
      return {
        digest: createDigest({ ...run, virtualNs: 0, events: 0 }, null),
        failure: getLeadingFinding(run.results)?.signature ?? null,
        problems: lacksReports ? [...problems, describeMissingReports(run.path)] : problems,
        isSuspect: isSuspect(run.results),
      };
    },
  });
  /** The runs whose `onResult` has not yet returned. */
  const offered = new Map<Plan, SaveResult>();
  return {
    countWorkers: executor.countWorkers,
    simulateAll: (jobs, { signal, onResult, onUnconfirmed }) =>
      runAll(executor, jobs, {
        stop: signal,
        onInterim: (job, { digest }) => onUnconfirmed?.(job, digest),
        async onResult(job, result) {
          const { path = null, wallMs } = result;
          const run =
            result.kind === 'done' ? result.value : { ...unfinishedRun, digest: toDigest(result) };
          if (result.kind !== 'abandoned' && (run.isSuspect || !isInterrupted())) {
            offered.set(job.plan, { failure: run.failure, problems: run.problems, path });
            await onResult(job, run.digest, wallMs);
            offered.delete(job.plan);
          }
          if (path !== null) await executor.release(path);
        },
      }),
    save(plan) {
      const saved = offered.get(plan) ?? createUnsaved('a run could not be saved');
      if (saved.path !== null) executor.keep(saved.path);
      return Promise.resolve(saved);
    },
    [Symbol.asyncDispose]: () => Promise.resolve(),
  };
}

const unfinishedRun = { failure: null, problems: [], isSuspect: false } as const;

/** A run that was cut short always has incomplete checks, which say nothing about the system. */
function isSuspect({ valid, verdict, findings = [] }: Results): boolean {
  return (
    valid === 'invalid' ||
    verdict.parts?.some(({ details }) => details?.isUnconfirmed === true) === true ||
    findings.some(({ kind, status }) => kind !== 'incomplete-check' && status !== 'excused')
  );
}

function describeMissingReports(path: string): string {
  const verb = existsSync(join(path, 'report.html')) ? 'updated' : 'written';
  return `the campaign ended before its reports were ${verb}; dtest report ${shellQuote(path)} writes them`;
}

function toDigest(failure: TaskFailure): Digest {
  if (failure.kind === 'overdue') return createTimeoutDigest(failure.budgetMs);
  return createHarnessErrorDigest(
    failure.kind === 'failed' ? failure.error : describeTaskFailure(failure),
  );
}
