/* Generates `commands`: the start commands as they are, except for the paths of data. */
import { statSync } from 'node:fs';
import { basename, extname, relative, resolve } from 'node:path';
import { getHomeDirectory } from '../../../core/host/platform.ts';
import { shellQuote } from '../../../core/host/shell-quote.ts';
import { toDirectCommand } from '../../../systems/custom/node-commands.ts';
import { makeCurlStrict } from '../sources/curl.ts';
import { findDirectory } from '../sources/directory.ts';
import { type StartSteps, isGiven } from '../sources/given-commands.ts';
import { type StartCommand, hasPort, isPeerName, toPhrase } from '../sources/settings.ts';
import { removePrompt } from '../sources/shell.ts';
import type { StartGroup } from '../sources/start-commands.ts';
import type { Project } from '../sources/project.ts';
import { type Line, indent, quote } from './code.ts';
import { isDataPath } from './generalize.ts';
import { type GoRun, describeCompiler, findGoRun, formatGoField } from './go-run.ts';
import {
  type Launch,
  checkProgram,
  formatEnvFile,
  formatLocations,
  formatRecord,
  joinInterval,
} from './launch.ts';
import type { NodePorts } from './node-ports.ts';

export interface LiteralSources extends StartSteps {
  readonly project: Project;
  readonly nodePorts: NodePorts;
  /** The ports to which the examples connect. */
  readonly called: readonly number[];
}

/** A script may leave the nodes in the background, but they end with the command that started them. */
const keepRunning = ' && tail -f /dev/null';

const loneCommand =
  'the number of nodes: dtest treats all processes of one command as one node, which does not test replication under faults; to test it, give a --start for each node';

/** `./start.sh` */
const scriptCommand = /\.sh\b|^make /;
/** `python3` */
const interpreter = /^(?:python[\d.]*|node|java|ruby|go|cargo|npm|npx|bash|sh)$/;
/** The number or letter of a node in `server_b`. */
const nodeSuffix = /\d|(?<=[_ -])[A-Za-z]\b|(?<=[a-z])[A-Z]\b/g;
/** `cd server` */
const relativeChange = /^cd [^/~$]/;
/** `../bin/kv` */
const parentPath = /(?<=^|[ =])\.\.\/[\w./-]+/g;
/** `/tmp/node1` */
const outsidePath = /^(?:~|\$\{?HOME\}?|\/tmp|\/var)\//;
/** `raft dir` */
const dataPhrase = /data|\bdb|wal|log|stat?e|stor|snap|raft/;
/** A setting or path that a node only reads: `--cert` */
const inputName = /conf|cert|key/;
/** The start of `~/data`. */
const homePrefix = /^(?:~|\$\{?HOME\}?)(?=\/)/;

/** Generates `commands`, `nodePorts`, and what is needed to form the cluster. */
export function generateLiteralLaunch(sources: LiteralSources): Launch {
  const { project, group, setup, nodePorts } = sources;
  const { directory } = project;
  const from = formatLocations(group);
  const ports = nodePorts.ports.join(', ');
  const isScript = group.length === 1 && scriptCommand.test(group[0]?.source ?? '');
  const lines = group.map(
    (command) => formatCommand(command, group, directory) + (isScript ? keepRunning : ''),
  );
  const built = replaceGoRun(findGoRun(group[0], project), lines);
  const commands = group.map((command, at) => ({
    code: `${quote((built?.lines ?? lines)[at] ?? '')},`,
    origin: `From ${command.from}.`,
  }));
  const steps = setup.map(({ text, from: where }) => ({
    code: `${quote(makeCurlStrict(removePrompt(text)))},`,
    origin: `From ${where}.`,
  }));
  const roles = formatRoles(sources);
  const missing = (built === undefined ? group : []).flatMap((command) =>
    checkProgram(command.program, resolve(directory, findDirectory(directory, command))),
  );
  return {
    lines: [
      ...(built === undefined ? [] : [formatGoField(built.goRun, from)]),
      ...formatList('commands', commands),
      ...formatRecord('env', formatEnvFile(directory, group)),
      {
        code: `nodePorts: [${ports}],`,
        origin: `${nodePorts.isStated ? 'From' : 'Guessed from'} ${from}: the client port of each node.`,
      },
      ...(joinsFirstNode(group) || new Set(group.map(nameProgram)).size > 1 ? [joinInterval] : []),
      ...roles,
      ...formatList('setup', steps),
    ],
    found: [
      `${group.length === 1 ? 'the command of one node' : `the commands of ${group.length} nodes`}, from ${from}`,
      ...(nodePorts.isStated ? [`client ports: ${ports}`] : []),
      ...setup.map(({ source, from: where }) => `a step after the start: ${source}, from ${where}`),
    ],
    guessed: [
      ...(nodePorts.isStated
        ? []
        : [
            `the nodes serve clients on the ports ${ports}; if they listen on others, dtest try proposes those`,
          ]),
      ...(roles.length === 0 ? [] : ['clients call only the program that the examples call']),
    ],
    open: [...new Set(missing), ...(group.length === 1 ? [loneCommand] : [])],
    notes: built === undefined ? describeCompiler(group[0]?.program ?? []) : [],
    hasPeers: true,
  };
}

