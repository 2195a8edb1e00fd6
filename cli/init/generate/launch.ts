/* Generates the fields of a system file that say how its nodes start. */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import type { HttpExample } from '../sources/curl.ts';
import { findDirectory } from '../sources/directory.ts';
import { isGiven } from '../sources/given-commands.ts';
import { type Project, readEnvFile } from '../sources/project.ts';
import { isJoinName } from '../sources/settings.ts';
import type { StartGroup } from '../sources/start-commands.ts';
import { type Line, type Section, formatProperty, formatValue, indent, quote } from './code.ts';
import {
  type Config,
  type GeneratedFile,
  findConfig,
  findFileRoles,
  generateFile,
} from './files.ts';
import { type GeneralValue, formatArguments, generalize, joinList, listIds } from './generalize.ts';
import { type GoRun, describeCompiler, findGoRun, formatGoField } from './go-run.ts';
import { generateJoin } from './join.ts';
import { type Column, type Layout, findLayout, listColumns, listEndpoints } from './layout.ts';

export interface LaunchSources {
  readonly project: Project;
  readonly group: StartGroup;
  readonly examples: readonly HttpExample[];
  /** The ports to which the examples of a write and a read connect. */
  readonly called: readonly number[];
  /** The number of nodes, if the user gave it. */
  readonly nodes: number | undefined;
}

/** The fields that say how the nodes start. */
export interface Launch extends Section {
  /** Whether the fields tell each node where the others are. */
  readonly hasPeers: boolean;
  /** The working directory of the nodes, if it is not the project's. */
  readonly directory?: string;
  /** The world that runs must name, because `auto` never selects it. */
  readonly world?: 'kubernetes';
  /** What the user should know about these fields. */
  readonly notes?: readonly string[];
}

/** The fields that start any node, and what they show about the commands. */
export interface GeneralLaunch extends Launch {
  readonly layout: Layout;
  /** Whether the commands or their files name other nodes. */
  readonly listsPeers: boolean;
  /** Whether an example adds a node with a request. */
  readonly joinsByRequest: boolean;
  /** Whether there is a command for each of several nodes, and all are on 127.0.0.1. */
  readonly isLocalCluster: boolean;
}

interface GeneralSetting extends GeneralValue {
  readonly column: Column;
}

const nodeFields = ['program', 'id', 'index', 'host', 'port', 'ports', 'dataDir', 'peers', 'nodes'];

/** The start commands of a cluster and their configuration file, generalized to any node. */
interface GeneralCommands {
  readonly layout: Layout;
  readonly settings: readonly GeneralSetting[];
  readonly file: GeneratedFile | undefined;
}

