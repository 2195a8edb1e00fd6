import { messageOf } from '../../core/failure.ts';
import type { Plan, Run } from '../../core/run/run.ts';
import { findFocus, needsTimeline } from '../../reports/messages/focus.ts';
import { TimelineRecorder } from '../explain/timeline-recorder.ts';
import { simulate } from '../plan/simulate.ts';
import type { Parts } from '../registry/parts.ts';
import { saveFileCopies } from './node-data.ts';
import { createTimeline } from './timeline-file.ts';

/** The first run's inputs and facts. Unlike those of a `Run`, their secrets are not masked. */
interface FirstRun {
  readonly plan: Plan;
  readonly parts: Parts;
  readonly facts: Run['facts'];
}

/**
 * Repeats the failed run of a simulated program, and saves its timeline. Resolves with the directory
 * of the files on which nodes have crashed, if there are any. Rejects unless an invalid run sends and
 * prints the same bytes at the same times again.
 */
export async function recordSecondRun(
  run: Run,
  { plan, parts, facts }: FirstRun,
  problems: string[],
): Promise<string | undefined> {
  if (facts.checksum === undefined || !needsTimeline(run.results)) return undefined;
  const recorder = new TimelineRecorder(findFocus(run));
  if (typeof facts.originNs === 'number') recorder.originNs = facts.originNs;
  const { execution } = await simulate(plan, { parts, trace: recorder });
  if (execution.facts.checksum !== facts.checksum) {
    if (run.results.valid !== 'invalid') return undefined;
    throw new Error(
      `seed ${plan.seed} failed, but a second run of it differed, so the failure does not count; the program or a function of its system file depends on something outside the simulator, such as Math.random() or Date.now(). Remove that, or use --world local`,
    );
  }
  problems.push(...(await createTimeline(run, () => recorder.finish())).problems);
  if (recorder.filesBeforeExit.size === 0) return undefined;
  return saveFileCopies(run, recorder.filesBeforeExit).catch((error: unknown) => {
    problems.push(`the data of the nodes was not kept: ${messageOf(error)}`);
    return undefined;
  });
}
