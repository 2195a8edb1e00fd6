import type { Plan, Run } from '../../core/run/run.ts';
import { toRunDirectory } from '../../results/run-directory.ts';
import { measureNecessity } from '../../runner/shrink/necessity.ts';
import { listRerunPasses } from '../../runner/shrink/rerun-passes.ts';
import { type Rerun, searchByRerunning } from '../../runner/shrink/rerun-search.ts';
import { type RecordingPool, createRecordingPool } from '../shared/attempts/recording-pool.ts';
import { planRepetition } from '../replay/repetition.ts';
import { readStatusSamples } from '../shared/runs/open-run.ts';
import { findSymptom, nameOtherFailure } from '../../diagnosis/evidence/symptom.ts';
import type { Reduction, RunSearch } from './failed-run.ts';
import { planFromSchedule } from './scheduled-plan.ts';
import { getProcedure } from '../../runner/procedure.ts';

/** The shares of the budget by which each stage ends. The rest is for the reports. */
const shares = { search: 0.6, replays: 0.9 };

/** Runs smaller plans on real clusters, and keeps one failing run of the best. Null if none fails. */
export async function searchCluster(first: Plan, search: RunSearch): Promise<Reduction | null> {
  const { saved, request, budget, onAttempt, work } = search;
  await using pool = createRecordingPool({
    ...work,
    parts: request.parts,
    choices: work,
    original: saved,
  });
  const rerun = judgeRuns(pool, search);
  const isSpent = (): boolean => budget.isSpent(shares.search);
  const { failure: run, hasSpareFault } = await searchByRerunning(
    first,
    (plan) => rerun(planFromSchedule(plan, request.parts)),
    { passes: listRerunPasses(first, saved.results.witness), isSpent, onAttempt },
  );
  if (run === undefined) return null;
  pool.keep(run.path);
  pool.setLatest(run.path);
  const isMinimal = !isSpent();
  const statusSamples = await readStatusSamples(toRunDirectory(run.path));
  const mainEndNs = 1e6 * run.results.stats.durationMs;
  const { plan: replay } = planRepetition(
    getProcedure(request.parts.workload),
    { ...run, statusSamples, mainEndNs },
    true,
  );
  const necessity = await measureNecessity(
    replay,
    (plan) => {
      onAttempt('replays', run.plan);
      return rerun(plan);
    },
    {
      minReplays: 4,
      maxReplays: 10,
      isRefuted: hasSpareFault,
      isSpent: () => budget.isSpent(shares.replays),
      signal: work.signal,
    },
  );
  return { run, isMinimal, ...necessity };
}

/** Compares each run with the saved one, and keeps the first of each other kind of failure. */
function judgeRuns(pool: RecordingPool, search: RunSearch): Rerun<Run> {
  const { saved, budget, work, otherFailures } = search;
  const { signal, onNote } = work;
  const original = findSymptom(saved.history, saved.results);
  const expected = original === null ? '' : ` as the saved run (${original.anomaly})`;
  return async (plan) => {
    budget.spend();
    const { valid, reason, symptom, path, recorded } = await pool.record(plan);
    const kind = symptom === null ? valid : nameOtherFailure(original, symptom);
    if (signal?.aborted === true && (kind === null || valid !== 'invalid')) return 'inconclusive';
    if (valid === 'valid') return 'passed';
    if (kind === null && recorded !== undefined) return { ...recorded.run, plan };
    const [name, what] =
      recorded === undefined || kind === null
        ? ['aborted', 'aborted']
        : [kind, `did not fail in the same way${expected}`];
    const kept = (otherFailures[name] ??= path);
    pool.keep(kept);
    onNote?.(`a candidate ${what}: ${reason}; the first of its kind is kept in ${kept}`);
    return 'inconclusive';
  };
}