/** Puts `{program}` in place of `go run` or its binary, if all nodes run one package and need no shell. */
function replaceGoRun(
  goRun: GoRun | undefined,
  lines: readonly string[],
): { readonly goRun: GoRun; readonly lines: readonly string[] } | undefined {
  if (goRun === undefined) return undefined;
  const replaced = lines.map((line) =>
    `${line} `.replace(`${goRun.words.join(' ')} `, '{program} ').trimEnd(),
  );
  return replaced.every((line) => toDirectCommand(line) !== null)
    ? { goRun, lines: replaced }
    : undefined;
}

function formatList(field: string, lines: readonly Line[]): readonly Line[] {
  return lines.length === 0 ? [] : [{ code: `${field}: [` }, ...indent(lines), { code: '],' }];
}

/** Whether every command except the first names another node. */
function joinsFirstNode([first, ...others]: StartGroup): boolean {
  const namesOthers = (command: StartCommand | undefined): boolean =>
    (command?.settings ?? []).some(
      ({ name, values }) => isPeerName(name) && hasPort(values.join()),
    );
  const hasMore = ({ settings }: StartCommand): boolean =>
    settings.some(
      ({ name, values }) =>
        hasPort(values.join()) && first?.settings.every((each) => each.name !== name) === true,
    );
  return !namesOthers(first) && others.some((each) => namesOthers(each) || hasMore(each));
}

/** Names the executable, script or class, without the number or letter of a node. */
function nameProgram({ program }: StartCommand): string {
  const isLauncher = interpreter.test(program[0] ?? '');
  return (isLauncher ? program.join(' ') : (program[0] ?? '')).replaceAll(nodeSuffix, '');
}

/** If the nodes run different programs, clients talk only to the one that the examples call. */
function formatRoles({ group, nodePorts, called }: LiteralSources): readonly Line[] {
  const programs = group.map(nameProgram);
  const served = programs.filter((_, at) => called.includes(nodePorts.ports[at] ?? 0));
  const list = (isServed: boolean): readonly string[] =>
    programs.flatMap((each, at) => (served.includes(each) === isServed ? [`'n${at + 1}'`] : []));
  if (served.length === 0 || list(false).length === 0) return [];
  // Commands do not show whether nodes are stateless, and a quorum gets the longer partitions.
  const kind = list(true).length > 1 ? "kind: 'quorum', " : '';
  return [
    {
      code: `roles: { front: { ${kind}nodes: [${list(true).join(', ')}] }, back: { nodes: [${list(false).join(', ')}], clients: false } },`,
      origin: 'Guessed: clients call only the program that the examples call.',
    },
  ];
}

