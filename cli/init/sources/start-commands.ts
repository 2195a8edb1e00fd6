// cspell:ignore gunicorn grpcurl GOPATH
import type { Project, SourceFile } from './project.ts';
import {
  type Setting,
  type StartCommand,
  isAboutNode,
  isConfigPath,
  isEndpointSetting,
  isIdName,
  isPeerName,
  parseEndpoint,
  parseStartCommand,
} from './settings.ts';
import { listShellCommands, parseShellCommand } from './shell.ts';

/** The commands that start the nodes of one cluster, in order. Never empty. */
export type StartGroup = readonly StartCommand[];

const interpreter =
  /^(?:python[\d.]*|node|deno|bun|tsx|ts-node|npx|java|ruby|php|perl|dotnet|uvicorn|gunicorn|flask|(?:go|cargo|uv|poetry) run|(?:npm|yarn|pnpm) (?:start|run))(?: |$)/;
const otherTool =
  /^(?:curl\S*|wget|http|git|cd|docker\S*|podman|kubectl|helm|pip\d*|echo|export|p?kill|ssh|nc|telnet|grpcurl|redis-cli|ab|wrk|hey|lsof|rm|mkdir|cat|tail|sleep|for|if|while|[A-Z]\S*)$/;
/** Names of programs, scripts and subcommands that do not start a node. */
const otherPurpose =
  /(?:^|[^a-z])(?:(?:py|unit)?tests?|spec|acceptance|e2e|smoke|demo|lint|build|install|pip|venv|setup|proxy|dashboard|jest|vitest|mocha)(?:[^a-z]|$)|bench/i;
const clientName = /(?:client|cli|ctl)(?:[^a-z]|$)/i;
/** Subcommands that give nodes of one program their roles. */
const roleName = /^(?:primary|leader|master|replica|follower|backup|secondary|slave)$/;
const clientVerb = /^(?:get|put|set|del|delete|status)$/i;

/**
 * Lists the ways to start the service that its files state. Those that say most about a cluster come
 * first: commands that list peers, then several commands, then one with a port, then any other.
 * Among equals, those come first whose port is one of `clientPorts`, to which the examples send requests.
 */
export function findStartGroups(
  project: Project,
  clientPorts: readonly number[],
): readonly StartGroup[] {
  const groups = [
    ...groupCommands(readProcfile(project.procfile)),
    ...groupCommands(readPackageScripts(project)),
    ...project.documents.flatMap((file) => groupCommands(readDocument(file))),
    ...groupCommands(readDockerfile(project.dockerfile)),
  ];
  const servesExamples = (group: StartGroup): boolean =>
    group.some(({ settings }) =>
      clientPorts.includes(
        parseEndpoint(settings.find(isEndpointSetting)?.values.join() ?? '')?.port ?? NaN,
      ),
    );
  return groups.toSorted(
    (one, other) =>
      rankGroup(other) - rankGroup(one) ||
      Number(servesExamples(other)) - Number(servesExamples(one)),
  );
}

/** Finds the commands with which a script starts several nodes. */
export function findScriptGroup(file: SourceFile): StartGroup | undefined {
  return groupCommands(readDocument(file)).find((group) => group.length > 1);
}

/** Whether a source states that these commands start the service. A README shows many others too. */
export function isStated(group: StartGroup): boolean {
  return rankGroup(group) > 0;
}

function rankGroup(group: StartGroup): number {
  const settings = group.flatMap((command) => command.settings).filter(isAboutNode);
  const listsPeers = settings.some(({ name }) => isPeerName(name) || name === '#1');
  if (group.length > 1 || settings.some(({ name }) => isPeerName(name))) {
    return 2 + Math.min(group.length, 3) + (listsPeers ? 3 : 0);
  }
  const placesNode = ({ name, values }: Setting): boolean =>
    isIdName(name) || /\d{4}|PORT/.test(values.join()) || values.some(isConfigPath);
  if (settings.some(placesNode)) return 2;
  return /^(?:Procfile|package\.json|Dockerfile)/.test(group[0]?.from ?? '') ? 1 : 0;
}

