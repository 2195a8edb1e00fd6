import type { Progress } from '../../runner/test.ts';

/** Options for following and canceling long-running work. */
export interface ProgressOptions<Step = Progress> {
  /** Aborting stops the work gracefully. The partial results are checked and saved. */
  readonly signal?: AbortSignal | undefined;
  /** Called with the current progress. */
  readonly onProgress?: ((progress: Step) => void) | undefined;
  /** Called with informational messages and warnings. */
  readonly onNote?: ((line: string) => void) | undefined;
}
