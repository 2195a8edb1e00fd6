import { describeStop } from '../../histories/check/check-request.ts';
import { alwaysNeedsSubprocess, hasFunctions } from './choose-process.ts';
import { type FileContext, type Session, startFile } from './file-context.ts';
import { openSource } from '../../histories/check/history-source.ts';
import { describeOutOfMemory } from './out-of-memory.ts';
import { type Task, type TaskName, type TaskResult, performTask } from './tasks.ts';

/** The result of a task, or why it has none: `stopped because the time limit of 5000 ms ran out`. */
export type TaskOutcome<Name extends TaskName> =
  | { readonly result: TaskResult<Name> }
  | { readonly stopped: string };

/** Every task takes a fraction of a second for a file of this size. */
const maxInProcessBytes = 100_000;

/**
 * Runs a task on a history file, such as rendering or exporting it, and returns its result or why
 * it stopped. Slow tasks run in the subprocess, so that a signal or the time limit stops them
 * within a second.
 */
export async function runTask<Name extends TaskName>(
  task: Task<Name>,
  { source, settings, signal, subprocess }: FileContext,
): Promise<TaskOutcome<Name>> {
  const isQuick =
    hasFunctions(settings) ||
    (source.bytes <= maxInProcessBytes && !alwaysNeedsSubprocess(settings));
  if (isQuick && !signal.aborted) return { result: await performTask(task, source, settings) };
  const outcome = await subprocess.runTask({ kind: 'task', task, source, settings }, signal);
  if (outcome === 'stopped') return { stopped: describeStop(signal, settings.budget) };
  if (outcome === 'out-of-memory') return { stopped: describeOutOfMemory('this history') };
  return outcome;
}

/** Opens the history that a command-line argument names, and runs a task on it. */
export async function runTaskOnFile<Name extends TaskName>(
  task: Task<Name>,
  file: string,
  session: Session,
): Promise<TaskOutcome<Name>> {
  await using started = await startFile((signal) => openSource(file, signal), session);
  const { source, signal } = started;
  if (source === null) return { stopped: describeStop(signal, session.settings.budget) };
  return await runTask(task, { ...session, source, signal });
}