/** What precedes the line number in `README.md:12`. */
const fileOfLocation = /^.*:(?=\d+$)/;
/** A word that a command would split: `my server` */
const needsQuotes = /[\s'"]/;
/** The start of `PORT: port,`. */
const propertyName = /^\w+:/;
/** A template literal with a line break, such as the text of a generated file. */
const multilineTemplate = /`[^]*\n[^]*`/;
/** `${port}` */
const templateExpression = /\$\{[^}]*\}/g;
/** `'--port'` */
const stringLiteral = /'(?:\\.|[^'\\])*'/g;
/** The name with which an expression starts, after a space, a bracket or a spread: `...peers` */
const expressionStart = /(?<=^|[ ({[]|\.{3})\w+/g;
/** `EXPOSE 8080` */
const exposeInstruction = /^EXPOSE\s+(\d+)/im;
/** `server.py` */
const programFile = /\.(?:py|[cm]?js|jar)$/;
/** A path that only a shell can resolve: `~/bin/kv` */
const shellExpansion = /[$~*]/;

/** Generates `command`, `env`, `files`, `port` and `nodes` from the start commands of one cluster. */
export function generateLaunch(sources: LaunchSources): GeneralLaunch {
  const { project, group } = sources;
  const from = formatLocations(group);
  const program = group[0]?.program ?? [];
  const directories = [...new Set(group.map((each) => findDirectory(project.directory, each)))];
  const [directory = '.'] = directories;
  const path = resolve(project.directory, directory);
  const commands = generalizeCommands(sources, path);
  const { layout, settings, file } = commands;
  const { size, join, keepsPorts } = generateMembership(commands, sources);
  const hasPort =
    layout.roles.length > 0 ||
    keepsPorts ||
    settings.some(({ meaning }) => meaning?.endsWith('port'));
  const variables = settings
    .filter(({ column }) => column.style === 'variable')
    .map((setting) => ({ code: formatVariable(setting), origin: describeOrigin(setting, from) }));
  if (!hasPort)
    variables.push({ code: 'PORT: port,', origin: 'Guessed: no source names a port setting.' });
  const options = settings
    .filter(({ column }) => column.style !== 'variable')
    .map((setting) => ({
      code: `${formatArguments(setting.column, setting)},`,
      origin: describeOrigin(setting, from),
    }));
  const goRun = findGoRun(group[0], project);
  const guesses = settings.filter(({ isGuess }) => isGuess === true);
  return {
    lines: [
      ...formatStart({ program, goRun }, options, from, settings.some(joinsFirstNode)),
      ...(directory === '.'
        ? []
        : [{ code: `cwd: ${quote(directory)},`, origin: `From the \`cd\` before ${from}.` }]),
      ...formatPorts(layout, project, from),
      ...size.lines,
      ...formatRecord('env', [...formatEnvFile(project.directory, group), ...variables]),
      ...formatRecord('files', file?.lines ?? []),
      ...(join?.lines ?? []),
    ],
    found: [`start command: ${program.join(' ')}, from ${from}`, ...size.found],
    guessed: [
      ...guesses.map(({ column, meaning = '' }) => `${describeColumn(column)} is ${meaning}`),
      ...size.guessed,
      ...(join?.guessed ?? []),
    ],
    open: [
      ...(goRun === undefined ? checkProgram(program, path) : []),
      ...(directories.length > 1
        ? [
            `the nodes start in different directories (${directories.join(', ')}), but \`cwd\` is the same for all`,
          ]
        : []),
      ...(file?.fixed ?? []).map(
        (address) =>
          `${address} in \`files\` is fixed; if it belongs to a node, build it from \`port\` or \`peers\``,
      ),
      ...(hasPort
        ? []
        : [
            'how a node gets its port: the file sets PORT, which is only a convention; change it in `env` or `command`',
          ]),
      ...settings.flatMap(({ column, problem }) =>
        problem === undefined ? [] : [`${describeColumn(column)}: ${problem}`],
      ),
      ...size.open,
    ],
    notes: goRun === undefined ? describeCompiler(program) : [],
    hasPeers: size.hasPeers,
    directory,
    layout,
    listsPeers: namesPeers(commands),
    isLocalCluster: isLocalCluster(commands, sources),
    joinsByRequest: join !== null,
  };
}

/** Whether there is a command for each of several nodes, and all are on 127.0.0.1. */
function isLocalCluster(commands: GeneralCommands, { group, nodes }: LaunchSources): boolean {
  const { layout } = commands;
  const endpoints = [
    ...layout.roles.flatMap((role) => role.endpoints),
    ...group.flatMap(({ source }) => listEndpoints(source.replaceAll('<', '').replaceAll('>', ''))),
  ];
  // In `n1:7001`, the name may also be that of a node.
  const ids = [...listIds(layout.ids), '', 'localhost', '127.0.0.1', '0.0.0.0'];
  // The user was asked for commands that work on this machine, so only an IP address or a domain casts doubt.
  const isTrusted = isGiven(group[0]?.from ?? '');
  const isLocalHost = (host = ''): boolean =>
    ids.includes(host) || (isTrusted ? !host.includes('.') : Number.isInteger(Number(host)));
  const isLocal = endpoints.every((each) => isLocalHost(each?.host));
  const hasAll = countListed(commands) <= group.length || (isTrusted && group.length > 2);
  const isComplete = hasAll && (nodes ?? group.length) === group.length;
  return group.length > 1 && isComplete && isLocal;
}

function namesPeers({ file, settings }: GeneralCommands): boolean {
  return (
    file?.hasPeers === true ||
    settings.some(({ list, meaning }) => list !== undefined || meaning === 'the first node')
  );
}

/** Counts the nodes in the longest list. */
function countListed({ file, settings }: GeneralCommands): number {
  return Math.max(file?.size ?? 0, ...settings.map(({ list }) => list?.size ?? 0));
}

function generalizeCommands(
  { group, examples, called }: LaunchSources,
  directory: string,
): GeneralCommands {
  const columns = listColumns(group);
  const config = findConfig(directory, columns);
  const layout = findLayout(
    columns,
    called.length > 0 ? called : examples.flatMap(({ port }) => port ?? []),
    (known) => (config === undefined ? [] : findFileRoles(config, known)),
  );
  const settings = layout.columns.map((column): GeneralSetting => ({
    column,
    ...(column === config?.column ? referToConfig(config) : generalize(column, layout)),
  }));
  const file = config === undefined ? undefined : generateFile(config, layout.roles);
  return { layout, settings, file };
}

/** Generates the fields that say how many nodes there are, and how they find each other. */
function generateMembership(
  commands: GeneralCommands,
  { group, examples, nodes }: LaunchSources,
): { readonly size: Launch; readonly join: Section | null; readonly keepsPorts: boolean } {
  const { layout } = commands;
  const listsPeers = namesPeers(commands);
  const join = listsPeers ? null : generateJoin(examples, layout);
  const size = generateSize(countListed(commands), group, nodes, listsPeers || join !== null);
  const mayKeepPorts = !size.hasPeers && (nodes ?? group.length) === group.length;
  const ports = mayKeepPorts ? guessNodePorts(layout, group.length, examples).join(', ') : '';
  if (ports === '') return { size, join, keepsPorts: false };
  const origin = `Guessed from ${formatLocations(group)}: no setting lists the peers.`;
  const guess = `no setting lists the peers, so the nodes expect each other at the ports ${ports}; if there is such a setting, pass \`peers\` to it`;
  const lines = [{ code: `nodePorts: [${ports}],`, origin }];
  return { size: { ...size, lines, guessed: [guess], open: [] }, join, keepsPorts: true };
}

/** The ports of the commands, or else consecutive ones from the first that the examples use. */
function guessNodePorts(
  { roles }: Layout,
  size: number,
  examples: readonly HttpExample[],
): readonly number[] {
  const first = Math.min(...examples.flatMap(({ port }) => port ?? []));
  const ports =
    roles[0]?.endpoints.map((each) => each?.port ?? NaN) ??
    Array.from({ length: size }, (_, at) => first + at);
  const isUsable = size > 1 && ports.every(Number.isFinite) && new Set(ports).size === size;
  return isUsable ? ports : [];
}

/** Many services try to join only once, which fails unless the first node already leads. */
const joinDelay: Line = {
  code: `...(index > 0 ? ['sh', '-c', 'sleep 4; exec "$@"', '-'] : []),`,
  origin: 'Guessed: the first node must lead before the others join it.',
};

/** The interval is long enough for the first node to elect itself. */
export const joinInterval: Line = {
  code: 'startIntervalMs: 3000,',
  origin: 'Guessed: the first node must be up before the others join it.',
};

function joinsFirstNode({ column, meaning, condition }: GeneralSetting): boolean {
  return meaning === 'the first node' && condition !== undefined && isJoinName(column.name);
}

function referToConfig({ name }: Config): GeneralValue {
  return {
    template: [{ expression: 'dataDir' }, `/${name}`],
    meaning: 'the file that `files` writes',
  };
}

/** Formats a field whose function returns an object with these lines. */
/** Loads `.env` if the commands are those of a Procfile, as the tools that run one do. */
export function formatEnvFile(directory: string, [first]: StartGroup): readonly Line[] {
  if (first?.from.startsWith('Procfile:') !== true || readEnvFile(directory) === undefined)
    return [];
  const code =
    "...parseEnv(new TextDecoder().decode(readFileSync(new URL('.env', import.meta.url)))),";
  return [{ code, origin: 'From .env, which belongs to the Procfile.' }];
}

export function formatRecord(field: string, lines: readonly Line[]): readonly Line[] {
  if (lines.length === 0) return [];
  return [
    { code: `${field}: ${formatParameters(lines)} => ({` },
    ...indent(lines),
    { code: '}),' },
  ];
}

/** Formats locations as `README.md:3, 5, 7`. */
export function formatLocations(group: StartGroup): string {
  const locations = [...new Set(group.map(({ from }) => from))];
  return locations
    .map((each, at) => (at === 0 ? each : each.replace(fileOfLocation, '')))
    .join(', ');
}

function describeColumn({ name, cells }: Column): string {
  return name.startsWith('#') ? `the argument ${cells.at(-1)?.values.join(' ') ?? ''}` : name;
}

function describeOrigin({ meaning, isGuess, problem }: GeneralValue, from: string): string {
  if (problem !== undefined) return `Open: ${problem} (${from}).`;
  if (meaning === undefined) return `From ${from}.`;
  return `${isGuess === true ? 'Guessed from' : 'From'} ${from}: ${meaning}.`;
}

function formatVariable(setting: GeneralSetting): string {
  const { column, condition } = setting;
  const value = formatValue(joinList(setting));
  return `${column.name}: ${condition === undefined ? value : `${condition} ? ${value} : undefined`},`;
}

/** Formats `command`, and `go` if dtest can build the program. */
function formatStart(
  { program, goRun }: { readonly program: readonly string[]; readonly goRun: GoRun | undefined },
  options: readonly Line[],
  from: string,
  joinsOnce: boolean,
): readonly Line[] {
  if (goRun === undefined)
    return formatCommand(program, options, from, joinsOnce ? [joinDelay] : []);
  const words = ['program', ...program.slice(goRun.words.length).map(quote)];
  const lines = [{ code: `${words.join(', ')},`, origin: `From ${from}.` }, ...options];
  return [
    formatGoField(goRun, from),
    { code: `command: ${formatParameters(lines)} => [` },
    ...indent(lines),
    { code: '],' },
    // The simulator has no shell for a Go program, in which it could wait.
    ...(joinsOnce ? [joinInterval] : []),
  ];
}

function formatCommand(
  program: readonly string[],
  options: readonly Line[],
  from: string,
  prefix: readonly Line[],
): readonly Line[] {
  const origin = `From ${from}.`;
  if (options.length + prefix.length === 0 && !program.some((word) => needsQuotes.test(word))) {
    return [{ code: `command: ${quote(program.join(' '))},`, origin }];
  }
  return [
    { code: `command: ${formatParameters([...prefix, ...options])} => [` },
    ...indent([...prefix, { code: `${program.map(quote).join(', ')},`, origin }, ...options]),
    { code: '],' },
  ];
}

/** Formats the parameter list of a function whose body is these lines. */
function formatParameters(lines: readonly Line[]): string {
  const source = lines
    .map(({ code }) =>
      code
        .replace(propertyName, '')
        // Of a string of several lines, only the expressions are code.
        .replace(multilineTemplate, (text) => text.match(templateExpression)?.join(' ') ?? '')
        .replaceAll(stringLiteral, ''),
    )
    .join(' ');
  const used = nodeFields.filter((field) => source.match(expressionStart)?.includes(field));
  return used.length === 0 ? '()' : `({ ${used.join(', ')} })`;
}

function formatPorts({ roles }: Layout, { dockerfile }: Project, from: string): readonly Line[] {
  const ports = roles.map(({ name, endpoints }) => ({
    name,
    port: endpoints.find((each) => each !== null)?.port ?? 0,
  }));
  const [first] = ports;
  if (first === undefined) {
    const exposed = exposeInstruction.exec(dockerfile?.text ?? '')?.[1];
    return exposed === undefined ? [] : [{ code: `port: ${exposed},`, origin: 'From Dockerfile.' }];
  }
  if (ports.length === 1) return [{ code: `port: ${first.port},`, origin: `From ${from}.` }];
  const fields = ports.map(({ name, port }) => `${formatProperty(name)}: ${port}`).join(', ');
  return [{ code: `port: { ${fields} },`, origin: `From ${from}. Clients use the first port.` }];
}

function generateSize(
  listed: number,
  group: StartGroup,
  given: number | undefined,
  hasPeers: boolean,
): Launch {
  const stated = Math.max(listed, group.length);
  const empty = { found: [], guessed: [], open: [], hasPeers };
  const peers =
    'how a node learns of the others: no setting lists them; pass `peers` in `env` or `command`';
  if (given !== undefined || stated > 1) {
    const nodes = given ?? stated;
    const from = given === undefined ? formatLocations(group) : '--nodes';
    return {
      ...empty,
      lines: [{ code: `nodes: ${nodes},`, origin: `From ${from}.` }],
      found: [`number of nodes: ${nodes}, from ${from}`],
      open: hasPeers || nodes === 1 ? [] : [peers],
    };
  }
  if (hasPeers) {
    return {
      ...empty,
      lines: [
        { code: 'nodes: 3,', origin: 'Guessed: the smallest cluster that survives a failure.' },
      ],
      guessed: ['the cluster has 3 nodes'],
    };
  }
  return {
    ...empty,
    lines: [
      {
        code: 'nodes: 1,',
        origin: 'Open: no source describes a cluster. One node does not test replication.',
      },
    ],
    open: [
      'the number of nodes and their peers: no source describes a cluster, ' +
        'so the file starts one node, which does not test replication; ' +
        'give the command of each node with --start, or set `nodes` and pass `peers` in `env` or ' +
        '`command`',
    ],
  };
}

/** Lists the files of a program that do not exist. */
export function checkProgram(program: readonly string[], directory: string): readonly string[] {
  return program
    .filter((word, at) => (at === 0 ? word.includes('/') : programFile.test(word)))
    .filter((path) => !shellExpansion.test(path) && !existsSync(resolve(directory, path)))
    .map((path) => `${path} does not exist: build it, or correct its path`);
}

/** The fields to fill in if no source states a start command. */
export const unknownLaunch: Launch = {
  lines: [
    { code: "command: './your-path/program',", origin: 'Open: how is a node started?' },
    { code: 'nodes: 3,', origin: 'Open: how many nodes are there?' },
  ],
  found: [],
  guessed: [],
  open: [
    'how a node is started, and how many there are: give the command of each node with --start, or set `command` and `nodes`',
  ],
  hasPeers: false,
};
