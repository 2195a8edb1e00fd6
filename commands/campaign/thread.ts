import type { Json } from '../../core/json.ts';
import type { Plan, Run, RunCut } from '../../core/run/run.ts';
import { getLeadingFinding } from '../../diagnosis/findings.ts';
import { loadParts } from '../../plan/registry/parts.ts';
import { type Digest, createDigest } from './digest.ts';
import type { FirstRun } from '../shared/runs/second-run.ts';
import { repeatFailure, retractFailure, simulateToDigest } from './simulate-to-digest.ts';
import type { BugExperiment } from '../shared/experiment/save-experiment.ts';
import { createActLog, simulateShortened } from '../shared/experiment/shortened-run.ts';
import { maskPlan } from '../../plan/masked-settings.ts';
import type { ShortenedRun } from '../../diagnosis/experiment/shortened-runs.ts';
import type { Execution } from '../../runner/execution.ts';
import { serveTasks } from '../shared/executor/serve-tasks.ts';

/** What to add to the run that is saved at `path`, before its reports are written. */
export interface Annotation {
  readonly path: string;
  readonly experiments: readonly BugExperiment[];
  /** Whether the seed may run again for the stacks of its cause. */
  readonly readsStacks: boolean;
}

export interface SaveOptions {
  readonly store: string;
  readonly facts: Readonly<Record<string, Json>>;
  /** Spares the further run that the timeline of a program needs otherwise. */
  readonly firstRun?: FirstRun | undefined;
  /** Whether to leave the stacks and the reports to the task `annotate`. Default: false. */
  readonly isDraft?: boolean;
}

/** The final digest of a failure that has been repeated. */
export interface Confirmation {
  readonly digest: Digest;
  readonly saved?: SaveResult | undefined;
}

export interface SaveResult {
  /** Null if the run could not be saved. */
  readonly path: string | null;
  /** The kind of failure in the rerun, if any. */
  readonly failure: string | null;
  readonly problems: readonly string[];
  /** Present if the seed was simulated again, and that run has a verdict. */
  readonly secondRun?: Digest;
  /** Present if the run is a draft. It spares its experiments their first run. */
  readonly whole?: ShortenedRun;
  /** Whether the seed has not repeated its first run. Default: false. */
  readonly hasDiffered?: boolean;
}

const tasks = {
  run: (plan: Plan, _input: unknown, report: (seen: Digest) => void) =>
    simulateToDigest(plan, report),
  save: saveRun,
  confirm: confirmFailure,
  shorten,
  annotate: annotateRun,
};
export type CampaignTasks = typeof tasks;
serveTasks(tasks);

/** Runs a seed whose faults stop acting early. */
async function shorten(plan: Plan, cut: RunCut): Promise<ShortenedRun> {
  return (await simulateShortened(plan, cut)).run;
}

/** Resolves with what could not be written. */
async function annotateRun(whole: Plan, annotation: Annotation): Promise<readonly string[]> {
  const { openRun } = await import('../shared/runs/open-run.ts');
  const { saveExperiments } = await import('../shared/experiment/save-experiment.ts');
  const parts = await loadParts(whole);
  const opened = await openRun('', annotation.path);
  const plan = { ...whole, cut: opened.test.plan.cut };
  // The campaign's plan is trusted, and the saved one only names its system.
  const saved = { ...opened, test: { ...opened.test, plan: maskPlan(plan, parts.system) } };
  const seed = annotation.readsStacks ? { plan, parts } : undefined;
  return saveExperiments(saved, annotation.experiments, seed);
}

/** Repeats a failure. With `save`, the repetition is also the run that is saved. */
async function confirmFailure(
  plan: Plan,
  { digest, save }: { readonly digest: Digest; readonly save: SaveOptions | undefined },
): Promise<Confirmation> {
  // A save that has failed, for example on a full disk, says nothing about the seed.
  const saved =
    save && (await saveRun(plan, { ...save, firstRun: digest.firstRun }).catch(() => undefined));
  if (saved?.hasDiffered === true) return { digest: await retractFailure(plan, digest) };
  if (saved !== undefined && saved.failure === digest.kind) return { digest, saved };
  return { digest: await repeatFailure(plan, digest), saved };
}

/** Equivalent to `dtest run` with this plan: saves all files to the results directory. */
async function saveRun(plan: Plan, options: SaveOptions): Promise<SaveResult> {
  const { store, facts, firstRun, isDraft = false } = options;
  // Loaded lazily: the report renderers take a second to load, and most threads never save a run.
  const { RunAborted, executeRun, recordRun } = await import('../shared/runs/saved-run.ts');
  const { createSimulatedWorld } = await import('../../worlds/simulator/world.ts');
  const { UnrepeatedFailure, prepareRerun } = await import('../shared/runs/second-run.ts');
  const rerun = firstRun && prepareRerun(firstRun);
  const acts = createActLog();
  const world = createSimulatedWorld({ trace: rerun?.recorder, onAct: acts.onAct });
  const summarize = (run: Run): Digest => {
    const { checksum } = run.facts;
    const ended = { ...run, virtualNs: world.time.nowNs(), events: world.time.events() };
    return { ...createDigest(ended, null), ...(typeof checksum === 'string' && { checksum }) };
  };
  try {
    const parts = await loadParts(plan);
    let execution: Execution | undefined;
    const onExecuted = (recorded: Execution): void => void (execution = recorded);
    const request = { plan, parts, world, store, keep: false, facts, rerun, onExecuted };
    const { run, directory, problems } = await (isDraft ? recordRun : executeRun)(request, {});
    const { results } = run;
    return {
      path: directory.path,
      failure: getLeadingFinding(results)?.signature ?? null,
      problems,
      secondRun: summarize(run),
      ...(isDraft && execution && { whole: acts.describe(plan, { execution, results }) }),
    };
  } catch (error) {
    if (!(error instanceof RunAborted)) throw error;
    const aborted = { path: error.path, failure: null, problems: [] };
    if (!(error.cause instanceof UnrepeatedFailure)) return aborted;
    return { ...aborted, hasDiffered: true, secondRun: summarize(error.cause.getRun()) };
  }
}
