/* Chooses the sources of a system file: flags, or else the project's files, which the user may correct. */
import { join } from 'node:path';
import { messageOf } from '../../../core/failure.ts';
import { findNamespaceSupport } from '../../../worlds/local/network-mode.ts';
import { formatObject } from '../../../worlds/kubernetes/objects.ts';
import { countNodes } from '../sources/compose-roles.ts';
import { findComposeCluster } from '../sources/compose.ts';
import { type HttpExample, parseCurl } from '../sources/curl.ts';
import { formatSome } from '../sources/format-some.ts';
import {
  type StartSteps,
  answerLocation,
  isGiven,
  isJoinRequest,
  parseStartSteps,
} from '../sources/given-commands.ts';
import { describesCluster, findKubernetesSource, readGivenSource } from '../sources/kubernetes.ts';
import { listOpenApiExamples } from '../sources/openapi.ts';
import type { Project } from '../sources/project.ts';
import { parseServices } from '../sources/protos.ts';
import { hasPort } from '../sources/settings.ts';
import { type ShellCommand, listGivenCommands, listShellCommands } from '../sources/shell.ts';
import {
  type StartGroup,
  findStartGroups,
  isStated,
  runsOwnProgram,
} from '../sources/start-commands.ts';
import { addApi } from './api.ts';
import { inferGrpcCalls } from './calls.ts';
import { type ClientSection, generateGrpcClient, generateUnknownClient } from './client.ts';
import {
  type ExampleClient,
  findHttpClient,
  findTextClient,
  parseGivenClient,
} from './examples.ts';
import { generateComposeLaunch } from './compose-launch.ts';
import { isJoinExample } from './join.ts';
import { generateKubernetesLaunch } from './kubernetes-launch.ts';
import { type Launch, formatLocations, generateLaunch, unknownLaunch } from './launch.ts';
import { generateLiteralLaunch } from './literal-launch.ts';
import { findNodePorts } from './node-ports.ts';
import { type Ask, askForCalls, askForPorts, askForStart, askForTier } from './questions.ts';

/** What the user states about the service. It takes precedence over the project's files. */
export interface UserInput {
  /** The command line of each node. */
  readonly start?: readonly string[] | undefined;
  /** Commands that form the cluster once the nodes run. */
  readonly setup?: readonly string[] | undefined;
  /** Commands, or lines of a transcript, that write and read one key. */
  readonly curl?: readonly string[] | undefined;
  /** A Helm chart, a kustomization, or a file or directory of Kubernetes manifests. */
  readonly manifest?: string | undefined;
  readonly nodes?: number | undefined;
  /** Whether to derive one command for any node. Default: only if `commands` cannot be used. */
  readonly template?: boolean | undefined;
  /** Resolves with whether a container engine is available. Default: it is. */
  readonly hasEngine?: (() => Promise<boolean>) | undefined;
  /** Absent without a terminal. */
  readonly ask?: Ask | undefined;
}

export interface Analysis {
  readonly launch: Launch;
  readonly client: ClientSection;
  /** Other ways to start the service, and files that could not be used. */
  readonly notes: readonly string[];
}

/** What the steps of one analysis share. */
interface Context {
  readonly project: Project;
  readonly input: UserInput;
  /** The commands of the READMEs and scripts. */
  readonly commands: readonly ShellCommand[];
  /** The curl commands among them and among the flags. */
  readonly examples: readonly HttpExample[];
  readonly notes: string[];
}

const missingEngine =
  'Compose needs Docker, which is not available here (see dtest doctor); to run the nodes as local processes, use --force with a --start for each node';
const unusedNodes =
  '--nodes was not used, because the Compose file sets the number of nodes; change its services or their `replicas`';
const unusedSetup =
  'the commands of --setup are not in the file, because dtest chooses the addresses of these nodes; add a `setup` function, which gets the address of each node';
const partlyUsedSetup =
  'of the commands of --setup, only the request to join is in the file, because dtest chooses the ports; add the others to `setup`';

/** A sign of the Redis protocol in a README: `redis-cli -p 7001` */
const respMention = /redis-cli|\bRESP\b/;
/** A command in generated code that first changes the directory: `'cd server && ` */
const quotedChange = /'cd (\S+) && /;

