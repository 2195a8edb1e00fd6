import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { CampaignSummary, OutcomeCounts } from '../../core/run/campaign-summary.ts';
import type { Plan } from '../../core/run/run.ts';
import type { CampaignProgressFile, WorkerStats } from '../../results/campaign-progress.ts';
import { startProgressFile } from '../../results/progress-file.ts';
import type { PoolSize } from '../shared/executor/paying-threads.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { examineBugs } from './bugs/examine-bugs.ts';
import { listRegressionTests } from './bugs/regressions.ts';
import { saveRates } from './bugs/save-rates.ts';
import { testFixedBugs } from './bugs/test-fixed-bugs.ts';
import { openCampaignJournal, resultsFile } from './campaign-directory.ts';
import type { QueuedRuns } from './queue/queued-runs.ts';
import type { RunId } from './run-order.ts';
import { type CompletedRuns, assertReproducible } from './saved-progress.ts';
import {
  type CampaignLimits,
  type Ending,
  completeEnding,
  createCampaignStop,
} from './campaign-stop.ts';
import { type CampaignRequest, countRuns, countRunsPerCombination } from './request.ts';
import type { ResultLine } from './result-line.ts';
import { type FailureSaver, maxWaitMs, openFailureSaver } from './saver.ts';
import { iterateSeeds } from './seeds.ts';
import { includesRun } from './seed-shares.ts';
import {
  type RunPool,
  type SimulationJob,
  createClusterPool,
  createSimulatorPool,
} from './pool.ts';
import { summarizeCampaign } from './summarize.ts';
import { worldTraits, getNodeKind } from '../../core/cluster/world-traits.ts';
import { ConfirmationQueue } from './confirmation.ts';
import { describeSeedCost } from './seed-cost.ts';
import type { Confirmation } from './thread.ts';
import { addCodeCoverage } from './code-coverage.ts';
import { abandonAfterTermination } from '../../core/concurrent/termination.ts';
import { maskSecrets } from '../../core/secrets/mask.ts';
import { oneLine } from '../../reports/markup/one-line.ts';
import { type CampaignTask, watchTasks } from './tasks.ts';

/** The progress of a campaign, reported after each run and while the last failures are saved. */
export type CampaignStep =
  | {
      readonly phase: 'simulating';
      /** Completed runs, including those from before a resume. */
      readonly done: number;
      readonly total: number;
      readonly outcomes: OutcomeCounts;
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

/** Executes all remaining runs of a campaign, and summarizes all completed ones. The command began at `startMs`. */
export async function simulateSeeds(
  request: CampaignRequest,
  progress: CampaignListener,
  startMs: number,
): Promise<CampaignSummary> {
  const { limits, planners, plan, path, store, earlier } = request;
  const before = earlier.tally.done();
  const isSimulated = planners.some((each) => worldTraits[each.planFor(0).world].isDeterministic);
  await using pool = watchTasks(
    isSimulated
      ? createSimulatorPool(choosePoolSize(request), progress.signal)
      : createClusterPool({ workers: limits.workers, store, campaign: path }),
    (tasks) => progress.onTasks?.(tasks),
  );
  // Only simulated runs are deterministic.
  if (isSimulated && before < countRuns(request)) await assertReproducible(earlier, planners, pool);
  const searchStartMs = performance.now();
  const { groups, tally, bugs, regressions } = earlier;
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
    interrupted: progress.signal,
  });
  const unwritten: string[] = [];
  const ending = await runRemaining(request, {
    pool: remote ?? pool,
    localPool: pool,
    workers: () => remote?.workers() ?? [],
    saver,
    unwritten,
    progress,
  });
  const earlierMs = earlier.wallMs / pool.countWorkers();
  const searchMs = earlierMs + performance.now() - searchStartMs;
  await examineNewBugs(request, { pool, saver }, progress);
  const summary = summarizeCampaign({
    plan,
    path,
    planners,
    tally,
    groups,
    bugs,
    regressions,
    regressionTests: listRegressionTests(bugs.scopes, request.shard),
    workers: remote === null ? pool.countWorkers() : countThreads(remote.workers()),
    totals: countRunsPerCombination(request),
    elapsedMs: earlierMs + performance.now() - startMs,
    searchMs,
    ...ending,
    problems: [...request.notes, ...unwritten, ...saver.problems, ...(await saveRates(bugs))],
  });
  return await addCodeCoverage(summary, tally);
}

