/* Reads the commands with which the user starts a cluster. */
import { statSync } from 'node:fs';
import { resolve } from 'node:path';
import { UsageError } from '../../../core/failure.ts';
import { readTextFile } from '../../../core/host/text-file.ts';
import { hasPort, parseStartCommand } from './settings.ts';
import {
  type ShellCommand,
  listGivenCommands,
  parseShellCommand,
  removePrompt,
  splitLine,
} from './shell.ts';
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

/** `for i in 1 2` */
const loop = /(?:^|[;&]\s*)for \w+ in /;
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
  const commands = listCommands(lines, from).filter(
    ({ source, text, isVerbatim }) =>
      isVerbatim === true || !preparation.test(source) || text.includes('|'),
  );
  // If even the first command joins, that is how a node starts.
  const mayJoin = commands[0] !== undefined && !isJoinRequest(commands[0]);
  const setup = commands.filter((command) => isRequest(command, mayJoin));
  const nodes = commands.filter((command) => !setup.includes(command));
  const [first, second] = nodes;
  if (first === undefined) {
    throw new UsageError(`expected ${from} to start a node, got "${lines.join('", "')}"`);
  }
  const scripted =
    second === undefined && first.isVerbatim !== true ? readScript(first, directory) : undefined;
  return { group: scripted ?? nodes.map(parseStartCommand), setup };
}

/** Keeps a line as it is if it has several commands that are more than preparation. */
function listCommands(lines: readonly string[], from: string): readonly ShellCommand[] {
  const jobs = lines.flatMap((line) => splitLine(removePrompt(line), 'background'));
  const listMain = (job: string): readonly string[] =>
    splitLine(job, 'sequence').filter((part) => !preparation.test(part.replace(/^\(/, '')));
  // A loop starts several nodes, which the reader of scripts tells apart.
  if (jobs.some((job) => loop.test(job)) || jobs.every((job) => listMain(job).length <= 1))
    return listGivenCommands(lines, from).map(keepInput);
  return jobs.flatMap((job, at) => {
    const earlier = jobs.slice(0, at).filter((each) => listMain(each).length === 0);
    const parts = listMain(job);
    const main = parts.findLast((part) => hasPort(part)) ?? parts.at(-1);
    if (main === undefined) return [];
    const command = listGivenCommands([...earlier, parts.length === 1 ? job : main], from).at(-1);
    if (command === undefined) return [];
    return parts.length === 1
      ? keepInput(command)
      : { ...command, text: job, source: job, isVerbatim: true };
  });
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
  return findScriptGroup({ path, text: readTextFile(file) });
}
