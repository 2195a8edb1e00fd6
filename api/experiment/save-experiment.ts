import type { FaultExperiment } from '../../core/verdict/cause.ts';
import { listBugs } from '../../diagnosis/bugs/run-bugs.ts';
import { addExperiment } from '../../diagnosis/experiment/shortened-runs.ts';
import { type SavedSeed, addCallStacks } from '../explain/call-stacks.ts';
import { type SavedRun, readStatusSamples, toRun } from '../run/open-run.ts';
import { saveCause } from '../run/saved-causes.ts';
import { addReports } from '../run/saved-run.ts';

/** The result of an experiment on one bug of a saved run. */
export interface BugExperiment {
  /** The place of the bug among those of the run, from 1. */
  readonly bugNumber: number;
  readonly experiment: FaultExperiment;
}

/**
 * Adds an experiment to the results of an admitted run, and writes its reports again. With a `seed`, it
 * also reads the stacks of the cause. Resolves with the files that could not be written.
 */
export async function saveExperiment(
  saved: SavedRun,
  { bugNumber, experiment }: BugExperiment,
  seed: Omit<SavedSeed, 'originNs'> | undefined,
): Promise<readonly string[]> {
  const { results, directory, test } = saved;
  const earlier = results && listBugs(results)[bugNumber - 1]?.cause;
  if (results === undefined || earlier === undefined) return [];
  const cause = addExperiment(earlier, experiment);
  const originNs = Number(test.facts.originNs);
  const { run, problems } = await saveCause(
    { ...toRun(saved, results), statusSamples: await readStatusSamples(directory) },
    seed === undefined ? cause : await addCallStacks(cause, { ...seed, originNs }),
  );
  return (await addReports({ run, directory, problems })).problems;
}
