import { shellQuote } from '../core/host/shell-quote.ts';
import type { Run } from '../core/run/run.ts';
import { findLeadingBugNumber } from '../diagnosis/bugs/lead-with.ts';

/** Names one bug of a saved run for a command line. A run alone stands for its earliest bug. */
export function formatBugAddress(path: string, bugNumber = 1): string {
  return bugNumber === 1 ? shellQuote(path) : `${shellQuote(path)}#${bugNumber}`;
}

type Repeatable = Pick<Run, 'path' | 'results' | 'command' | 'facts'>;

/**
 * Returns the command that a reader of a failure needs first. Unlike the command of a seed, it does not
 * mistake another run for a fix. Returns null if the run did not fail, or if that is its own command.
 */
export function formatReplayCommand(run: Repeatable): string | null {
  const { path, results, command } = run;
  const replay = `dtest replay ${formatBugAddress(path, findLeadingBugNumber(run))}`;
  return results.valid === 'invalid' && replay !== command ? replay : null;
}

/** Lists the commands that repeat a run, the most useful first. */
export function listRunCommands(run: Repeatable): string[] {
  return [formatReplayCommand(run) ?? [], run.command].flat();
}
