// Runs the experiment of `diagnosis/experiment/` on the example of each new bug, after the last seed.
//
// The result is kept in the saved run, from which every summary reads it. It is true of the shortest failing
// run, so that replaces the whole one if it shows another violation. The example of merged shards is
// the example of one shard, and the experiment is deterministic, so they say the same as one machine,
// unless it has run out of time.
import { forEachConcurrent } from '../../../core/concurrent/for-each-concurrent.ts';
import { intersectClasses } from '../../../core/faults/fault-class.ts';
import type { Cause } from '../../../core/verdict/cause.ts';
import { isDoubt, isSameBug } from '../../../diagnosis/bugs/identity.ts';
import { listBugs } from '../../../diagnosis/bugs/run-bugs.ts';
import { type ShortenedRun, findNeededAct } from '../../../diagnosis/experiment/shortened-runs.ts';
import type { BugSummary } from '../../../core/run/bug-summary.ts';
import type { CampaignSummary } from '../../../core/run/campaign-summary.ts';
import { nameNodesInData } from '../../../reports/node-names.ts';
import type { BugExperiment } from '../../shared/experiment/save-experiment.ts';
import type { Planner } from '../combinations.ts';
import type { FailureSaver } from '../saver.ts';
import type { ExperimentPool } from '../pool.ts';
import type { BugGroup, BugTally } from './bug-tally.ts';
import { readResults } from '../../shared/readers/read-results.ts';
import { readTest } from '../../shared/readers/read-test.ts';
import type { RunCut } from '../../../core/run/run.ts';

/** A team does not work on more new bugs at once, and each costs about eight runs. */
const maxExaminedBugs = 10;

/** No further run of an experiment begins after this time. Most take seconds, but a seed with an outage can take minutes. */
const maxExperimentMs = 300_000;

export interface Examination {
  readonly bugs: BugTally;
  readonly planners: readonly Planner[];
  readonly pool: ExperimentPool;
  readonly saver: Pick<FailureSaver, 'wholeRuns' | 'report' | 'saveShortest' | 'removeWhole'>;
  readonly workers: number;
  /** Once it has aborted, no further run begins, and each experiment keeps what it has shown. */
  readonly signal: AbortSignal;
  /** Whether the time limit has room for a further run. */
  readonly hasTime: () => boolean;
  /** Called before each run, with the bugs that are finished and the runs so far. */
  readonly onRun: (progress: Readonly<Record<'done' | 'total' | 'runs', number>>) => void;
}

interface Examined extends BugExperiment {
  /** Whether a shorter run is now the example of the bug. */
  readonly isReplaced: boolean;
}

