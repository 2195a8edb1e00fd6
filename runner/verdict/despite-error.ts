import { messageOf } from '../../core/failure.ts';
import type { Results } from '../../core/run.ts';
import type { Execution } from '../execute.ts';

/**
 * Executes a test and evaluates it. If the harness fails, a violation in what was recorded until
 * then is still the result, with the error as a warning. Without a violation, it rejects.
 */
export async function evaluateDespiteError(
  execute: (onRecorded: (execution: Execution) => void) => Promise<Execution>,
  evaluate: (execution: Execution) => Promise<Results>,
): Promise<{ readonly execution: Execution; readonly results: Results }> {
  let execution: Execution | undefined;
  try {
    execution = await execute((recorded) => (execution = recorded));
  } catch (error) {
    if (execution === undefined) throw error;
    const results = await evaluate(execution).catch(() => null);
    if (results?.valid !== 'invalid') throw error;
    const [summary = '', ...log] = messageOf(error).split('\n');
    const warnings = [{ summary, log }, ...(results.warnings ?? [])];
    return { execution, results: { ...results, warnings } };
  }
  return { execution, results: await evaluate(execution) };
}
