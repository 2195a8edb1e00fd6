// Takes each result of a campaign through its steps: it is announced, journaled, confirmed, counted and saved.
import { join } from 'node:path';
import type { Plan } from '../../core/run/run.ts';
import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { startTimer } from '../../worlds/shared/timer.ts';
import { createAnnouncer } from './announcer.ts';
import { openCampaignJournal, resultsFile, unconfirmedFile } from './campaign-directory.ts';
import type { CampaignLimits, CampaignStop } from './campaign-stop.ts';
import { ConfirmationQueue, needsRepetition } from './confirmation.ts';
import type { SimulateAllOptions, SimulationJob } from './pool.ts';
import { RepeatedReasons } from './repeated-reasons.ts';
import { type CampaignRequest, countRunsPerCombination } from './request.ts';
import { type ResultLine, createResultLine } from './result-line.ts';
import type { RunId } from './run-order.ts';
import { type FailureSaver, getWaitMs } from './saver.ts';
import type { Confirmation } from './thread.ts';
import type { TimeLimit } from './time-limit.ts';
import type { UnconfirmedLine } from './unconfirmed.ts';

type Job = SimulationJob & RunId;

export interface IntakeOptions extends Pick<ProgressOptions, 'onNote'> {
  readonly saver: FailureSaver;
  readonly stop: CampaignStop;
  readonly timeLimit: TimeLimit;
  /** Receives a message for each file of results that could not be written. */
  readonly unwritten: string[];
  readonly countWorkers: () => number;
  /** Called with a run that has been counted, or that waits for its repetition. */
  readonly onAdvance: (plan: Plan) => void;
}

/** Once it is disposed of, it ignores the results of runs that the campaign has abandoned. */
export interface ResultIntake extends AsyncDisposable {
  readonly listeners: Required<Pick<SimulateAllOptions<Job>, 'onResult' | 'onUnconfirmed'>>;
  readonly addUnconfirmed: (line: UnconfirmedLine) => void;
  readonly confirmations: Pick<ConfirmationQueue, 'held' | 'finished'>;
}

export async function openResultIntake(
  request: CampaignRequest,
  { saver, stop, timeLimit, unwritten, countWorkers, onNote, onAdvance }: IntakeOptions,
): Promise<ResultIntake> {
  const { tally, groups, bugs, unconfirmed } = request.earlier;
  const cleanup = new AsyncDisposableStack();
  const openJournal = async (name: string) =>
    cleanup.use(await openCampaignJournal<ResultLine>(join(request.path, name), unwritten));
  const resultJournal = await openJournal(resultsFile);
  const unconfirmedJournal = await openJournal(unconfirmedFile);
  const confirmations = cleanup.use(openConfirmations(request.limits, timeLimit, stop.signal));
  const announcer = createAnnouncer(request, { confirmations, onNote, countWorkers });
  const reasons = new RepeatedReasons(groupCombinations(request));
  const record = (job: Job, { digest, saved }: Confirmation, wallMs: number): void => {
    if (cleanup.disposed) return;
    const { firstRun } = digest;
    const line = createResultLine({ ...job, wallMs }, digest);
    resultJournal.append(line);
    unconfirmed.settleRun(line);
    const isConclusive = bugs.isConclusive(line);
    tally.add(line, isConclusive);
    groups.add(line);
    bugs.add(line);
    saver.consider(line, job.plan, { saved, ...(firstRun && { firstRun }) });
    stop.consider(line, bugs.hasOnlyKnownBugs(line));
    const streak = reasons.add(line, line.outcome === 'unknown' && !isConclusive);
    if (streak !== undefined) stop.end(`ended after ${streak} runs in a row had the same reason`);
    onAdvance(job.plan);
  };
  const addUnconfirmed = (line: UnconfirmedLine): void => {
    unconfirmedJournal.append(line);
    unconfirmed.add(line);
  };
  /** The failure of a bug that is known, or counted already, cannot change the verdict. */
  const isNew = (line: ResultLine): boolean =>
    line.outcome === 'unknown' || !(bugs.hasSeenAll(line) || bugs.hasOnlyKnownBugs(line));
  const listeners: ResultIntake['listeners'] = {
    onUnconfirmed(job, digest) {
      const line = createResultLine({ ...job, wallMs: 0 }, digest);
      if (cleanup.disposed || !isNew(line)) return;
      addUnconfirmed(line);
      announcer.announceUnconfirmed(job.plan, line);
    },
    onResult(job, digest, wallMs) {
      const { endsCampaign } = digest;
      if (endsCampaign !== undefined) stop.fail(new Error(`seed ${job.seed}: ${endsCampaign}`));
      if (endsCampaign !== undefined || cleanup.disposed) return undefined;
      const line = createResultLine({ ...job, wallMs }, digest);
      const waits = needsRepetition(digest) && !bugs.hasSeenAll(line);
      if (waits && isNew(line)) addUnconfirmed(line);
      else unconfirmed.settleRun(line);
      announcer.announceResult(job.plan, line);
      const accepted = confirmations.add({
        digest,
        line,
        isCounted: () => bugs.hasSeenAll(line),
        repeat: () => saver.confirm(line, job.plan, digest),
        accept: (result) => record(job, result, wallMs),
      });
      if (waits) onAdvance(job.plan);
      return accepted;
    },
  };
  return {
    listeners,
    addUnconfirmed,
    confirmations,
    [Symbol.asyncDispose]: () => cleanup.disposeAsync(),
  };
}

/** Maps each combination that has runs to the first of those with which it shares its seeds. */
function groupCombinations(request: CampaignRequest): Map<number, number> {
  const totals = countRunsPerCombination(request);
  const groups = request.planners.map(
    ({ combination: { share } }, at) => [at, at - (share?.index ?? 0)] as const,
  );
  return new Map(groups.filter(([at]) => totals[at] !== 0));
}

/** Failures are held back until the campaign stops or has run for a while. A limit needs each one counted at once. */
function openConfirmations(
  { failures, save }: CampaignLimits,
  timeLimit: TimeLimit,
  stopped: AbortSignal,
): ConfirmationQueue & Disposable {
  const confirmations = new ConfirmationQueue({ holds: failures === null && save === 1 });
  const cancel = startTimer(getWaitMs(timeLimit), () => confirmations.release());
  stopped.addEventListener('abort', () => confirmations.release());
  return Object.assign(confirmations, { [Symbol.dispose]: cancel });
}
