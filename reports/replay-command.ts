import { shellQuote } from '../core/host/shell-quote.ts';
import type { Run } from '../core/run/run.ts';

/** Names one bug of a saved run for a command line. A run alone stands for the bug of its verdict. */
export function formatBugAddress(path: string, bugNumber = 1, leadingNumber = 1): string {
  return bugNumber === leadingNumber ? shellQuote(path) : `${shellQuote(path)}#${bugNumber}`;
}

type Repeatable = Pick<Run, 'path' | 'results' | 'command'>;

/**
 * Returns the command that a reader of a failure needs first. Unlike the command of a seed, it does not
 * mistake another run for a fix. Returns null if the run did not fail, or if that is its own command.
 */
export function formatReplayCommand({ path, results, command }: Repeatable): string | null {
  const replay = `dtest replay ${formatBugAddress(path)}`;
  return results.valid === 'invalid' && replay !== command ? replay : null;
}

/** Lists the commands that repeat a run, the most useful first. */
export function listRunCommands(run: Repeatable): string[] {
  return [formatReplayCommand(run) ?? [], run.command].flat();
}
