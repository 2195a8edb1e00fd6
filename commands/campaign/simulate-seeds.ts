import type { CampaignSummary, OutcomeCounts } from '../../core/run/campaign-summary.ts';
import type { CampaignProgressFile, WorkerStats } from '../../results/campaign-progress.ts';
import { startProgressFile } from '../../results/progress-file.ts';
import type { PoolSize } from '../shared/executor/paying-threads.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { examineBugs } from './bugs/examine-bugs.ts';
import { saveRates } from './bugs/save-rates.ts';
import { listRegressionTests } from './bugs/regressions.ts';
import { testFixedBugs } from './bugs/test-fixed-bugs.ts';
import type { QueuedRuns } from './queue/queued-runs.ts';
import { assertReproducible } from './saved-progress.ts';
import { completeEnding, createCampaignStop } from './campaign-stop.ts';
import {
  type CampaignRequest,
  countRuns,
  countRunsPerCombination,
  iterateJobs,
} from './request.ts';
import { openFailureSaver } from './saver.ts';
import { type RunPool, createClusterPool, createSimulatorPool } from './pool.ts';
import { summarizeCampaign } from './summarize.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { addCodeCoverage } from './code-coverage.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { messageOf } from '../../core/message-of.ts';
import type { TimeLimit } from './time-limit.ts';
import { type CampaignTask, watchTasks } from './tasks.ts';
import { type IntakeOptions, type ResultIntake, openResultIntake } from './result-intake.ts';

/** The progress of a campaign, reported after each run and while the last failures are saved. */
export type CampaignStep =
  | {
      readonly phase: 'simulating';
      /** Completed runs, including those from before a resume. */
      readonly done: number;
      readonly total: number;
      readonly outcomes: OutcomeCounts;
      /** The runs that have failed, or are suspected to, and have yet to be repeated. They are not in `outcomes`. */
      readonly unconfirmed: number;
      /** Measured since the campaign was started or resumed. */
      readonly seedsPerSecond: number;
      /** The queue workers that have responded. */
      readonly workers: readonly WorkerStats[];
      /** `workload`, `system` and `seed` identify the run that finished last. */
      readonly workload: string;
      readonly system: string;
      readonly seed: number;
    }
  | {
      readonly phase: 'saving';
      readonly pending: number;
      /** Present while the seeds of new bugs run with fewer faults: the bugs that are finished, and the runs so far. */
      readonly examined?: Readonly<Record<'done' | 'total' | 'runs', number>>;
    };

export interface CampaignListener extends ProgressOptions<CampaignStep> {
  /** @internal Called whenever a worker of this machine begins or ends a task. */
  readonly onTasks?: ((tasks: readonly CampaignTask[]) => void) | undefined;
}

/** Executes all remaining runs of a campaign, and summarizes all completed ones. */
export async function simulateSeeds(
  request: CampaignRequest,
  progress: Omit<CampaignListener, 'signal'>,
  timeLimit: TimeLimit,
): Promise<CampaignSummary> {
  const { limits, planners, plan, path, store, earlier } = request;
  const before = earlier.tally.done();
  const isSimulated = planners.some((each) => worldTraits[each.planFor(0).world].isDeterministic);
  await using pool = watchTasks(
    isSimulated
      ? createSimulatorPool(choosePoolSize(request), timeLimit.signal)
      : createClusterPool({
          workers: limits.workers,
          store,
          campaign: path,
          interrupted: timeLimit.signal,
        }),
    (tasks) => progress.onTasks?.(tasks),
  );
  progress.onTasks?.([]);
  // Only simulated runs are deterministic.
  if (isSimulated && before < countRuns(request)) await assertReproducible(earlier, planners, pool);
  const searchStartMs = performance.now();
  const { groups, tally, bugs, unconfirmed, regressions } = earlier;
  await using remote = await connectRemoteWorkers(request, progress);
  // A simulated run is reproduced locally from its seed. A real-time run must come from the machine
  // that executed it.
  const archive = isSimulated ? pool : (remote ?? pool);
  await using saver = await openFailureSaver({
    path,
    store,
    each: limits.save,
    planners,
    groups,
    bugs,
    tally,
    pool: archive,
    timeLimit,
  });
  const unwritten: string[] = [];
  const stop = createCampaignStop({ ...limits, timeLimit, hasExperiments: isSimulated });
  await runRemaining(request, {
    stop,
    timeLimit,
    pool: remote ?? pool,
    localPool: pool,
    workers: () => remote?.workers() ?? [],
    saver,
    unwritten,
    progress,
  });
  const ending = tally.done() < countRuns(request) ? stop.why() : completeEnding;
  const earlierMs = earlier.wallMs / pool.countWorkers();
  const searchMs = earlierMs + performance.now() - searchStartMs;
  await examineNewBugs(request, { localPool: pool, saver, timeLimit, progress }).catch(stop.fail);
  const errors = [...new Set(stop.errors.map((error) => maskSecrets(messageOf(error))))];
  const summary = summarizeCampaign({
    plan,
    path,
    planners,
    tally,
    groups,
    bugs,
    unconfirmed,
    regressions,
    regressionTests: listRegressionTests(bugs.scopes, request.shard),
    workers: remote === null ? pool.countWorkers() : countThreads(remote.workers()),
    totals: countRunsPerCombination(request),
    elapsedMs: earlierMs + timeLimit.elapsedMs,
    searchMs,
    ...ending,
    problems: [
      ...errors,
      ...request.notes,
      ...unwritten,
      ...saver.problems,
      ...(await saveRates(bugs)),
    ],
  });
  // An error is the result only if it would hide no failure.
  if (errors.length > 0 && summary.valid !== 'invalid' && unconfirmed.size === 0)
    throw stop.errors[0];
  return await addCodeCoverage(summary, tally);
}

