import type { ProgressOptions } from '../../plan/options/progress-options.ts';
import { interruptible } from './interrupt.ts';
import { createStatusLine } from './progress-line.ts';
import { watchForLoops } from './guard-process.ts';

export interface ProgressDisplay<Step> {
  readonly quiet: boolean;
  readonly describe: (step: Step) => string;
  /** What to show if the first step takes long. Default: nothing. */
  readonly waiting?: string;
  /** The message for the first Ctrl-C. */
  readonly ending?: string;
  /** Whether the work may call the functions of a system file, which a thread must then watch. Default: true. */
  readonly callsUserFunctions?: boolean;
}

const defaultInterruptMessage = 'ending early; press Ctrl-C again to stop at once';

/** Runs `work` with its progress on standard error. Ctrl-C aborts its signal. */
export async function withProgress<Step, Result>(
  {
    quiet,
    describe,
    waiting,
    ending = defaultInterruptMessage,
    callsUserFunctions = true,
  }: ProgressDisplay<Step>,
  work: (progress: ProgressOptions<Step>) => Promise<Result>,
): Promise<Result> {
  using line = await createStatusLine(quiet, waiting);
  using interrupt = interruptible(() => line.note(ending));
  using _loops = callsUserFunctions ? await watchForLoops() : undefined;
  const progress: ProgressOptions<Step> = {
    signal: interrupt.signal,
    onProgress: (step) => line.show(describe(step)),
    onNote: (text) => line.note(text),
  };
  return await work(progress);
}
