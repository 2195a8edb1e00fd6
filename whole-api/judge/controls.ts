// Repeats steps of a run on new processes. The verdict of the workload `api` rests on these control runs.
import { randomBytes } from 'node:crypto';
import type { Masks } from '../answers.ts';
import type { ApiScript, Step, Transcript } from '../script.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { messageOf } from '../../core/message-of.ts';
import type { Plan } from '../../core/run/run.ts';
import { withScript } from '../script-plan.ts';
import { executeTest } from '../../runner/execute.ts';
import type { Execution } from '../../runner/execution.ts';
import { noSink } from '../../runner/recorder.ts';
import { createTest } from '../../plan/create-test.ts';
import type { Parts } from '../../plan/registry/parts.ts';
import { renewParts } from '../../plan/registry/renew-parts.ts';
import { loadWorld } from '../../plan/worlds/worlds.ts';
import { createTemporaryWorkDirectory } from '../../worlds/local/work-directory.ts';

export interface ControlOptions extends Pick<ApiScript, 'settleMs'> {
  /** Is added to the run's seed. In the simulator, equal seeds and steps give equal answers. Default: 0. */
  readonly seedOffset?: number;
}

export class Controls {
  readonly isSimulated: boolean;
  /** What the run and the user have excluded from every comparison. */
  readonly masks: Masks;
  /** Why the latest control that could not finish did not. */
  problem: string | undefined;
  readonly #plan: Plan;
  readonly #parts: Parts;
  readonly #learned: Pick<ApiScript, 'survey' | 'probes'>;
  readonly #signal: AbortSignal | undefined;

  constructor(plan: Plan, parts: Parts, { survey, probes }: Transcript, signal?: AbortSignal) {
    this.isSimulated = worldTraits[plan.world].isDeterministic;
    this.masks = {
      processes: [survey.restart, survey.replica],
      ignored: parts.system.driver.api?.ignored ?? [],
    };
    this.#plan = plan;
    this.#parts = parts;
    this.#learned = { survey, probes };
    this.#signal = signal;
  }

  hasProblem(): boolean {
    return this.problem !== undefined;
  }

  wasStopped(): boolean {
    return this.#signal?.aborted === true;
  }

  toScript(steps: readonly Step[]): ApiScript {
    return { ...this.#learned, steps };
  }

  /** Resolves with undefined unless all steps were performed. */
  async run(steps: readonly Step[], options: ControlOptions = {}): Promise<Transcript | undefined> {
    const { seedOffset = 0, settleMs } = options;
    const seeded = { ...this.#plan, seed: this.#plan.seed + seedOffset };
    // A survey finds its own probes, so that the run begins exactly as the first one did.
    const script =
      steps[0]?.kind === 'survey' && steps[0].reads.length > 0 ? { steps } : this.toScript(steps);
    const plan = withScript(seeded, { ...script, settleMs });
    try {
      this.#signal?.throwIfAborted();
      const { api, cutShort } = await executeUnsaved(plan, this.#parts, this.#signal);
      const problem = api?.transcript.problem ?? cutShort;
      if (problem === null) return api?.transcript;
      this.problem = problem;
    } catch (error) {
      this.problem = messageOf(error).split('\n')[0];
    }
    return undefined;
  }
}

/** Executes a plan in a new world of its kind, and keeps nothing of it. */
export async function executeUnsaved(
  plan: Plan,
  parts: Parts,
  signal: AbortSignal | undefined,
): Promise<Execution> {
  const world = await loadWorld(plan.world);
  const request = { plan, parts: await renewParts(plan, parts), world, keep: false };
  if (world.time !== undefined) {
    const test = createTest(request, { runId: 'simulated', workDir: '' });
    return world.time.run(() => executeTest(test, noSink, { signal }));
  }
  await using directory = await createTemporaryWorkDirectory('api');
  const workDir = directory.path;
  const test = createTest(request, { runId: `api-${randomBytes(4).toString('hex')}`, workDir });
  return await executeTest(test, noSink, { signal });
}
