import { messageOf } from '../../core/failure.ts';
import type { Results } from '../../core/run/run.ts';
import { UnsupportedUse } from '../../core/simulation/unsupported-use.ts';
import type { Execution } from '../execution.ts';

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
    if (execution === undefined || isUnsupportedUse(error)) throw error;
    const results = await evaluate(execution).catch(() => null);
    if (results?.valid !== 'invalid') throw error;
    const [summary = '', ...log] = messageOf(error).split('\n');
    const warnings = [{ summary, log }, ...(results.warnings ?? [])];
    return { execution, results: { ...results, warnings } };
  }
  return { execution, results: await evaluate(execution) };
}

/** The simulator denied a node something that it needs, so the node is not to blame for what followed. */
function isUnsupportedUse(error: unknown): boolean {
  return (
    error instanceof UnsupportedUse || (error instanceof Error && isUnsupportedUse(error.cause))
  );
}
