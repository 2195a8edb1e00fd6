/* Reads the commands with which the user starts a cluster. */
import { readFileSync, statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import { parseStartCommand } from './settings.ts';
import { type ShellCommand, listGivenCommands, parseShellCommand } from './shell.ts';
import { type StartGroup, findScriptGroup } from './start-commands.ts';

/** The commands of the nodes, and those that form the cluster afterwards. */
export interface StartSteps {
  readonly group: StartGroup;
  readonly setup: readonly ShellCommand[];
}

/** A command that prepares a start or waits for it: `mkdir data` */
const preparation =
  /^(?:(?:cd|export|source|\.|set|mkdir|rm|sleep|wait|echo|trap|chmod|(?:go|cargo) build|(?:npm|pip\d*) install)(?: |$)|(?:\w+=\S* *)+$|make$)/;
/** `redis-cli` */
const requestProgram = /^(?:.*\/)?(?:curl|wget|http|nc|(?:redis|valkey)-cli)$/;
/** `add-voter` */
const joinVerb =
  /^(?:[\w.]+\.)?(?:join|meet|add[-_]?(?:peer|member|node|voter|server)|raft\.?add\w*)$/i;

/** The location of what the user typed at a prompt. */
export const answerLocation = 'your answer';

/** ` < in.txt` */
const inputRedirection = /^\s*<(?:<<)? *(?:'[^']*'|"[^"]*"|[^\s&]+)/;
/** ` | kv 7001` */
const pipe = /^\s*\|(.*)/s;
/** A command that produces the input of a node: `echo start` */
const inputProgram = /^(?:echo|printf|yes|cat|tail|sleep)\b/;
/** `echo join | nc localhost 7001` */
const pipeToSocket = /\| *nc /;
/** `./kv-admin` */
const clientName = /(?:client|cli|ctl|admin)\b/i;
/** The delimiters in `/join?at=7002`. */
const urlSeparator = /[/?]/;

/** Whether a location is a flag or an answer, and not a file. */
export function isGiven(from: string): boolean {
  return from === answerLocation || from.startsWith('--');
}

/** Splits the user's lines into nodes and setup. A script that starts several nodes is read. Throws if there is no node. */
export function parseStartSteps(
  lines: readonly string[],
  from: string,
  directory: string,
): StartSteps {
  const commands = listGivenCommands(lines, from)
    .map(keepInput)
    .filter((command) => !preparation.test(command.source) || command.text.includes('|'));
  // If even the first command joins, that is how a node starts.
  const mayJoin = commands[0] !== undefined && !isJoinRequest(commands[0]);
  const setup = commands.filter((command) => isRequest(command, mayJoin));
  const nodes = commands.filter((command) => !setup.includes(command));
  const [first, second] = nodes;
  if (first === undefined) {
    throw new UsageError(`expected ${from} to start a node, got "${lines.join('", "')}"`);
  }
  const scripted = second === undefined ? readScript(first, directory) : undefined;
  return { group: scripted ?? nodes.map(parseStartCommand), setup };
}

/** A node may read its settings from a pipe or a file, which belongs to its command. */
function keepInput(command: ShellCommand): ShellCommand {
  const { text, source, from } = command;
  const rest = text.slice(text.indexOf(source) + source.length);
  const file = inputRedirection.exec(rest)?.[0];
  if (file !== undefined && !file.includes('/dev/null'))
    return { ...command, source: source + file };
  const receiver = pipe.exec(rest)?.[1];
  if (receiver === undefined || !inputProgram.test(source)) return command;
  const { words, source: program } = parseShellCommand(receiver, from);
  return { ...command, words, source: `${source} | ${program}` };
}

function isRequest(command: ShellCommand, mayJoin: boolean): boolean {
  const { words, text } = command;
  if (requestProgram.test(words[0] ?? '') || pipeToSocket.test(text)) return true;
  return mayJoin && isJoinRequest(command) && words.some((word) => clientName.test(word));
}

/** Whether a command asks a running node to add another. */
export function isJoinRequest({ words }: ShellCommand): boolean {
  const segments = words[0] === 'curl' ? words.flatMap((word) => word.split(urlSeparator)) : words;
  return segments.slice(1).some((word) => joinVerb.test(word));
}

function readScript({ words }: ShellCommand, directory: string): StartGroup | undefined {
  const path = words.find((word) => word.endsWith('.sh'));
  if (path === undefined) return undefined;
  const file = resolve(directory, path);
  if (statSync(file, { throwIfNoEntry: false })?.isFile() !== true) return undefined;
  return findScriptGroup({ path, text: readFileSync(file, 'utf8') });
}
