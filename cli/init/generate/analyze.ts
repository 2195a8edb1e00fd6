/* Chooses the sources of a system file: flags, then the project's files, then the user's answers. */
import { UsageError, messageOf } from '../../../api/failure.ts';
import { findComposeCluster } from '../sources/compose.ts';
import { type HttpExample, parseCurl } from '../sources/curl.ts';
import { findKubernetesSource, readGivenSource } from '../sources/kubernetes.ts';
import { listOpenApiExamples } from '../sources/openapi.ts';
import type { Project } from '../sources/project.ts';
import { parseServices } from '../sources/protos.ts';
import { listShellCommands, parseShellCommand } from '../sources/shell.ts';
import {
  type StartGroup,
  findStartGroups,
  isStated,
  parseLine,
} from '../sources/start-commands.ts';
import { inferGrpcCalls } from './calls.ts';
import {
  type ClientSection,
  generateGrpcClient,
  generateHttpClient,
  generateUnknownClient,
} from './client.ts';
import { generateKubernetesLaunch } from './kubernetes-launch.ts';
import {
  type Launch,
  formatLocations,
  generateComposeLaunch,
  generateLaunch,
  unknownLaunch,
} from './launch.ts';
import { inferRequests } from './requests.ts';
import { generateLineClient, generateRedisClient } from './tcp-clients.ts';

/** What the user states about the service. It takes precedence over the project's files. */
export interface UserInput {
  /** The command line of each node. */
  readonly start?: readonly string[] | undefined;
  /** curl commands that write and read one key. */
  readonly curl?: readonly string[] | undefined;
  /** A Helm chart, a kustomization, or a file or directory of Kubernetes manifests. */
  readonly manifest?: string | undefined;
  readonly nodes?: number | undefined;
  /** Asks a question, and resolves with an empty string if it is skipped. Absent without a terminal. */
  readonly ask?: ((question: string) => Promise<string>) | undefined;
}

export interface Analysis {
  readonly launch: Launch;
  readonly client: ClientSection;
  /** Other ways to start the service, and files that could not be used. */
  readonly notes: readonly string[];
}

const answerLocation = 'your answer';
const maxAlternatives = 4;

/** Works out how the nodes of a service start, and how a client talks to them. */
export async function analyzeProject(project: Project, input: UserInput): Promise<Analysis> {
  const notes: string[] = [];
  const documented = project.documents
    .flatMap(listShellCommands)
    .flatMap((command) => parseCurl(command) ?? []);
  const given = (input.curl ?? []).map((text) => parseGivenCurl(text, '--curl'));

  const launch = await chooseLaunch(project, input, [...given, ...documented], notes);
  const client =
    given.length > 0
      ? createGivenClient(given)
      : await chooseClient(project, input, launch, [documented, readOpenApi(project, notes)]);
  return { launch, client, notes };
}

async function chooseLaunch(
  project: Project,
  input: UserInput,
  examples: readonly HttpExample[],
  notes: string[],
): Promise<Launch> {
  const { start = [], nodes, ask } = input;
  const generate = (group: StartGroup): Launch =>
    generateLaunch({ project, group, examples, nodes });
  if (start.length > 0) return generate(parseGivenCommands(start, '--start'));
  if (input.manifest !== undefined) {
    return generateKubernetesLaunch(
      await readGivenSource(project, input.manifest),
      examples,
      nodes,
    );
  }
  const groups = findStartGroups(
    project,
    examples.flatMap(({ port }) => port ?? []),
  );
  const best = groups.find(isStated);
  const local = best === undefined ? unknownLaunch : generate(best);
  const { cluster, problems } = findComposeCluster(project);
  const { source, problems: unused } = await findKubernetesSource(project);
  notes.push(...problems, ...unused);
  if (source !== null) {
    const isReplicated = source.statefulSet.replicas > 1 || source.replicasKey !== undefined;
    if (cluster === null && !local.hasPeers && (isReplicated || best === undefined)) {
      notes.push(...describeAlternatives(groups));
      return generateKubernetesLaunch(source, examples, nodes);
    }
    notes.push(
      `to test statefulset/${source.statefulSet.name} on Kubernetes instead, use --force --manifest ${source.path}`,
    );
  }
  if (cluster !== null && !local.hasPeers) {
    notes.push(...describeAlternatives(groups));
    return generateComposeLaunch(cluster, await askForTier(cluster.tiers, ask));
  }
  if (cluster !== null)
    notes.push(
      `${cluster.files.join(' and ')} also describes a cluster; to test that one, replace \`command\` with \`compose\``,
    );
  notes.push(...describeAlternatives(groups.filter((group) => group !== best)));
  if (!local.isSizeOpen || ask === undefined) return local;
  const answers = await askForCommands(ask);
  return answers.length === 0 ? local : generate(parseGivenCommands(answers, answerLocation));
}

