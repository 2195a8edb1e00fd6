// Repeats steps of a run on new processes. The verdict of the workload `api` rests on these control runs.
import type { Masks } from '../observations/answers.ts';
import type { ApiScript, Step } from '../../core/api/script.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { messageOf } from '../../core/message-of.ts';
import { withScript } from '../../runner/shrink/plan-parts.ts';
import type { JudgeContext } from '../../runner/procedure.ts';
import {
  type ApiExecution,
  type Transcript,
  getCompleteTranscript,
} from '../observations/transcript.ts';

export interface ControlOptions extends Pick<ApiScript, 'settleMs'> {
  /** Is added to the run's seed. In the simulator, equal seeds and steps give equal answers. Default: 0. */
  readonly seedOffset?: number;
}

/** A service with a database may need half a minute for each control. */
const maxRealShrinkMs = 45_000;

export class Controls {
  readonly isSimulated: boolean;
  /** What the run and the user have excluded from every comparison. */
  readonly masks: Masks;
  /** Why the latest control that could not finish did not. */
  problem: string | undefined;
  readonly #context: JudgeContext;
  readonly #learned: Pick<ApiScript, 'survey' | 'probes'>;

  constructor(context: JudgeContext, { survey, probes, renewed }: Transcript) {
    this.isSimulated = worldTraits[context.plan.world].isDeterministic;
    this.masks = {
      processes: [survey.restart, survey.replica],
      ignored: [...(context.system.driver.api?.ignored ?? []), ...renewed],
    };
    this.#context = context;
    this.#learned = { survey, probes };
  }

  hasProblem(): boolean {
    return this.problem !== undefined;
  }

  wasStopped(): boolean {
    return this.#context.signal?.aborted === true;
  }

  /** Reports what the next controls are to confirm, in case they cannot finish. */
  suspect(summary: string): void {
    this.#context.onSuspicion(summary);
  }

  /** Returns whether the time to shrink is over. A simulated verdict must not depend on the speed of the machine. */
  startShrinking(): () => boolean {
    const { clock } = this.#context;
    const endNs = this.isSimulated ? Infinity : clock.nowNs() + maxRealShrinkMs * 1e6;
    return () => clock.nowNs() > endNs;
  }

  toScript(steps: readonly Step[]): ApiScript {
    return { ...this.#learned, steps };
  }

  /** Resolves with undefined unless all steps were performed. */
  async run(steps: readonly Step[], options: ControlOptions = {}): Promise<Transcript | undefined> {
    const { seedOffset = 0, settleMs } = options;
    // A survey finds its own probes, so that the run begins exactly as the first one did.
    const script = steps.some((step) => step.kind === 'survey' && step.reads.length > 0)
      ? { steps }
      : this.toScript(steps);
    return (await this.execute({ ...script, settleMs }, seedOffset))?.transcript;
  }

  /** The same for a whole script. */
  async execute(script: ApiScript, seedOffset = 0): Promise<ApiExecution | undefined> {
    const { plan, repeat, signal } = this.#context;
    try {
      signal?.throwIfAborted();
      const execution = await repeat(withScript({ ...plan, seed: plan.seed + seedOffset }, script));
      const transcript = getCompleteTranscript(execution);
      if (typeof transcript !== 'string') return execution as ApiExecution;
      this.problem = transcript;
    } catch (error) {
      this.problem = messageOf(error).split('\n')[0];
    }
    return undefined;
  }
}