/** The experiments may make a campaign with a time limit longer by this share of it. */
const examinationShare = 0.2;

/** Runs the experiments, and writes the reports of the saved runs. */
async function examineNewBugs(
  { limits, planners, earlier: { bugs } }: CampaignRequest,
  { pool: { experiments: pool }, saver }: { readonly pool: RunPool; readonly saver: FailureSaver },
  { signal, onProgress }: CampaignListener,
): Promise<void> {
  if (pool === undefined) return;
  const timeMs = limits.timeMs === null ? null : examinationShare * limits.timeMs;
  using stop = createCampaignStop({ ...limits, timeMs }, signal);
  await abandonAfterTermination(signal, waitForGrace, async () => {
    await examineBugs({
      bugs,
      planners,
      pool,
      saver,
      workers: limits.workers,
      signal: stop.signal,
      onRun: (examined) =>
        onProgress?.({ phase: 'saving', pending: examined.total - examined.done, examined }),
    });
    await saver.reportDrafts();
  });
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

interface Executors extends Pick<QueuedRuns, 'workers'> {
  readonly pool: Pick<QueuedRuns, 'simulateAll'>;
  /** For regression tests, whose plans the workers of a queue do not have. */
  readonly localPool: RunPool;
  readonly saver: FailureSaver;
  /** Receives a message for each file of results that could not be written. */
  readonly unwritten: string[];
  readonly progress: ProgressOptions<CampaignStep>;
}

/** After SIGTERM, the runs in progress get this long. The summary needs the rest of the deadline. */
const terminationGraceMs = 2000;

function waitForGrace(finished: AbortSignal): Promise<void> {
  return sleep(terminationGraceMs, undefined, { signal: finished });
}

/** Executes the remaining runs, and waits until failures are saved. */
async function runRemaining(
  request: CampaignRequest,
  { pool, localPool, workers, saver, unwritten, progress }: Executors,
): Promise<Ending> {
  const { tally, groups, bugs, done } = request.earlier;
  const { signal, onProgress, onNote } = progress;
  using campaignStop = createCampaignStop(request.limits, signal);
  for (const line of request.heading) onNote?.(line);
  const results = join(request.path, resultsFile);
  await using journal = await openCampaignJournal<ResultLine>(results, unwritten);
  const before = tally.done();
  const total = countRuns(request);
  const startMs = performance.now();
  using confirmations = openConfirmations(request.limits, campaignStop.signal);
  const currentProgress = () => {
    const { length: held } = confirmations.held;
    return {
      done: tally.done() + held,
      total,
      outcomes: { ...tally.counts, invalid: tally.counts.invalid + held },
      runsPerSecond: (1000 * (tally.done() + held - before)) / (performance.now() - startMs),
      workers: workers(),
    };
  };
  const advance = (line: ResultLine, { workload, system, seed }: Plan): void => {
    campaignStop.consider(line, bugs.hasOnlyKnownBugs(line));
    const { runsPerSecond: seedsPerSecond, ...now } = currentProgress();
    onProgress?.({ phase: 'simulating', ...now, seedsPerSecond, workload, system, seed });
  };
  await using _ = startProgressFile(
    request.path,
    () => ({ schema: 1, ...currentProgress() }) satisfies CampaignProgressFile,
  );
  let isOver = false;
  const record = (job: SimulationJob & RunId, result: Confirmation, wallMs: number): void => {
    // An abandoned run ends when its pool does, which says nothing about its seed.
    if (isOver) return;
    const { combination, seed, plan } = job;
    const { firstRun, ...digest } = result.digest;
    const line = { combination, seed, ...digest, wallMs: Math.round(wallMs) };
    journal.append(line);
    tally.add(line, bugs.isConclusive(line));
    groups.add(line);
    bugs.add(line);
    saver.consider(line, plan, { saved: result.saved, ...(firstRun && { firstRun }) });
    advance(line, plan);
  };
  const countWorkers = (): number => countThreads(workers()) || localPool.countWorkers();
  const announce = createAnnouncer(request, { confirmations, onNote, countWorkers });
  const simulateAll = (): Promise<void> =>
    pool.simulateAll(remainingJobs(request, done), {
      signal: campaignStop.signal,
      onResult(job, digest, wallMs) {
        if (digest.endsCampaign !== undefined)
          throw new Error(`seed ${job.seed}: ${digest.endsCampaign}`);
        const line = { combination: job.combination, seed: job.seed, ...digest, wallMs };
        if (!isOver) announce(job.plan, line);
        const accepted = confirmations.add({
          digest,
          line,
          isCounted: () => bugs.hasSeenAll(line),
          repeat: () => saver.confirm(line, job.plan, digest),
          accept: (result) => record(job, result, wallMs),
        });
        if (confirmations.held.at(-1)?.line === line) advance(line, job.plan);
        return accepted;
      },
    });
  await abandonAfterTermination(signal, waitForGrace, async () => {
    await testFixedBugs(request, { pool: localPool, stop: campaignStop, unwritten }, progress);
    await simulateAll();
    await confirmations.finished();
    if (isOver) return;
    if (saver.pending() > 0) onProgress?.({ phase: 'saving', pending: saver.pending() });
    await saver.finished();
  });
  isOver = true;
  return tally.done() < total ? campaignStop.why() : completeEnding;
}

/** Failures are held back until the campaign stops or has run for a while. A limit needs each one counted at once. */
function openConfirmations(
  { failures, save }: CampaignLimits,
  stopped: AbortSignal,
): ConfirmationQueue & Disposable {
  const confirmations = new ConfirmationQueue({ holds: failures === null && save === 1 });
  const timer = setTimeout(() => confirmations.release(), maxWaitMs);
  stopped.addEventListener('abort', () => confirmations.release());
  return Object.assign(confirmations, { [Symbol.dispose]: () => clearTimeout(timer) });
}

interface AnnouncerOptions extends Pick<ProgressOptions, 'onNote'> {
  readonly confirmations: ConfirmationQueue;
  readonly countWorkers: () => number;
}

/** Creates a function that notes the cost of a program's first run, and the first run of each bug. */
function createAnnouncer(
  request: CampaignRequest,
  { confirmations, countWorkers, onNote }: AnnouncerOptions,
): (plan: Plan, line: ResultLine) => void {
  const { bugs, tally } = request.earlier;
  const runs = countRuns(request) - tally.done();
  let isFirst = true;
  return (plan, line) => {
    if (isFirst && getNodeKind(plan) === 'program' && runs > 1)
      onNote?.(describeSeedCost(line, { runs, threads: countWorkers() }));
    isFirst = false;
    const isHeld = confirmations.held.some(({ digest }) => digest.kind === line.kind);
    if (!isHeld && !bugs.hasSeenAll(line))
      onNote?.(describeFailure(plan, line, bugs.hasOnlyKnownBugs(line)));
  };
}

const maxNotedReasonLength = 300;

/** Announces the first run of a bug, before its repetition and its recording, which can take minutes. */
function describeFailure(plan: Plan, line: ResultLine, isKnown: boolean): string {
  const run = `seed ${plan.seed} of ${plan.workload} on ${plan.system}`;
  const reason = oneLine(maskSecrets(line.reason ?? ''), maxNotedReasonLength);
  return `${run} ${isKnown ? 'shows a known bug' : 'failed'}: ${reason}`;
}

/**
 * Yields jobs seed by seed across all combinations, so that an interrupted campaign has sampled
 * each of them.
 */
function* remainingJobs(
  { seeds, shard, planners }: CampaignRequest,
  done: CompletedRuns,
): Generator<SimulationJob & RunId> {
  let seedAt = 0;
  for (const seed of iterateSeeds(seeds)) {
    for (const [combination, planner] of planners.entries()) {
      const run = { combination, seed };
      const placed = { position: combination, share: planner.combination.share };
      if (!includesRun(shard, placed, { seed, seedAt }) || done.has(run)) continue;
      yield { ...run, plan: planner.planFor(seed) };
    }
    seedAt++;
  }
}
