import { historyOf } from '../../../core/history/history.ts';
import type { FaultExperiment } from '../../../core/verdict/cause.ts';
import { listBugs } from '../../../diagnosis/bugs/run-bugs.ts';
import { addExperiment } from '../../../diagnosis/experiment/shortened-runs.ts';
import { type SavedSeed, addCallStacks } from '../explain/call-stacks.ts';
import { type SavedRun, readStatusSamples, toRun } from '../runs/open-run.ts';
import { saveCause } from '../runs/saved-causes.ts';
import { addReports } from '../runs/saved-run.ts';

/** The result of an experiment on one bug of a saved run. */
export interface BugExperiment {
  /** The place of the bug among those of the run, from 1. */
  readonly bugNumber: number;
  readonly experiment: FaultExperiment;
}

/**
 * Adds experiments to the results of an admitted run, and writes its reports. With a `seed`, it also reads the
 * stacks of their causes, and of the cause with which the story begins. Resolves with the files that could not be written.
 */
export async function saveExperiments(
  saved: SavedRun,
  experiments: readonly BugExperiment[],
  seed: Omit<SavedSeed, 'originNs'> | undefined,
): Promise<readonly string[]> {
  const { results, directory, test } = saved;
  if (results === undefined) return [];
  const originNs = Number(test.facts.originNs);
  let run = {
    ...toRun(saved, results),
    // The reports go through the history dozens of times.
    history: historyOf([...saved.history.events()]),
    statusSamples: await readStatusSamples(directory),
  };
  const problems: string[] = [];
  for (const [at, { cause: earlier }] of listBugs(results).entries()) {
    const experiment = experiments.find(({ bugNumber }) => bugNumber === at + 1)?.experiment;
    const mayLackStacks = at === 0 && earlier?.calls !== undefined;
    if (earlier === undefined || (experiment === undefined && !mayLackStacks)) continue;
    const cause = experiment === undefined ? earlier : addExperiment(earlier, experiment);
    const complete = seed === undefined ? cause : await addCallStacks(cause, { ...seed, originNs });
    const updated = await saveCause(run, complete);
    ({ run } = updated);
    problems.push(...updated.problems);
  }
  return (await addReports({ run, directory, problems })).problems;
}
