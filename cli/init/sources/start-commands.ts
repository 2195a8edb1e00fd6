// cspell:ignore gunicorn grpcurl GOPATH
import { type Project, type SourceFile, readEnvFile } from './project.ts';
import {
  type Setting,
  type StartCommand,
  hasPort,
  isAboutNode,
  isConfigPath,
  isEndpointSetting,
  isIdName,
  isJoinName,
  isPeerName,
  parseEndpoint,
  parseStartCommand,
} from './settings.ts';
import { mergePrograms } from './several-programs.ts';
import { listShellCommands, parseShellCommand } from './shell.ts';

/** The commands that start the nodes of one cluster, in order. Never empty. */
export type StartGroup = readonly StartCommand[];

/** `go run ./cmd/server` */
const interpreter =
  /^(?:python[\d.]*|node|deno|bun|tsx|ts-node|npx|java|ruby|php|perl|dotnet|uvicorn|gunicorn|flask|(?:go|cargo|uv|poetry) run|(?:npm|yarn|pnpm) (?:start|run))(?: |$)/;
/** A tool that starts no node, such as `git`, or the first word of a sentence. */
const otherTool =
  /^(?:curl\S*|wget|http|git|cd|docker\S*|podman|kubectl|helm|pip\d*|echo|export|p?kill|ssh|nc|telnet|grpcurl|redis-cli|ab|wrk|hey|lsof|rm|mkdir|cat|tail|sleep|for|if|while|[A-Z]\S*)$/;
/** A program, script or subcommand that does not start a node: `smoke-test.js` */
const otherPurpose =
  /(?:^|[^a-z])(?:(?:py|unit)?tests?|spec|acceptance|e2e|smoke|demo|lint|build|install|pip|venv|setup|proxy|dashboard|jest|vitest|mocha)(?:[^a-z]|$)|bench/i;
