/* `commands`: the command line of each node, run as the user would type it. */
import type { SystemDefinition } from './definition.ts';
import type { StartingNode } from './peer.ts';
import { splitPlainCommand } from './plain-command.ts';
import { shellQuote } from '../../core/host/shell-quote.ts';

type Definition = SystemDefinition<unknown>;

/**
 * A server with a console exits at the end of its input, so it gets a pipe that never ends: one that
 * it also holds open for writing. Only a named pipe can be opened that way on macOS.
 */
const keepInputOpen =
  'set -- "$(command -p mktemp -u)"; command -p mkfifo "$1" && exec 0<> "$1" && command -p rm "$1"; set --; ';
/** Python would hold back its log, since that is not a terminal. */
const prelude = `${keepInputOpen}export PYTHONUNBUFFERED=1; `;

const runProgram = ({ program }: StartingNode): string[] => [program];

/** Returns the definition with a `command` that runs each node's line of `commands`, or the program of `go`. */
export function applyCommands(definition: Definition): Definition {
  const { commands, command, go, roles } = definition;
  if (go !== undefined && (commands ?? command) === undefined)
    return { ...definition, command: runProgram };
  if (roles !== undefined && (commands ?? command) === undefined) {
    const entries = Object.entries(roles).map(
      ([name, role]) =>
        [name, role.go === undefined ? role : { command: runProgram, ...role }] as const,
    );
    return { ...definition, roles: Object.fromEntries(entries) };
  }
  if (commands === undefined) return definition;
  return {
    ...definition,
    command: (node) => ['bash', '-c', `${prelude}${renderLine(commands[node.index] ?? '', node)}`],
  };
}

type LineValues = Pick<StartingNode, 'dataDir' | 'program'>;

function renderLine(line: string, { dataDir, program }: LineValues): string {
  const withData = line.replaceAll('{dataDir}', () => shellQuote(dataDir));
  return program === '' ? withData : withData.replaceAll('{program}', () => shellQuote(program));
}

/** A command that starts the program of `go` without a shell. */
export interface DirectCommand {
  readonly words: readonly string[];
  readonly environment: Readonly<Record<string, string>>;
}

/** Returns null unless a line of `commands` consists of variables, `{program}` and its arguments. */
export function toDirectCommand(
  line: string,
  values: LineValues = { dataDir: '/data', program: '/program' },
): DirectCommand | null {
  const words = splitPlainCommand(renderLine(line, values)) ?? [];
  const start = words.findIndex((word) => !/^\w+=/.test(word));
  if (words[start] !== values.program) return null;
  const variables = words
    .slice(0, start)
    .map((word) => word.split(/=(.*)/s, 2) as [string, string]);
  return { words: words.slice(start), environment: Object.fromEntries(variables) };
}
