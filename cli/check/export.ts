import { type ExportOptions, exportHistory } from '../../commands/check/export-history.ts';
import { exitCodeOf, exitCodes } from '../../core/verdict/exit-codes.ts';
import { interruptible } from '../shared/interrupt.ts';
import type { CommandOutcome } from '../shared/outcome.ts';

/** `dtest check --export`. The outcome has no text, because standard output may contain the history. */
export async function exportFile(
  paths: readonly string[],
  options: ExportOptions,
): Promise<Omit<CommandOutcome, 'text'>> {
  using interrupt = interruptible(() => undefined);
  const outcome = await exportHistory(paths, { ...options, signal: interrupt.signal });
  const { output = null } = options;
  if ('result' in outcome) {
    return { json: { schema: 2, exported: paths[0], output }, exitCode: exitCodes.valid };
  }
  const consequence = output === null ? 'the export is incomplete' : `${output} was not written`;
  return {
    json: { schema: 2, exported: null, output, stopped: outcome.stopped },
    exitCode: exitCodeOf('unknown', true),
    unwritten: [`${consequence}: ${outcome.stopped}`],
  };
}