/** Works out how the nodes of a service start, and how a client talks to them. */
export async function analyzeProject(project: Project, input: UserInput): Promise<Analysis> {
  const { curl = [], ask } = input;
  const commands = project.documents.flatMap(listShellCommands);
  const examples = [...listGivenCommands(curl, '--curl'), ...commands].flatMap(
    (command) => parseCurl(command) ?? [],
  );
  const context: Context = { project, input, commands, examples, notes: [] };
  const speaksResp = project.documents.some(({ text }) => respMention.test(text));
  const parseCalls = (lines: readonly string[], from: string): ExampleClient =>
    parseGivenClient(lines, from, speaksResp ? 'resp' : 'tcp');
  const described = curl.length > 0 ? [] : readOpenApi(context);
  const exemplified = curl.length > 0 ? parseCalls(curl, '--curl') : findHttpClient(examples);
  const derived = exemplified === undefined ? findHttpClient(described) : undefined;
  let calls = exemplified ?? derived ?? findTextClient(commands);

  const start = await chooseStart(context, calls?.ports ?? []);
  if (ask !== undefined && curl.length === 0) {
    const { found, guessed } = calls?.section ?? generateOtherClient(context, '.', []);
    const shown = calls === undefined ? [...found, ...guessed] : found;
    calls = (await askForCalls(ask, shown, (lines) => parseCalls(lines, answerLocation))) ?? calls;
  }
  const section = calls === undefined || prefersGrpc(context, calls) ? undefined : calls.section;
  const called = { ports: calls?.ports ?? [], section };
  const launch =
    'setup' in start
      ? await generateStart(context, start, called)
      : reportUnusedSetup(start, input);
  const client = section ?? generateOtherClient(context, launch.directory ?? '.', described);
  // A user at a terminal has seen the client, and accepted it.
  const isUnconfirmed = client === derived?.section && ask === undefined;
  const complete = await addApi(
    { ...removeChange(client, launch.directory), isUnconfirmed },
    project,
    launch,
    context.notes,
  );
  return { launch, client: complete, notes: context.notes };
}

/**
 * Whether to call the gRPC methods of a service instead of the client program of its examples,
 * which is slow. If so, a note gives the alternative.
 */
function prefersGrpc({ project, notes }: Context, { section }: ExampleClient): boolean {
  const { clientCommands } = section;
  if (clientCommands === undefined) return false;
  if ((inferGrpcCalls(parseServices(project.protos))?.calls.length ?? 0) === 0) return false;
  notes.push(
    `\`client\` calls gRPC itself, because to start the client program of the examples for each operation is slow; if that program uses another protocol, import \`shell\` and write ${clientCommands}`,
  );
  return true;
}

/** Only start commands have the fixed addresses that the commands of `--setup` name. */
function reportUnusedSetup(launch: Launch, { setup = [] }: UserInput): Launch {
  return setup.length === 0 ? launch : { ...launch, open: [...launch.open, unusedSetup] };
}

/** A command of the client already runs in `cwd`. */
function removeChange(client: ClientSection, directory = '.'): ClientSection {
  const lines = client.lines.map((line) => ({
    ...line,
    code: line.code.replace(quotedChange, (whole, target: string) =>
      join(target, '.') === join(directory, '.') ? "'" : whole,
    ),
  }));
  return { ...client, lines };
}

async function chooseStart(
  context: Context,
  called: readonly number[],
): Promise<StartSteps | Launch> {
  const { project, examples, notes } = context;
  const { start = [], manifest, nodes, ask } = context.input;
  if (start.length > 0) return parseStartSteps(start, '--start', project.directory);
  if (manifest !== undefined)
    return generateKubernetesLaunch(await readGivenSource(project, manifest), examples, nodes);
  const found = await findStart(context, called);
  if (ask === undefined) return found;
  const shown =
    'setup' in found
      ? [...found.group, ...found.setup].map(({ source, from }) => `${source}   # ${from}`)
      : [...found.found, ...found.guessed, ...found.open.filter((each) => each === missingEngine)];
  const answer = await askForStart(ask, shown, (lines) =>
    parseStartSteps(lines, answerLocation, project.directory),
  );
  if (answer !== undefined) notes.length = 0;
  return answer ?? found;
}

async function findStart(
  context: Context,
  called: readonly number[],
): Promise<StartSteps | Launch> {
  const { project, examples, notes } = context;
  const { nodes, ask } = context.input;
  const groups = findStartGroups(project, [
    ...called,
    ...examples.flatMap(({ port }) => port ?? []),
  ]);
  const best = groups.find(isStated);
  const local = best && generateLaunch({ project, group: best, examples, called, nodes });
  const hasPeers = local?.hasPeers === true;
  const { cluster, problems } = findComposeCluster(project);
  const { source, problems: unused } = await findKubernetesSource(project);
  notes.push(...problems, ...unused);
  if (source !== null) {
    if (cluster === null && !hasPeers && (describesCluster(source) || best === undefined)) {
      notes.push(...describeAlternatives(groups));
      return generateKubernetesLaunch(source, examples, nodes);
    }
    notes.push(
      `to test ${formatObject(source.entry.object)} on Kubernetes instead, use --force --manifest ${source.path}`,
    );
  }
  // A README also has the commands of tools, and of programs that only an image has.
  const own = best !== undefined && runsOwnProgram(best) ? best : [];
  if (cluster !== null && !(hasPeers && own.length > 0)) {
    const canRun = (await context.input.hasEngine?.()) ?? true;
    // Without Docker, local commands are better if they start as many nodes as a tier needs.
    const minCommands = cluster.tiers.some((tier) => countNodes(tier) > 1) ? 2 : 1;
    if (canRun || own.length < minCommands) {
      notes.push(...describeAlternatives(groups));
      if (nodes !== undefined) notes.push(unusedNodes);
      const tiers = cluster.tiers.map((tier) => tier.map(({ name }) => name));
      const launch = generateComposeLaunch(cluster, await askForTier(tiers, ask), called);
      return canRun ? launch : { ...launch, open: [...launch.open, missingEngine] };
    }
  }
  if (cluster !== null)
    notes.push(
      `${cluster.files.join(' and ')} also describes a cluster; to test that one, start the nodes with \`compose\``,
    );
  notes.push(...describeAlternatives(groups.filter((group) => group !== best)));
  if (best === undefined) return unknownLaunch;
  return { group: best, setup: local?.listsPeers === true ? [] : findJoins(context, best) };
}