export async function examineBugs(examination: Examination): Promise<void> {
  const { bugs, planners, pool, saver, workers, signal, hasTime, onRun } = examination;
  const groups = bugs.listGroups().filter(isExaminable).slice(0, maxExaminedBugs);
  const progress = { done: 0, total: groups.length, runs: 0 };
  /** By saved run and cut. A detector reports many bugs in one run, and their experiments need the same runs. */
  const shortened = new Map<string, ShortenedRun | undefined>();
  const examine = async ({ saved: [example], scope }: BugGroup): Promise<Examined[]> => {
    if (example === undefined) return [];
    const [{ bug, bugNumber, line }, path] = example;
    const cause = await readCause(path, bugNumber);
    // A resumed campaign may have finished this experiment before.
    const { outcome = 'unfinished' } = cause?.experiment ?? {};
    if (cause === undefined || outcome !== 'unfinished' || cause.reproduction) return [];
    const plan = (planners[line.combination] as Planner).planFor(line.seed);
    const endMs = performance.now() + maxExperimentMs;
    /** The runs that have shown a bug with this identity, by their number of acts. */
    const cuts = new Map<number, RunCut>();
    const experiment = await findNeededAct({
      bug,
      remembered: scope.remembered,
      timeMs: plan.timeMs,
      whole: saver.wholeRuns.get(path),
      async run(cut) {
        const key = `${path} ${cut.maxActs} ${cut.workloadEndNs}`;
        if (!shortened.has(key)) {
          if (signal.aborted || !hasTime() || performance.now() > endMs) return undefined;
          onRun({ ...progress, runs: progress.runs++ });
          shortened.set(key, await pool.shorten(plan, cut));
        }
        const run = shortened.get(key);
        if (run?.bugs.some((each) => isSameBug(each, bug)) === true) cuts.set(cut.maxActs, cut);
        return run;
      },
    });
    if (experiment === undefined) return [];
    const cut = cuts.get(experiment.outcome === 'no-fault' ? 0 : experiment.act.number);
    const isDifferent = experiment.shownAs !== undefined && experiment.outcome !== 'unfinished';
    const isReplaced =
      isDifferent &&
      cut !== undefined &&
      !signal.aborted &&
      (await saver.saveShortest(example[0], { cut, experiment }));
    return [{ bugNumber, experiment, isReplaced }];
  };
  // Two bugs of one run would both rewrite its results.
  const byRun = Map.groupBy(groups, ({ saved }) => saved[0]?.[1]);
  await forEachConcurrent(byRun.values(), { workers, signal }, async (ofRun) => {
    const experiments: Examined[] = [];
    for (const group of ofRun) {
      experiments.push(...(await examine(group)));
      progress.done++;
    }
    const [example, path] = ofRun[0]?.saved[0] ?? [];
    if (example === undefined || path === undefined || experiments.length === 0) return;
    if (await saver.removeWhole(example.line, path)) return;
    const needsStacks = experiments.some(({ isReplaced }) => !isReplaced);
    await saver.report(example.line, path, experiments, needsStacks);
  });
}

/** A run of a regression test has a plan of its own, and its bug is understood already. */
function isExaminable({ file, saved: [example] }: BugGroup): boolean {
  if (example === undefined || file !== undefined) return false;
  const [{ bug, command }] = example;
  return command === undefined && !isDoubt(bug);
}

/** Resolves with undefined if the run has been deleted, or was aborted. */
async function readCause(path: string, bugNumber: number): Promise<Cause | undefined> {
  const results = await readResults(path).catch(() => undefined);
  return results && listBugs(results)[bugNumber - 1]?.cause;
}

/** Adds to the first new bugs what the saved runs of their examples say about their causes. */
export async function addCausesOfBugs(summary: CampaignSummary): Promise<CampaignSummary> {
  const examined = summary.bugs
    .filter(({ status, example }) => status === 'new' && typeof example?.path === 'string')
    .slice(0, maxExaminedBugs);
  const bugs: BugSummary[] = [];
  for (const bug of summary.bugs) bugs.push(examined.includes(bug) ? await addCause(bug) : bug);
  return { ...summary, bugs };
}

/** The shortest run of an experiment is one more failure of the bug, and often its mildest. */
async function addCause(bug: BugSummary): Promise<BugSummary> {
  const { example, needs, faultClasses } = bug;
  const path = example?.path ?? '';
  const cause = await readCause(path, example?.bugNumber ?? 1);
  const test = await readTest(path).catch(() => null);
  if (cause === undefined || test === null) return bug;
  const { experiment, calls, reproduction } = nameNodesInData(cause, test.plan);
  if (reproduction !== undefined) return { ...bug, reproduction };
  if (experiment === undefined) return { ...bug, ...(calls && { calls }) };
  // The history lacks a crash in the first start.
  const isRecorded = experiment.outcome === 'no-fault' || experiment.faults.length > 0;
  const isMilder = isRecorded && experiment.faults.length <= (needs?.length ?? Infinity);
  const { mildestSeed: _, ...ofExample } = bug;
  return {
    ...(isMilder ? ofExample : bug),
    experiment,
    ...(calls && { calls }),
    ...(isMilder && { needs: experiment.faults }),
    ...(faultClasses && { faultClasses: intersectClasses(faultClasses, experiment.faultClasses) }),
  };
}
