/* `commands`: the command line of each node, run as the user would type it. */
import type { SystemDefinition } from './definition.ts';
import { shellQuote } from '../../core/shell-quote.ts';

type Definition = SystemDefinition<unknown>;

/**
 * A server with a console exits at the end of its input, so it gets a pipe that never ends: one that
 * it also holds open for writing. Only a named pipe can be opened that way on macOS.
 */
const keepInputOpen =
  'set -- "$(command -p mktemp -u)"; command -p mkfifo "$1" && exec 0<> "$1" && command -p rm "$1"; set --; ';
/** Python would hold back its log, since that is not a terminal. */
const prelude = `${keepInputOpen}export PYTHONUNBUFFERED=1; `;

/** Returns the definition with a `command` that runs each node's line of `commands`, or the program of `go`. */
export function applyCommands(definition: Definition): Definition {
  const { commands, command, go } = definition;
  if (go !== undefined && (commands ?? command) === undefined)
    return { ...definition, command: ({ program }) => [program] };
  if (commands === undefined) return definition;
  return {
    ...definition,
    command({ index, dataDir }) {
      const line = (commands[index] ?? '').replaceAll('{dataDir}', () => shellQuote(dataDir));
      return ['bash', '-c', `${prelude}${line}`];
    },
  };
}
