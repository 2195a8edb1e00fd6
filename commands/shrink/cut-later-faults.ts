// The first step of shrinking a simulated run. Unlike the passes that follow, it leaves the run as it is up
// to the last needed fault, so it works where any other change makes the failure disappear.
import type { FaultExperiment } from '../../core/verdict/cause.ts';
import type { Checked } from '../../diagnosis/findings.ts';
import { findNeededAct } from '../../diagnosis/experiment/shortened-runs.ts';
import type { RecordedRun } from '../../runner/schedule/run-faults.ts';
import { saveExperiments } from '../shared/experiment/save-experiment.ts';
import { simulateShortened } from '../shared/experiment/shortened-run.ts';
import type { SimulatingPool } from '../shared/attempts/simulating-pool.ts';
import { maskPlan } from '../../plan/masked-settings.ts';
import type { RunSearch } from './failed-run.ts';
import { findSymptom, hasSameSymptom } from '../../diagnosis/evidence/symptom.ts';
import type { RunCut } from '../../core/run/run.ts';

export interface LaterFaultsCut {
  readonly experiment: FaultExperiment;
  /** The run without the later faults. Absent if that has another symptom, which shrinking must keep. */
  readonly shortest?: RecordedRun & { readonly results: Checked };
}

/** The other passes need the rest of the budget. */
const budgetShare = 0.5;

/** Runs the experiment, unless the saved run has it, and adds it to that run. Resolves with undefined if it shows nothing. */
export async function cutLaterFaults(
  recorded: RecordedRun,
  search: RunSearch,
  pool: SimulatingPool,
): Promise<LaterFaultsCut | undefined> {
  const { saved, request, budget, work, onAttempt } = search;
  const { parts } = request;
  const { plan } = saved.test;
  /** The runs that have failed, by their number of acts. */
  const failing = new Map<number, RunCut>();
  const run = async (cut: RunCut) => {
    if (!budget.hasRoom(budgetShare)) return undefined;
    onAttempt('last needed fault', plan);
    budget.spend();
    const shortened = await pool.shorten(plan, cut);
    if (shortened !== undefined && shortened.bugs.length > 0)
      failing.set(shortened.acts.length, cut);
    return shortened;
  };
  const earlier = saved.bug.cause?.experiment;
  const isFinished = earlier !== undefined && earlier.outcome !== 'unfinished';
  const experiment = isFinished
    ? earlier
    : await findNeededAct({ bug: saved.bug, remembered: [], timeMs: plan.timeMs, run });
  if (experiment === undefined) return undefined;
  if (plan.cut !== undefined) return { experiment };
  const acts = experiment.outcome === 'no-fault' ? 0 : experiment.act.number;
  if (isFinished) {
    await run({ maxActs: acts });
  } else {
    const masked = { ...saved, test: { ...saved.test, plan: maskPlan(plan, parts.system) } };
    const seed = work.signal?.aborted === true ? undefined : { plan, parts };
    const problems = await saveExperiments(
      masked,
      [{ bugNumber: saved.bugNumber, experiment }],
      seed,
    );
    for (const problem of problems) work.onNote?.(`warning: ${problem}`);
  }
  const cut = failing.get(acts);
  if (cut === undefined || work.signal?.aborted === true) return { experiment };
  // The pool has shown that this run ends, but has not kept its history.
  const { execution, results } = (await simulateShortened(plan, cut, parts)).simulated;
  const { history, statusSamples, mainEndNs } = execution;
  const original = findSymptom(recorded.history, saved.results, recorded.statusSamples);
  const isAlike =
    original === null ||
    saved.bugNumber > 1 ||
    hasSameSymptom(original, findSymptom(history, results, statusSamples));
  if (!isAlike) return { experiment };
  return { experiment, shortest: { plan, history, statusSamples, mainEndNs, results } };
}