/** Finds a request for each node but the first. Fewer requests need a template. */
function findJoins({ commands }: Context, group: StartGroup): readonly ShellCommand[] {
  const starts = new Set(group.map(({ source }) => source));
  const joins = commands.filter(
    (each) => isJoinRequest(each) && hasPort(each.source) && !starts.has(each.source),
  );
  const distinct = [...new Map(joins.map((each) => [each.source, each])).values()];
  return distinct.length < group.length - 1 ? [] : distinct.slice(0, group.length - 1);
}

/** Keeps the commands as they are if they start a whole cluster on this machine, since that needs no guess. */
async function generateStart(
  { project, input, examples }: Context,
  steps: StartSteps,
  {
    ports: called,
    section,
  }: { readonly ports: readonly number[]; readonly section: ClientSection | undefined },
): Promise<Launch> {
  const given = listGivenCommands(input.setup ?? [], '--setup');
  const setup = [...steps.setup, ...given];
  const requests = setup.flatMap((command) => parseCurl(command) ?? []);
  const { nodes, ask } = input;
  const { group } = steps;
  const general = generateLaunch({
    project,
    group,
    examples: [...requests, ...examples],
    called,
    nodes,
  });
  const canGeneralize =
    new Set(group.map(({ program }) => program.join(' '))).size === 1 &&
    group.every(({ isVerbatim }) => isVerbatim !== true);
  // One command that names no peers starts one node, or all of them.
  const isLauncher =
    group.length === 1 &&
    isGiven(group[0]?.from ?? '') &&
    !general.listsPeers &&
    (nodes ?? 1) === 1 &&
    called.length > 0;
  const isComplete = isGiven(group[0]?.from ?? '') || setup.length > 0 || !general.joinsByRequest;
  // Without network namespaces, only proxies can cut links, and they need other addresses.
  const needsProxies =
    findNamespaceSupport().tools === undefined ||
    group.some(({ program }) => ['docker', 'podman'].includes(program[0] ?? ''));
  const prefersTemplate = input.template ?? needsProxies;
  if (
    canGeneralize &&
    (prefersTemplate || !(general.isLocalCluster || isLauncher) || !isComplete)
  ) {
    const isSetupLost = setup.length > 0 && !general.joinsByRequest;
    const items = [
      ...(section?.hasFixedAddresses === true ? ['the commands of `client`'] : []),
      ...(isSetupLost ? ['the commands that join the nodes, which are left out of `setup`,'] : []),
    ].map(
      (each) =>
        `${each} have fixed addresses, but dtest chooses the ports; give a --start for each node, with --no-template`,
    );
    const hasOtherSetup = !given.map(parseCurl).every(isJoinExample);
    if (general.joinsByRequest && hasOtherSetup) items.push(partlyUsedSetup);
    return { ...general, open: [...general.open, ...items] };
  }
  const guess = findNodePorts(group, general.layout, called);
  const answer =
    guess.isStated || ask === undefined ? undefined : await askForPorts(ask, guess.ports);
  const nodePorts = answer === undefined ? guess : { ports: answer, isStated: true };
  return generateLiteralLaunch({ project, group, setup, nodePorts, called });
}

function describeAlternatives(groups: readonly StartGroup[]): readonly string[] {
  const commands = groups.map(
    (group) => `${group[0]?.program.join(' ') ?? ''} (${formatLocations(group)})`,
  );
  return commands.length === 0
    ? []
    : [`unused candidates for the start command: ${formatSome(commands, '; ')}`];
}

function readOpenApi({ project, notes }: Context): readonly HttpExample[] {
  return project.openApiFiles.flatMap((file) => {
    try {
      return listOpenApiExamples(file);
    } catch (error) {
      notes.push(`${file.path} was not used: ${messageOf(error).split('\n')[0] ?? ''}`);
      return [];
    }
  });
}

/** Generates the client of a service without examples: gRPC, or else placeholders. */
function generateOtherClient(
  { project, examples }: Context,
  directory: string,
  described: readonly HttpExample[],
): ClientSection {
  const grpc = inferGrpcCalls(parseServices(project.protos));
  return grpc === null || grpc.service.methods.length === 0
    ? generateUnknownClient([...examples, ...described])
    : generateGrpcClient(grpc, project.directory, directory);
}