/** `kv-client` */
const clientName = /(?:client|cli|ctl)(?:[^a-z]|$)/i;
/** A subcommand that gives a node of one program its role: `replica` */
const roleName = /^(?:primary|leader|master|replica|follower|backup|secondary|slave)$/;
/** `put` */
const clientVerb = /^(?:get|put|set|del|delete|status)$/i;
/** `web: ./kv --port $PORT` */
const procfileEntry = /^(?!release:)[\w-]+:\s*(.+)/;
/** The start of `$PYTHON server.py`. */
const leadingVariable = /^\$\{?(\w+)\}?/;
/** `start:node1` */
const startScriptName = /^(?:start|serve|(?:start\W?)?(?:node|server|replica)?\W?\d)$/;
/** `PORT=7001 node server.js` */
const plainNodeScript = /^(?:\w+=\S* +)*node [^&|;<>`]*$/;
/** A variable of a script, or a placeholder: `<port>` */
const unstatedValue = /\$(?!\{?(?:PORT|HOME|GOPATH|PWD)\b)|^[<[]\w/;
/** `./bin/kv` */
const programName = /^[\w.~$/{}-]+$/;
/** `./kv` */
const localProgram = /^(?:\.|~|\$\S+|bin|target|build|\/tmp)\//;
/** The end of a line that continues: `ENV A=1 \`, with its line break. */
const continuation = /\\\r?\n/g;
/** `FROM node` */
const fromInstruction = /^FROM\s/im;
/** `CMD ["node", "server.js"]` */
const instruction = /^(ENV|ENTRYPOINT|CMD)\s+(.+)/gim;
/** `"server.js"` */
const jsonString = /"(?:\\.|[^"\\])*"/g;
/** The old form of an `ENV` instruction: `PORT 7001` */
const variableBeforeSpace = /^(\w+)\s+/;
/** The start of `./build/kv`. */
const buildDirectory = /^(?:\.\/)?build\//;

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
    ...groupCommands(readProcfile(project)),
    ...groupCommands(readPackageScripts(project)),
    ...project.documents.flatMap((file) => groupDocument(file)),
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

/** Whether the commands run files of the project, rather than programs that must be installed. */
export function runsOwnProgram(group: StartGroup): boolean {
  return group.every(
    ({ program }) => interpreter.test(program.join(' ')) || localProgram.test(program[0] ?? ''),
  );
}

function groupDocument(file: SourceFile): readonly StartGroup[] {
  const commands = readDocument(file);
  return mergePrograms(groupCommands(commands), commands, (each) => listStatedPorts(each, 'own'));
}

function rankGroup(group: StartGroup): number {
  const settings = group.flatMap((command) => command.settings).filter(isAboutNode);
  const listsPeers = settings.some(({ name }) => isPeerName(name) || name === '#1');
  if (group.length > 1 || settings.some(({ name }) => isPeerName(name))) {
    return 2 + Math.min(group.length, 3) + (listsPeers ? 3 : 0);
  }
  const placesNode = ({ name, values }: Setting): boolean =>
    isIdName(name) ||
    hasPort(values.join()) ||
    values.join().includes('PORT') ||
    values.some(isConfigPath);
  if (settings.some(placesNode)) return 2;
  return ['Procfile', 'package.json', 'Dockerfile'].some((file) => group[0]?.from.startsWith(file))
    ? 1
    : 0;
}

/** A variable that names the program is replaced. Any other may be a secret, and stays in `.env`. */
function readProcfile({ procfile, directory }: Project): readonly StartCommand[] {
  return (procfile?.text ?? '').split('\n').flatMap((line, at) => {
    const command = procfileEntry
      .exec(line)?.[1]
      ?.replace(leadingVariable, (whole, name: string) => readEnvFile(directory)?.[name] ?? whole);
    return command === undefined ? [] : [parseLine(command, `Procfile:${at + 1}`)];
  });
}

function readPackageScripts({ manifest }: Project): readonly StartCommand[] {
  return Object.entries(manifest?.scripts ?? {})
    .filter(([name]) => startScriptName.test(name))
    .map(([name, script]) => {
      const from = `package.json (scripts.${name})`;
      // Without npm in between, the node receives signals directly and its log has no npm output.
      const isPlain = plainNodeScript.test(script);
      return parseLine(isPlain ? script : `npm run --silent ${name}`, from);
    });
}

function readDocument(file: SourceFile): readonly StartCommand[] {
  return listShellCommands(file)
    .map(parseStartCommand)
    .filter(({ program, settings }) => {
      const [first = ''] = program;
      // The variables of a script, and placeholders such as `<port>`, state no value.
      if (settings.some(({ values }) => unstatedValue.test(values.join()))) return false;
      if (!programName.test(first) || otherTool.test(first)) return false;
      if (interpreter.test(program.join(' '))) return program.length + settings.length > 1;
      const hasOption = settings.some(({ style }) => style !== 'positional');
      const isPath = localProgram.test(first);
      // A program without arguments may be the first node, with default settings.
      return settings.some(isAboutNode) ? isPath || hasOption : isPath && !first.endsWith('.sh');
    });
}

/** Combines `ENV`, `ENTRYPOINT` and `CMD` of the last stage. */
function readDockerfile(file: SourceFile | undefined): readonly StartCommand[] {
  const stage =
    (file?.text ?? '').replaceAll(continuation, ' ').split(fromInstruction).at(-1) ?? '';
  const read = (name: string): readonly string[] =>
    [...stage.matchAll(instruction)].flatMap(([, each, text = '']) =>
      each?.toUpperCase() === name ? text : [],
    );
  const command = [read('ENTRYPOINT').at(-1), read('CMD').at(-1)]
    .map((text = '') => (text.startsWith('[') ? text.match(jsonString)?.join(' ') : text))
    .join(' ');
  if (command.trim() === '') return [];
  const variables = read('ENV')
    .map((text) => text.replace(variableBeforeSpace, '$1='))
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
    return addFirstNodes(groups);
  });
}

/** If all commands of a group join a port that none of them has, the lone command before them has it. */
function addFirstNodes(groups: readonly StartGroup[]): readonly StartGroup[] {
  const lacksFirst = (group: StartGroup | undefined): boolean => {
    const own = (group ?? []).flatMap((command) => listStatedPorts(command, 'own'));
    const seeds = (group ?? []).map((command) => listStatedPorts(command, 'peer'));
    return seeds.length > 0 && seeds.every(([seed]) => seed !== undefined && !own.includes(seed));
  };
  const isFirst = (at: number): boolean =>
    groups[at]?.length === 1 &&
    listStatedPorts(groups[at][0], 'peer').length === 0 &&
    lacksFirst(groups[at + 1]);
  return groups.flatMap((group, at) => {
    if (isFirst(at)) return [];
    return [isFirst(at - 1) ? [...(groups[at - 1] ?? []), ...group] : group];
  });
}

/** Lists the ports that a command gives its own node, or those of the other nodes. */
export function listStatedPorts(
  command: StartCommand | undefined,
  owner: 'own' | 'peer',
): readonly number[] {
  return (command?.settings ?? [])
    .filter(
      (setting) => isEndpointSetting(setting) && isPeerName(setting.name) === (owner === 'peer'),
    )
    .flatMap(({ values }) => parseEndpoint(values.join())?.port ?? []);
}

function startsNode({ program, settings }: StartCommand): boolean {
  const positional = settings.flatMap(({ style, values }) =>
    style === 'positional' ? values : [],
  );
  const targets = settings.flatMap(({ name, values }) => (name === '--bin' ? values : []));
  const options = settings.map(({ name }) => name).filter((name) => name === '--test');
  const words = [...program, ...targets, ...options].map((word) =>
    word.replace(buildDirectory, ''),
  );
  return (
    program.length > 0 &&
    !words.some((word) => otherPurpose.test(word) || clientName.test(word)) &&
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
  const [seed, otherSeed] = describe(({ name }) => isJoinName(name));
  const [port, otherPort] = describe((each) => isEndpointSetting(each) && !isPeerName(each.name));
  return seed !== undefined && seed === otherSeed && port !== otherPort;
}

/** Lists the settings that no two nodes of a cluster share. */
function listIdentity({ settings }: StartCommand): readonly string[] {
  const identifies = (setting: Setting): boolean =>
    isAboutNode(setting) &&
    !isPeerName(setting.name) &&
    setting.values.length === 1 &&
    ![',', ';'].some((separator) => setting.values.join().includes(separator));
  const candidates = settings.filter(identifies);
  const ids = candidates.filter(({ name }) => isIdName(name));
  const endpoint = candidates.find(({ values }) => parseEndpoint(values.join()) !== null);
  // All nodes may read the same file.
  const other = candidates.find(({ values }) => !values.some(isConfigPath)) ?? candidates[0];
  const chosen = ids.length > 0 ? ids : [endpoint ?? other ?? []].flat();
  return chosen.map(({ name, values }) => `${name}=${values.join()}`);
}
