/* `commands`: the command line of each node, run as the user would type it. */
import { isLinux } from '../../core/platform.ts';
import type { SystemDefinition } from './definition.ts';
import { quoteWord } from './shell-command.ts';

type Definition = SystemDefinition<unknown>;

/** A server with a console exits at the end of its input, so it gets a pipe that never ends. */
const keepInputOpen = isLinux() ? 'exec 0<> <(:); ' : '';
/** Python would hold back its log, since that is not a terminal. */
const prelude = `${keepInputOpen}export PYTHONUNBUFFERED=1; `;

/** Returns the definition with a `command` that runs each node's line of `commands`. */
export function applyCommands(definition: Definition): Definition {
  const { commands } = definition;
  if (commands === undefined) return definition;
  return {
    ...definition,
    command({ index, dataDir }) {
      const line = (commands[index] ?? '').replaceAll('{dataDir}', () => quoteWord(dataDir));
      return ['bash', '-c', `${prelude}${line}`];
    },
  };
}
