/* Generates the fields of a system file that deploy a manifest. */
import { findHostAccess } from '../../../worlds/kubernetes/host-access.ts';
import { formatObject } from '../../../worlds/kubernetes/objects.ts';
import { listTcpPorts } from '../../../worlds/kubernetes/workloads.ts';
import type { HttpExample } from '../sources/curl.ts';
import { type KubernetesRole, findService } from '../sources/kubernetes-roles.ts';
import { type KubernetesSource, sampleNamespace } from '../sources/kubernetes.ts';
import { type Line, type Section, formatProperty, indent, quote } from './code.ts';
import type { Launch } from './launch.ts';
import { describeKinds, formatRoles } from './roles.ts';

const empty: Section = { lines: [], found: [], guessed: [], open: [] };
const defaultNodes = 3;

/** A word that a command would split: `my chart` */
const needsQuotes = /[\s']/;
/** `http` */
const clientPortName = /client|^(?:http|api|grpc)$/;

/** Generates `kubernetes`, `nodes` or `roles`, and `port`. `nodes` is the number that the user gave. */
export function generateKubernetesLaunch(
  source: KubernetesSource,
  examples: readonly HttpExample[],
  nodes: number | undefined,
): Launch {
  const port = choosePort(source, examples);
  const sections = [
    generateDeployment(source, port),
    source.roles.length > 0 ? generateRoles(source, nodes) : generateSize(source, nodes),
    generatePort(source, port, examples),
  ];
  return {
    lines: sections.flatMap(({ lines }) => lines),
    found: sections.flatMap(({ found }) => found),
    guessed: sections.flatMap(({ guessed }) => guessed),
    open: [...sections.flatMap(({ open }) => open), ...listRefusals(source)],
    hasPeers: true,
    world: 'kubernetes',
  };
}

function generateDeployment(source: KubernetesSource, port: number | undefined): Section {
  const { path, location, manifest, entry, roles, others } = source;
  const isInChart = path === '.' && 'command' in manifest && manifest.command[0] === 'helm';
  const tested = roles.length > 0 ? roles.map(({ workload }) => workload) : [entry];
  const nodes =
    roles.length > 0
      ? formatByRole(roles, ({ workload }) => quote(formatObject(workload.object)))
      : quote(formatObject(entry.object));
  const isGuess = others.length > 0;
  const origin = `${isGuess ? 'Guessed from' : 'From'} ${location}.`;
  const fact = `the nodes are the pods of ${formatWorkloads(tested)}, from ${location}`;
  // Clients address each peer of a quorum, so that they reach a minority and can follow redirects.
  const isBalanced =
    roles.length > 0 ? roles[0]?.kind !== 'quorum' : entry.object.kind === 'Deployment';
  const service = isBalanced && port !== undefined ? findService(entry, port) : undefined;
  const entries = service === undefined ? [] : [formatObject(service)];
  return {
    lines: [
      { code: 'kubernetes: {' },
      ...indent([
        { code: `manifest: ${formatManifest(source)},`, origin: `From ${location}.` },
        { code: `nodes: ${nodes},`, origin },
        ...formatPorts(source),
        ...entries.map((name) => ({ code: `entry: ${quote(name)},`, origin: `From ${location}.` })),
      ]),
      { code: '},' },
    ],
    found: [
      ...(isGuess ? [] : [fact]),
      ...entries.map((name) => `clients connect through ${name}, from ${location}`),
    ],
    guessed: isGuess ? [`${fact}; it also has ${formatWorkloads(others)}, without faults`] : [],
    open: isInChart
      ? ['Helm reads every file of a chart: add node_modules/ and store/ to .helmignore']
      : [],
  };
}

function formatWorkloads(workloads: KubernetesSource['others']): string {
  return workloads.map(({ object }) => formatObject(object)).join(', ');
}

function formatByRole(
  roles: readonly KubernetesRole[],
  format: (role: KubernetesRole) => string,
): string {
  return `{ ${roles.map((role) => `${formatProperty(role.name)}: ${format(role)}`).join(', ')} }`;
}

/** A run finds the port of a role without clients if its pods declare exactly one. */
function formatPorts({ roles, location }: KubernetesSource): Line[] {
  const ambiguous = roles.filter(
    ({ isEntry, isWorker, workload }) =>
      !isEntry &&
      !isWorker &&
      listTcpPorts(workload.object.spec.template.spec.containers).length !== 1,
  );
  if (ambiguous.length === 0) return [];
  const isStated = ambiguous.every(
    ({ usedPort, workload }) => usedPort !== undefined || workload.ports.length === 1,
  );
  const ports = formatByRole(ambiguous, ({ usedPort, workload }) =>
    String(usedPort ?? workload.ports[0]?.containerPort),
  );
  return [
    { code: `ports: ${ports},`, origin: `${isStated ? 'From' : 'Guessed from'} ${location}.` },
  ];
}

function generateRoles({ roles, location }: KubernetesSource, given: number | undefined): Section {
  const total = roles.reduce((sum, { workload }) => sum + workload.replicas, 0);
  const guessedUses = roles
    .filter(({ isGuess }) => isGuess)
    .map(
      ({ name, dependsOn }) =>
        `${name} uses ${dependsOn.join(' and ')}, although ${location} gives it no address`,
    );
  const origin = `From the replicas, volumes and addresses in ${location}.`;
  return {
    ...empty,
    lines: formatRoles(roles, ({ workload }) => String(workload.replicas), origin),
    guessed: [describeKinds(roles), ...guessedUses],
    open:
      given === undefined || given === total
        ? []
        : [
            `${location} has ${total} replicas, not ${given}: change \`replicas\` there, and \`roles\``,
          ],
  };
}

function formatManifest({ manifest, replicasKey }: KubernetesSource): string {
  if ('files' in manifest) return `[${manifest.files.map(quote).join(', ')}]`;
  const scaling = replicasKey === undefined ? [] : ['--set', `${replicasKey}={nodes}`];
  const words = [...manifest.command, ...scaling];
  return quote(words.map((word) => (needsQuotes.test(word) ? `"${word}"` : word)).join(' '));
}

function generateSize(
  { location, entry: { replicas }, replicasKey }: KubernetesSource,
  given: number | undefined,
): Section {
  const canScale = replicasKey !== undefined;
  if (given === undefined && replicas <= 1 && canScale) {
    const origin = 'Guessed: the smallest cluster that survives a failure.';
    return {
      ...empty,
      lines: [{ code: `nodes: ${defaultNodes},`, origin }],
      guessed: [`the cluster has ${defaultNodes} nodes; the chart's default is ${replicas}`],
    };
  }
  const nodes = given ?? replicas;
  const from = given === undefined ? location : '--nodes';
  const open = [];
  if (nodes !== replicas && !canScale) {
    open.push(`${location} has ${replicas} replicas, not ${nodes}: change \`replicas\` there`);
  } else if (given === undefined && nodes <= 1) {
    open.push(
      `one node does not test replication: raise \`replicas\` in ${location}, and \`nodes\``,
    );
  }
  return {
    ...empty,
    lines: [{ code: `nodes: ${nodes},`, origin: `From ${from}.` }],
    found: [`number of nodes: ${nodes}, from ${from}`],
    open,
  };
}

function choosePort(
  { entry: { ports } }: KubernetesSource,
  examples: readonly HttpExample[],
): number | undefined {
  const chosen =
    ports.find(({ containerPort }) => examples.some(({ port }) => port === containerPort)) ??
    ports.find(({ name = '' }) => clientPortName.test(name)) ??
    ports[0];
  return chosen?.containerPort;
}

function generatePort(
  { location, entry: { ports } }: KubernetesSource,
  chosen: number | undefined,
  examples: readonly HttpExample[],
): Section {
  const documented = examples.flatMap(({ port }) => port ?? []);
  if (chosen === undefined) {
    return {
      ...empty,
      lines: [
        { code: `port: ${documented[0] ?? 8080},`, origin: 'Open: which port do clients use?' },
      ],
      open: [`the port for clients: ${location} declares no containerPort; set \`port\``],
    };
  }
  const code = `port: ${chosen},`;
  if (ports.length === 1) return { ...empty, lines: [{ code, origin: `From ${location}.` }] };
  const all = ports.map(({ containerPort }) => containerPort).join(', ');
  return {
    ...empty,
    lines: [{ code, origin: `Guessed from ${location}, which has the ports ${all}.` }],
    guessed: [`clients use port ${chosen}, of ${all}`],
  };
}

/** Lists what a run would refuse, as far as that is known without a cluster. */
function listRefusals({ objects }: KubernetesSource): readonly string[] {
  return objects.flatMap((object) => {
    const { namespace } = object.metadata;
    const isFixed = typeof namespace === 'string' && !['', sampleNamespace].includes(namespace);
    return [
      ...(isFixed ? [`is in the namespace "${namespace}"`] : []),
      ...findHostAccess(object),
    ].map((problem) => `a run will refuse ${formatObject(object)}, because it ${problem}`);
  });
}