function readProcfile(file: SourceFile | undefined): readonly StartCommand[] {
  return (file?.text ?? '').split('\n').flatMap((line, at) => {
    const command = /^(?!release:)[\w-]+:\s*(.+)/.exec(line)?.[1];
    return command === undefined ? [] : [parseLine(command, `Procfile:${at + 1}`)];
  });
}

function readPackageScripts({ manifest }: Project): readonly StartCommand[] {
  return Object.entries(manifest?.scripts ?? {})
    .filter(([name]) => /^(?:start|serve|(?:start\W?)?(?:node|server|replica)?\W?\d)$/.test(name))
    .map(([name, script]) => {
      const from = `package.json (scripts.${name})`;
      // Without npm in between, the node receives signals directly and its log has no npm output.
      const isPlain = /^(?:\w+=\S* +)*node [^&|;<>`]*$/.test(script);
      return parseLine(isPlain ? script : `npm run --silent ${name}`, from);
    });
}

function readDocument(file: SourceFile): readonly StartCommand[] {
  return listShellCommands(file)
    .map(parseStartCommand)
    .filter(({ program, settings }) => {
      const [first = ''] = program;
      // The variables of a script, and placeholders such as `<port>`, state no value.
      if (
        settings.some(({ values }) =>
          /\$(?!\{?(?:PORT|HOME|GOPATH|PWD)\b)|^[<[]\w/.test(values.join()),
        )
      )
        return false;
      if (!/^[\w.~$/{}-]+$/.test(first) || otherTool.test(first)) return false;
      if (interpreter.test(program.join(' '))) return program.length + settings.length > 1;
      const hasOption = settings.some(({ style }) => style !== 'positional');
      const isPath = /^(?:\.|~|\$\S+|bin|target|build|\/tmp)\//.test(first);
      // A program without arguments may be the first node, with default settings.
      return settings.some(isAboutNode) ? isPath || hasOption : isPath && !first.endsWith('.sh');
    });
}

/** Combines `ENV`, `ENTRYPOINT` and `CMD` of the last stage. */
function readDockerfile(file: SourceFile | undefined): readonly StartCommand[] {
  const stage =
    (file?.text ?? '')
      .replaceAll(/\\\r?\n/g, ' ')
      .split(/^FROM\s/im)
      .at(-1) ?? '';
  const read = (instruction: string): readonly string[] =>
    [...stage.matchAll(new RegExp(`^${instruction}\\s+(.+)`, 'gim'))].map(([, text = '']) => text);
  const command = [read('ENTRYPOINT').at(-1), read('CMD').at(-1)]
    .map((text = '') => (text.startsWith('[') ? text.match(/"(?:\\.|[^"\\])*"/g)?.join(' ') : text))
    .join(' ');
  if (command.trim() === '') return [];
  const variables = read('ENV')
    .map((text) => text.replace(/^(\w+)\s+/, '$1='))
    .filter((text) => !text.startsWith('PATH='));
  return [parseLine(`${variables.join(' ')} ${command}`, 'Dockerfile')];
}

/** Parses a command line as a start command. */
function parseLine(text: string, from: string): StartCommand {
  return parseStartCommand(parseShellCommand(text, from));
}

/** Groups consecutive commands of one program that start different nodes. */
function groupCommands(commands: readonly StartCommand[]): readonly StartGroup[] {
  const byProgram = Map.groupBy(commands.filter(startsNode), ({ program }) =>
    program.filter((word) => !roleName.test(word)).join(' '),
  );
  return [...byProgram.values()].flatMap((same) => {
    const groups: StartCommand[][] = [];
    for (const command of same) {
      const last = groups.at(-1);
      if (last !== undefined && continuesGroup(last, command)) last.push(command);
      else groups.push([command]);
    }
    return addFirstNodes(groups.flatMap(splitLoneExample));
  });
}

/** If all commands of a group join a port that none of them has, the lone command before them has it. */
function addFirstNodes(groups: readonly StartGroup[]): readonly StartGroup[] {
  const lacksFirst = (group: StartGroup | undefined): boolean => {
    const own = (group ?? []).flatMap((command) => listPorts(command, false));
    const seeds = (group ?? []).map((command) => listPorts(command, true));
    return seeds.length > 0 && seeds.every(([seed]) => seed !== undefined && !own.includes(seed));
  };
  const isFirst = (at: number): boolean =>
    groups[at]?.length === 1 &&
    listPorts(groups[at][0], true).length === 0 &&
    lacksFirst(groups[at + 1]);
  return groups.flatMap((group, at) => {
    if (isFirst(at)) return [];
    return [isFirst(at - 1) ? [...(groups[at - 1] ?? []), ...group] : group];
  });
}

function listPorts(command: StartCommand | undefined, isPeer: boolean): readonly number[] {
  return (command?.settings ?? [])
    .filter((setting) => isEndpointSetting(setting) && isPeerName(setting.name) === isPeer)
    .flatMap(({ values }) => parseEndpoint(values.join())?.port ?? []);
}

/** A first command without ports is a separate example if the others join the second one. */
function splitLoneExample(group: StartGroup): readonly StartGroup[] {
  const [first, second, third] = group;
  const joinsSecond = listPorts(third, true).some((port) =>
    listPorts(second, false).includes(port),
  );
  const isLone =
    joinsSecond && [...listPorts(first, false), ...listPorts(second, true)].length === 0;
  return isLone ? [group.slice(0, 1), group.slice(1)] : [group];
}

function startsNode({ program, settings }: StartCommand): boolean {
  const positional = settings.flatMap(({ style, values }) =>
    style === 'positional' ? values : [],
  );
  const targets = settings.flatMap(({ name, values }) => (name === '--bin' ? values : []));
  const options = settings.map(({ name }) => name).filter((name) => name === '--test');
  const words = [...program, ...targets, ...options].map((word) =>
    word.replace(/^(?:\.\/)?build\//, ''),
  );
  // Only a node has a name, a port and peers, even if it starts from a module such as `cli.main`.
  const isMember =
    settings.some(({ name }) => isIdName(name)) &&
    settings.some(({ name }) => isPeerName(name)) &&
    settings.some((setting) => isEndpointSetting(setting) && !isPeerName(setting.name));
  return (
    program.length > 0 &&
    !words.some((word) => otherPurpose.test(word) || (!isMember && clientName.test(word))) &&
    ![...program, ...positional].some((word) => clientVerb.test(word))
  );
}

function continuesGroup(group: StartGroup, command: StartCommand): boolean {
  const own = listIdentity(command);
  const isAnotherNode = group.every((each) => {
    // A README may repeat a name by mistake, but two nodes that join others need their own ports.
    if (joinsAtOtherPort(each, command)) return true;
    const other = listIdentity(each);
    return own.length > 0 && other.length > 0 && !own.some((text) => other.includes(text));
  });
  // The first node may be special. A later one with other options is another example, such as a new member.
  const listNames = (each?: StartCommand): string =>
    (each?.settings ?? []).map(({ name }) => name).join();
  const isLikeOthers = group.slice(1).some((each) => listNames(each) === listNames(command));
  return isAnotherNode && (group.length < 3 || isLikeOthers);
}

function joinsAtOtherPort(...commands: readonly StartCommand[]): boolean {
  const describe = (isWanted: (setting: Setting) => boolean): readonly (string | undefined)[] =>
    commands.map(({ settings }) => settings.find(isWanted)?.values.join());
  const [seed, otherSeed] = describe(({ name }) => /join/i.test(name));
  const [port, otherPort] = describe((each) => isEndpointSetting(each) && !isPeerName(each.name));
  return seed !== undefined && seed === otherSeed && port !== otherPort;
}

/** Lists the settings that no two nodes of a cluster share. */
function listIdentity({ settings }: StartCommand): readonly string[] {
  const identifies = (setting: Setting): boolean =>
    isAboutNode(setting) &&
    !isPeerName(setting.name) &&
    setting.values.length === 1 &&
    !/[,;]/.test(setting.values.join());
  const candidates = settings.filter(identifies);
  const ids = candidates.filter(({ name }) => isIdName(name));
  const endpoint = candidates.find(({ values }) => parseEndpoint(values.join()) !== null);
  // All nodes may read the same file.
  const other = candidates.find(({ values }) => !values.some(isConfigPath)) ?? candidates[0];
  const chosen = ids.length > 0 ? ids : [endpoint ?? other ?? []].flat();
  return chosen.map(({ name, values }) => `${name}=${values.join()}`);
}
