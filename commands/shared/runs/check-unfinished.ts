import type { Results } from '../../../core/run/run.ts';
import type { Execution } from '../../../runner/execution.ts';
import { noPhaseFinished } from '../../../runner/phases/outcomes.ts';
import type { Parts } from '../../../plan/registry/parts.ts';
import { type SavedRun, readStatusSamples } from './open-run.ts';
import { checkRun } from './saved-run.ts';

const abortedReason = 'dtest itself was killed before the end';

/** Derives results from the history and the logs of a run that has none. They are never valid. */
export async function checkUnfinishedRun(saved: SavedRun, parts: Parts): Promise<Results> {
  let lastNs = 0;
  for (const { timeNs } of saved.history.events()) lastNs = timeNs;
  const { plan } = saved.test;
  const { workload } = parts;
  // Bundled checkers know that the final reads are missing. A custom one may take lag for a loss.
  const mayLag =
    workload.hasCustomChecker === true && workload.guarantee?.(plan).mayHoldLater !== undefined;
  const execution: Execution = {
    history: saved.history,
    statusSamples: await readStatusSamples(saved.directory),
    mainEndNs: Math.min(lastNs, plan.timeMs * 1e6),
    facts: saved.test.facts,
    phases: noPhaseFinished,
    settling: mayLag ? { outcome: 'interrupted', afterMs: 0, polls: 0 } : undefined,
    outside: [],
    unissued: 0,
    cutShort: abortedReason,
    invariantViolations: [],
  };
  const checked = await checkRun(plan, execution, { directory: saved.directory, parts });
  return { ...checked, isAborted: true };
}
