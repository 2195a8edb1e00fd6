/* Generates the fields of a system file that deploy a StatefulSet. */
import { findHostAccess } from '../../../worlds/kubernetes/host-access.ts';
import { formatObject } from '../../../worlds/kubernetes/objects.ts';
import type { HttpExample } from '../sources/curl.ts';
import { type KubernetesSource, sampleNamespace } from '../sources/kubernetes.ts';
import { type Section, indent, quote } from './code.ts';
import type { Launch } from './launch.ts';

const empty: Section = { lines: [], found: [], guessed: [], open: [] };
const defaultNodes = 3;

/** Generates `kubernetes`, `nodes` and `port`. `nodes` is the number that the user gave. */
export function generateKubernetesLaunch(
  source: KubernetesSource,
  examples: readonly HttpExample[],
  nodes: number | undefined,
): Launch {
  const sections = [
    generateDeployment(source),
    generateSize(source, nodes),
    generatePort(source, examples),
  ];
  return {
    lines: sections.flatMap(({ lines }) => lines),
    found: sections.flatMap(({ found }) => found),
    guessed: sections.flatMap(({ guessed }) => guessed),
    open: [...sections.flatMap(({ open }) => open), ...listRefusals(source)],
    isSizeOpen: false,
    hasPeers: true,
    world: 'kubernetes',
  };
}

function generateDeployment(source: KubernetesSource): Section {
  const { path, location, manifest, statefulSet, others } = source;
  const isInChart = path === '.' && 'command' in manifest && manifest.command[0] === 'helm';
  const nodes = `statefulset/${statefulSet.name}`;
  const isGuess = others.length > 0;
  const origin = isGuess
    ? `Guessed from ${location}: it has the most replicas.`
    : `From ${location}.`;
  const fact = `the nodes are the pods of ${nodes}, from ${location}`;
  return {
    lines: [
      { code: 'kubernetes: {' },
      ...indent([
        { code: `manifest: ${formatManifest(source)},`, origin: `From ${location}.` },
        { code: `nodes: ${quote(nodes)},`, origin },
      ]),
      { code: '},' },
    ],
    found: isGuess ? [] : [fact],
    guessed: isGuess ? [`${fact}; it also has ${others.join(', ')}`] : [],
    open: isInChart
      ? ['Helm reads every file of a chart: add node_modules/ and store/ to .helmignore']
      : [],
  };
}

function formatManifest({ manifest, replicasKey }: KubernetesSource): string {
  if ('files' in manifest) return `[${manifest.files.map(quote).join(', ')}]`;
  const scaling = replicasKey === undefined ? [] : ['--set', `${replicasKey}={nodes}`];
  const words = [...manifest.command, ...scaling];
  return quote(words.map((word) => (/[\s']/.test(word) ? `"${word}"` : word)).join(' '));
}

function generateSize(
  { location, statefulSet: { replicas }, replicasKey }: KubernetesSource,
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

function generatePort(
  { location, statefulSet: { ports } }: KubernetesSource,
  examples: readonly HttpExample[],
): Section {
  const documented = examples.flatMap(({ port }) => port ?? []);
  const chosen =
    ports.find(({ containerPort }) => documented.includes(containerPort)) ??
    ports.find(({ name = '' }) => /client|^(?:http|api|grpc)$/.test(name)) ??
    ports[0];
  if (chosen === undefined) {
    return {
      ...empty,
      lines: [
        { code: `port: ${documented[0] ?? 8080},`, origin: 'Open: which port do clients use?' },
      ],
      open: [`the port for clients: ${location} declares no containerPort; set \`port\``],
    };
  }
  const code = `port: ${chosen.containerPort},`;
  if (ports.length === 1) return { ...empty, lines: [{ code, origin: `From ${location}.` }] };
  const all = ports.map(({ containerPort }) => containerPort).join(', ');
  return {
    ...empty,
    lines: [{ code, origin: `Guessed from ${location}, which has the ports ${all}.` }],
    guessed: [`clients use port ${chosen.containerPort}, of ${all}`],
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