function describeAlternatives(groups: readonly StartGroup[]): readonly string[] {
  const commands = groups
    .slice(0, maxAlternatives)
    .map((group) => `${group[0]?.program.join(' ') ?? ''} (${formatLocations(group)})`);
  return commands.length === 0
    ? []
    : [`unused candidates for the start command: ${commands.join('; ')}`];
}

function parseGivenCommands(lines: readonly string[], from: string): StartGroup {
  const group = lines.map((line) => parseLine(line, from));
  const programs = new Set(group.map(({ program }) => program.join(' ')));
  if (programs.size === 1 && !programs.has('')) return group;
  throw new UsageError(
    `expected ${from} to run the same program for every node, got ${[...programs].map((each) => `"${each}"`).join(', ')}; give one node's command, and edit \`command\` afterwards`,
  );
}

async function askForTier(
  tiers: readonly (readonly string[])[],
  ask: UserInput['ask'],
): Promise<number | undefined> {
  if (tiers.length < 2 || ask === undefined) return undefined;
  const choices = tiers.map((tier, at) => `  ${at + 1}. ${tier.join(', ')}\n`).join('');
  const chosen = Number(await ask(`Which services are the nodes to test?\n${choices}Number: `)) - 1;
  return tiers[chosen] === undefined ? undefined : chosen;
}

async function askForCommands(ask: NonNullable<UserInput['ask']>): Promise<readonly string[]> {
  const answers: string[] = [];
  let answer = await ask(
    'No file says how to start a cluster. Enter the command of each node as you would run it on this machine, with its variables. An empty line ends the list.\nNode 1: ',
  );
  while (answer !== '') {
    answers.push(answer);
    answer = await ask(`Node ${answers.length + 1}: `);
  }
  return answers;
}

function readOpenApi({ openApiFiles }: Project, notes: string[]): readonly HttpExample[] {
  return openApiFiles.flatMap((file) => {
    try {
      return listOpenApiExamples(file);
    } catch (error) {
      notes.push(`${file.path} was not used: ${messageOf(error).split('\n')[0] ?? ''}`);
      return [];
    }
  });
}

async function chooseClient(
  project: Project,
  { ask }: UserInput,
  { directory = '.' }: Launch,
  sources: readonly (readonly HttpExample[])[],
): Promise<ClientSection> {
  const [inferred] = sources.flatMap((examples) => inferRequests(examples) ?? []);
  if (inferred !== undefined) return generateHttpClient(inferred);
  const commands = project.documents.flatMap(listShellCommands);
  const tcp = generateRedisClient(commands, project.folder) ?? generateLineClient(commands);
  if (tcp !== null) return tcp;
  const grpc = inferGrpcCalls(parseServices(project.protos));
  if (grpc !== null && grpc.calls.length > 0)
    return generateGrpcClient(grpc, project.folder, directory);
  const write =
    (await ask?.('Enter a curl command that writes a value, or an empty line to skip: ')) ?? '';
  const read =
    write === '' ? '' : ((await ask?.('Enter a curl command that reads the same key: ')) ?? '');
  if (read !== '')
    return createGivenClient([write, read].map((text) => parseGivenCurl(text, answerLocation)));
  return grpc === null || grpc.service.methods.length === 0
    ? generateUnknownClient(sources.flat())
    : generateGrpcClient(grpc, project.folder, directory);
}

function parseGivenCurl(text: string, from: string): HttpExample {
  const example = parseCurl(
    parseShellCommand(/^\W*curl\b/.test(text) ? text : `curl ${text}`, from),
  );
  if (example !== null) return example;
  throw new UsageError(
    `expected ${from} to be a command such as "curl localhost:8080/kv/a", got "${text}"`,
  );
}

function createGivenClient(examples: readonly HttpExample[]): ClientSection {
  const inferred = inferRequests(examples);
  if (inferred !== null) return generateHttpClient(inferred);
  const got = examples.map(({ method, target }) => `${method} ${target}`).join(' and ');
  throw new UsageError(
    `expected a curl command that writes a value and one that reads the same key, got ${got}; for example, --curl "curl -X PUT localhost:8080/kv/a -d 5" --curl "curl localhost:8080/kv/a"`,
  );
}
