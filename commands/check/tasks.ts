// The work on a history other than checking it. Arguments and results are plain data, so that a task can
// run in the subprocess.
import { type CheckSettings, openUncheckedHistory } from './check-source.ts';
import type { PlainSource } from '../../histories/check/history-source.ts';

/** Each task is loaded on demand, because most commands run none. */
const tasks = {
  draw: async () => (await import('./draw-history.ts')).drawHistory,
  explain: async () => {
    const { explainInput } = await import('../../histories/review/explain-input.ts');
    return async (source: PlainSource, settings: CheckSettings) =>
      explainInput(await openUncheckedHistory(source, settings));
  },
  export: async () => (await import('./write-history.ts')).writeHistory,
  mapping: async () => (await import('./write-mapping.ts')).generateMapping,
};

export type TaskName = keyof typeof tasks;

type TaskFunction<Name extends TaskName> = Awaited<ReturnType<(typeof tasks)[Name]>>;

export type TaskResult<Name extends TaskName> = Awaited<ReturnType<TaskFunction<Name>>>;

export interface Task<Name extends TaskName = TaskName> {
  readonly name: Name;
  readonly argument: Parameters<TaskFunction<Name>>[2];
}

/** Runs a task in this process. It does not yield, so only the end of the process can stop it. */
export async function performTask<Name extends TaskName>(
  { name, argument }: Task<Name>,
  source: PlainSource,
  settings: CheckSettings,
): Promise<TaskResult<Name>> {
  const perform = await tasks[name]();
  return (await perform(source, settings, argument as never)) as TaskResult<Name>;
}