function formatCommand(command: StartCommand, group: StartGroup, root: string): string {
  if (command.isVerbatim === true) {
    const changes = command.changes.map(({ target }) => `cd ${shellQuote(target)}`);
    return [...changes, ...command.prelude, command.source].join(' && ');
  }
  const directory = findDirectory(root, command);
  const workingDirectory = resolve(root, directory);
  const source = listDataPaths(command, group, workingDirectory).reduce(
    replacePath,
    addDataSettings(command, group, workingDirectory),
  );
  const { steps, from } = command;
  const replaced = group.flatMap((each) => listDataPaths(each, group, workingDirectory));
  const prelude = command.prelude.filter((step) => !createsOnly(replaced, step));
  // A README may enter the directory of its clone, but the user's own line works as it is.
  if (isGiven(from) && steps.some((step) => relativeChange.test(step)))
    return [...prelude.filter((step) => !steps.includes(step)), ...steps, source].join(' && ');
  let line = [...prelude, source].join(' && ');
  // The node runs in a copy of the project, which has no neighbors.
  line = line.replaceAll(parentPath, (path) => {
    const target = resolve(workingDirectory, path);
    return relative(root, target).startsWith('..') ? shellQuote(target) : path;
  });
  return directory === '.' ? line : `cd ${shellQuote(directory)} && ${line}`;
}

/**
 * Returns a command's source with the data settings that only other nodes of its program have. The
 * default may be a fixed path such as /tmp/kv, from which the next run would start with old data.
 */
function addDataSettings(command: StartCommand, group: StartGroup, directory: string): string {
  const program = command.program.join(' ');
  const missing = group
    .filter((other) => other.program.join(' ') === program)
    .flatMap((other) => listDataPaths(other, group, directory))
    .filter(
      ({ name }) => !name.startsWith('#') && command.settings.every((own) => own.name !== name),
    );
  return [...new Map(missing.map(({ name, replacement }) => [name, replacement]))].reduce(
    (source, [name, path]) =>
      name.startsWith('-')
        ? source.replace(program, () => `${program} ${name} ${path}`)
        : `${name}=${path} ${source}`,
    command.source,
  );
}

/** Whether a step only creates directories that `{dataDir}` has replaced. It would make the command need a shell. */
function createsOnly(replaced: readonly DataPath[], step: string): boolean {
  const [program, ...words] = step.split(' ').filter((word) => !word.startsWith('-'));
  const isReplaced = (word: string): boolean =>
    replaced.some(({ path }) => relative(path, word) === '');
  return program === 'mkdir' && words.every(isReplaced);
}

interface DataPath {
  /** The setting, or `#0` for the first positional argument. */
  readonly name: string;
  readonly path: string;
  readonly replacement: string;
}

/** Replaces a path only as the value of its setting, since the name of the node may look the same. */
function replacePath(source: string, { name, path, replacement }: DataPath): string {
  const before = name.startsWith('#') ? '.* ' : `(?:^|.* )${RegExp.escape(name)}(?:=| +)`;
  // For example, `--dir "a"`.
  const settingWithPath = new RegExp(String.raw`(${before})(["']?)${RegExp.escape(path)}\2(?= |$)`);
  return source.replace(settingWithPath, (_, start: string) => `${start}${replacement}`);
}

/** Maps the paths at which a node keeps its data to paths in `dataDir`, so that each run starts empty. */
function listDataPaths(
  { settings }: StartCommand,
  group: StartGroup,
  directory: string,
): readonly DataPath[] {
  return settings.flatMap(({ name, values: [path = '', other] }) => {
    const all = group.flatMap(
      (each) => each.settings.find((one) => one.name === name)?.values ?? [],
    );
    const isOutside = outsidePath.test(path) && new Set(all).size > 1;
    const isNamed = dataPhrase.test(toPhrase(name));
    const isData = isDataPath(name, all) || (isOutside && !inputName.test(name + path));
    if (other !== undefined || !isData) return [];
    const expanded = path.replace(homePrefix, getHomeDirectory());
    const stats = statSync(resolve(directory, expanded), { throwIfNoEntry: false });
    // What exists may be an input, and a relative path is private to the node anyway.
    if (stats !== undefined && !isNamed && !(isOutside && stats.isDirectory())) return [];
    const isDirectory =
      stats?.isDirectory() ?? (extname(path) === '' && name.toLowerCase().includes('dir'));
    const replacement = isDirectory ? '{dataDir}' : `{dataDir}/${shellQuote(basename(path))}`;
    return [{ name, path, replacement }];
  });
}
