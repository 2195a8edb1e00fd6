/* Says what is known about a cluster that did not start, or cannot be tried. */
import { messageOf } from '../../core/failure.ts';
import { ExitedAtStart, findExitAtStart } from '../../core/cluster/incarnation.ts';
import { OutageError } from '../../runner/clients/unused-keys.ts';
import { formatOutcome } from './format-outcome.ts';
import { type TryCheck, toExchanges, unknownCause } from './try-check.ts';
import { describeMisplacedPorts } from './ports.ts';
import { type Trial, readMissing } from './trial.ts';

/** Returns what the error with which the start of a cluster failed shows. */
export function adviseOnStartError(error: unknown): string {
  const exit = findExitAtStart(error);
  if (exit !== undefined && isMissingProgram(exit))
    return 'the message says that a program could not be run: check that it is installed or built, and its path relative to `cwd`';
  if (/EADDRINUSE|address already in use/i.test(messageOf(error)))
    return 'the message says that a port is in use; dtest does not know by which process';
  if (exit !== undefined)
    return `the node's command ended, and dtest did not stop it; ${unknownCause}`;
  return unknownCause;
}

/** Whether a node's program ran and exited, as one does whose peer is not up yet. */
export function mayHaveStartedEarly(error: unknown): boolean {
  const exit = findExitAtStart(error);
  return exit !== undefined && !isMissingProgram(exit);
}

/** A shell, or the wrapper of a network namespace, exits with 126 or 127 if it cannot start a program. */
function isMissingProgram({ exitCode }: ExitedAtStart): boolean {
  return exitCode === 126 || exitCode === 127;
}

/** Shows where nodes that did not become ready listen, and what they respond to a read. */
export async function explainUnreadiness(
  trial: Trial,
  error: unknown,
): Promise<Pick<TryCheck, 'next' | 'exchanges'>> {
  if (error instanceof ExitedAtStart) return { next: adviseOnStartError(error) };
  const misplaced = await describeMisplacedPorts(trial);
  if (misplaced !== null) return { next: misplaced };
  const readers = trial.system.driver.operations.includes('read') ? trial.clientNodes : [];
  const exchanges = await Promise.all(
    readers.map(async (node) => toExchanges(node, await readMissing(trial, node))),
  );
  return { next: unknownCause, exchanges: exchanges.flat() };
}

/** Reports why no unused keys were found: the service went down, or every key seems to have a value. */
export async function explainKeySearch(trial: Trial, error: unknown): Promise<TryCheck> {
  const did = 'look for unused keys';
  if (error instanceof OutageError)
    return { did, came: error.message, expected: 'a response', result: 'wrong' };
  const [node] = trial.clientNodes;
  const outcome = node && (await readMissing(trial, node));
  return {
    did,
    came: `each range of keys that dtest sampled had a value, or a read that no node answered${outcome === undefined ? '' : `; a key that was never written → ${formatOutcome(outcome)}`}`,
    expected: 'null',
    result: 'wrong',
    next: unknownCause,
    exchanges: outcome === undefined ? [] : toExchanges(null, outcome),
  };
}