/** After this share of a time limit, no run of an experiment begins, so that its report can still be written. */
const experimentShare = 0.9;

/** Runs the experiments, and writes the reports of the saved runs. */
async function examineNewBugs(
  { limits, planners, earlier: { bugs } }: CampaignRequest,
  {
    localPool,
    saver,
    timeLimit,
    progress,
  }: Pick<Executors, 'localPool' | 'saver' | 'timeLimit' | 'progress'>,
): Promise<void> {
  const { experiments: pool } = localPool;
  if (pool === undefined) return;
  await examineBugs({
    bugs,
    planners,
    pool,
    saver,
    workers: limits.workers,
    signal: timeLimit.signal,
    hasTime: () => timeLimit.elapsedMs < experimentShare * timeLimit.totalMs,
    onRun: (examined) =>
      progress.onProgress?.({ phase: 'saving', pending: examined.total - examined.done, examined }),
  });
  await saver.reportDrafts();
}

function choosePoolSize(request: CampaignRequest): PoolSize {
  const { limits, queue, earlier } = request;
  if (limits.mayUseFewer !== true) return limits.workers;
  const expectedTasks = queue === undefined ? countRuns(request) - earlier.tally.done() : 0;
  return { max: limits.workers, expectedTasks };
}

/** Connects to the remote workers, if the campaign uses a queue. */
async function connectRemoteWorkers(
  { queue, plan }: CampaignRequest,
  { onNote }: ProgressOptions<CampaignStep>,
): Promise<QueuedRuns | null> {
  if (queue === undefined) return null;
  const { openQueuedRuns } = await import('./queue/queued-runs.ts');
  return await openQueuedRuns({ url: queue, combinations: plan.combinations, onNote });
}

function countThreads(workers: readonly WorkerStats[]): number {
  return workers.reduce((sum, { threads }) => sum + threads, 0);
}

interface Executors
  extends
    Pick<QueuedRuns, 'workers'>,
    Pick<IntakeOptions, 'saver' | 'stop' | 'timeLimit' | 'unwritten'> {
  readonly pool: Pick<QueuedRuns, 'simulateAll'>;
  /** For regression tests, whose plans the workers of a queue do not have. */
  readonly localPool: RunPool;
  readonly progress: ProgressOptions<CampaignStep>;
}

/** Executes the remaining runs, and waits until failures are saved. */
async function runRemaining(
  request: CampaignRequest,
  { pool, localPool, workers, saver, stop, timeLimit, unwritten, progress }: Executors,
): Promise<void> {
  const { tally, unconfirmed, done } = request.earlier;
  const { onProgress, onNote } = progress;
  for (const line of request.heading) onNote?.(line);
  const before = tally.done();
  const total = countRuns(request);
  const startMs = performance.now();
  const currentProgress = () => {
    const ended = tally.done() + intake.confirmations.held.length;
    return {
      done: ended,
      total,
      outcomes: { ...tally.counts },
      unconfirmed: unconfirmed.size,
      runsPerSecond: (1000 * (ended - before)) / (performance.now() - startMs),
      workers: workers(),
    };
  };
  await using intake: ResultIntake = await openResultIntake(request, {
    saver,
    stop,
    timeLimit,
    unwritten,
    onNote,
    countWorkers: () => countThreads(workers()) || localPool.countWorkers(),
    onAdvance({ workload, system, seed }) {
      const { runsPerSecond: seedsPerSecond, ...now } = currentProgress();
      onProgress?.({ phase: 'simulating', ...now, seedsPerSecond, workload, system, seed });
    },
  });
  await using _ = startProgressFile(request.path, (): CampaignProgressFile => {
    const { unconfirmed: runs, outcomes, ...now } = currentProgress();
    return { schema: 1, ...now, outcomes: { ...outcomes, unconfirmed: runs } };
  });
  // After an error in one step, the later ones still confirm and save what has been found.
  await timeLimit.bound(async () => {
    const { addUnconfirmed: onUnconfirmed } = intake;
    const executors = { pool: localPool, stop, timeLimit, unwritten, onUnconfirmed };
    await testFixedBugs(request, executors, progress).catch(stop.fail);
    const options = { signal: stop.signal, unwanted: stop.overdue, ...intake.listeners };
    await pool.simulateAll(iterateJobs(request, done), options).catch(stop.fail);
    await intake.confirmations.finished().catch(stop.fail);
    if (saver.pending() > 0) onProgress?.({ phase: 'saving', pending: saver.pending() });
    await saver.finished().catch(stop.fail);
  });
}
