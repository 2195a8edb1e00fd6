import { type CheckOptions, type CheckResult, checkEach } from './check.ts';
import { type TaskOutcome, runTask } from './run-task.ts';

/** The result of a check, with its HTML report or the reason why there is none. */
export interface DrawnCheck extends CheckResult {
  readonly page: TaskOutcome<'draw'>;
}

/** Checks one history and renders its report, both within the file's time limit. */
export async function checkAndDraw(
  call: Omit<CheckOptions, 'onChecked'>,
  command: string,
): Promise<DrawnCheck> {
  let page: DrawnCheck['page'] = { stopped: 'the check was stopped' };
  const result = await checkEach(
    { ...call, previewLinearization: true },
    async (checked, context) => {
      if (checked.stoppedBy !== undefined) return;
      page = await runTask({ name: 'draw', argument: { checked, command } }, context);
    },
  );
  return { ...result, page };
}
