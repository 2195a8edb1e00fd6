// The failure of a simulated program counts only if a second run repeats it. That run also records
// the timeline, which needs the first one to say what to keep.
import { messageOf } from '../../../core/failure.ts';
import type { Plan, Results, Run } from '../../../core/run/run.ts';
import { maskSecrets } from '../../../core/secrets/mask.ts';
import { type TimelineFocus, findFocus, needsTimeline } from '../../../diagnosis/focus.ts';
import { TimelineRecorder } from '../explain/timeline-recorder.ts';
import { simulate } from '../evaluate/simulate.ts';
import type { Parts } from '../../../plan/registry/parts.ts';
import { saveFileCopies } from './node-data.ts';
import { createTimeline } from './timeline-file.ts';

/** What a second run needs to know of the first. */
export interface FirstRun {
  readonly checksum: string;
  readonly focus: TimelineFocus;
  /** When the run's clock read 0, on that of the simulation. */
  readonly originNs: number | undefined;
}

/** The checksum of one run of a seed, and the recorder that follows the other. */
export interface Rerun {
  readonly checksum: string;
  readonly recorder: TimelineRecorder;
  /** The results of the run with that checksum, if they are known. */
  readonly results?: Results;
}

/** A seed failed, and then ran differently. */
export class UnrepeatedFailure extends Error {
  /** The one of the two runs that was being saved. */
  readonly #run: Run;

  constructor(run: Run) {
    super(
      `seed ${run.plan.seed} failed, but a second run of it differed, so the failure does not count; ${causesOfDifferences}`,
    );
    this.#run = run;
  }

  getRun(): Run {
    return this.#run;
  }
}

const causesOfDifferences =
  'the program or a function of its system file depends on something outside the simulator, such as Math.random(), Date.now() or a file that has changed meanwhile. Remove that, or use --world local';

/** The recorder must be the trace of the second run. */
export function prepareRerun({ checksum, focus, originNs }: FirstRun): Rerun {
  const recorder = new TimelineRecorder(focus);
  recorder.originNs = originNs;
  return { checksum, recorder };
}

/** The saved run's inputs and facts. Unlike those of a `Run`, their secrets are not masked. */
interface SavedRun {
  readonly plan: Plan;
  readonly parts: Parts;
  readonly facts: Run['facts'];
  /** Present if the saved run was itself the second one, as in a campaign. */
  readonly rerun?: Rerun | undefined;
}

/**
 * Saves the timeline of a simulated program's failed run, and repeats that run if necessary. Resolves
 * with the directory of the files on which nodes have crashed, if there are any. Rejects unless both
 * runs of a failure send and print the same bytes at the same times.
 */
export async function recordSecondRun(
  run: Run,
  saved: SavedRun,
  problems: string[],
): Promise<string | undefined> {
  const rerun = saved.rerun ?? (await repeatRun(run, saved));
  if (rerun === undefined) return undefined;
  if (rerun.checksum !== saved.facts.checksum) {
    if (run.results.valid === 'invalid' || saved.rerun !== undefined)
      throw new UnrepeatedFailure(run);
    const result = rerun.results === undefined ? '' : `, and was ${formatResults(rerun.results)}`;
    problems.push(
      `no timeline was recorded, because a second run of seed ${saved.plan.seed} differed${result}; ${causesOfDifferences}`,
    );
    return undefined;
  }
  const { recorder } = rerun;
  problems.push(...(await createTimeline(run, () => recorder.finish())).problems);
  if (recorder.filesBeforeExit.size === 0) return undefined;
  return saveFileCopies(run, recorder.filesBeforeExit).catch((error: unknown) => {
    problems.push(`the data of the nodes was not kept: ${messageOf(error)}`);
    return undefined;
  });
}

async function repeatRun(run: Run, { plan, parts, facts }: SavedRun): Promise<Rerun | undefined> {
  const { checksum } = facts;
  if (typeof checksum !== 'string' || !needsTimeline(run.results)) return undefined;
  const originNs = typeof facts.originNs === 'number' ? facts.originNs : undefined;
  const { recorder } = prepareRerun({ checksum, focus: findFocus(run), originNs });
  const { execution, results } = await simulate(plan, { parts, trace: recorder });
  return { checksum: execution.facts.checksum as string, recorder, results };
}

function formatResults({ valid, reason }: Results): string {
  return `${valid.toUpperCase()} (${maskSecrets(reason)})`;
}
