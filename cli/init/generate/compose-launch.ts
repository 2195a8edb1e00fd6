/* Generates the fields of a system file that start its nodes from a Compose file. */
import { type ServiceGroup, findApplication } from '../sources/compose-roles.ts';
import type { ComposeCluster } from '../sources/compose.ts';
import { formatProperty, quote } from './code.ts';
import type { Launch } from './launch.ts';
import { describeKinds, formatRoles } from './roles.ts';

/** Generates `compose` for one tier of a Compose file, and `roles` if that tier uses other services. */
export function generateComposeLaunch(
  { files, tiers, groups }: ComposeCluster,
  chosen: number | undefined,
  called: readonly number[],
): Launch {
  const file = files.join(' and ');
  const tier = tiers[chosen ?? 0] ?? [];
  const application = findApplication(tier, groups, called);
  const members = application?.roles.map(({ services }) => services) ?? [tier];
  const nodes = members.flatMap(listNames);
  const entry = application?.roles.find(({ isEntry }) => isEntry);
  const rivals = entry === undefined ? [] : listRivals(entry.services, members);
  const isGuess = chosen === undefined && tiers.some((each) => !members.includes(each));
  const cluster = `a cluster of ${nodes.join(', ')}, from ${file}`;
  const companions = groups.filter((group) => !members.includes(group)).flatMap(listNames);
  const ports = Object.entries(application?.ports ?? {})
    .filter(([name]) => nodes.includes(name))
    .map(([name, port]) => `${formatProperty(name)}: ${port}`);
  const fields = [
    `file: ${files.length === 1 ? files.map(quote).join() : formatList(files)}`,
    `nodes: ${formatList(nodes)}`,
    ...(ports.length === 0 ? [] : [`ports: { ${ports.join(', ')} }`]),
  ];
  return {
    lines: [
      {
        code: `compose: { ${fields.join(', ')} },`,
        origin: isGuess ? `Guessed from ${file}, which has other tiers.` : `Guessed from ${file}.`,
      },
      ...(application === null
        ? []
        : formatRoles(
            application.roles,
            ({ services }) => formatList(listNodeNames(services)),
            `Guessed from \`depends_on\` and \`ports\` in ${file}.`,
          )),
    ],
    found: [
      ...(companions.length === 0
        ? []
        : [`services that run other programs, and start without faults: ${companions.join(', ')}`]),
    ],
    guessed: [
      cluster,
      ...(application === null ? [] : [describeKinds(application.roles)]),
      ...(entry === undefined ? [] : [`clients connect to ${entry.name}`]),
    ],
    open: [
      ...(isGuess
        ? [
            `which tier to test: set \`compose.nodes\` to ${tiers.map((each) => `[${listNames(each).join(', ')}]`).join(' or ')}`,
          ]
        : []),
      ...(rivals.length === 0
        ? []
        : [
            `which service accepts writes: ${entry?.name} has the same port as ${rivals.join(', ')}; dtest try finds out`,
          ]),
      ...(application?.withoutPort ?? []).map(
        (name) =>
          `the port of ${name}: no fault reaches it until you add \`expose\` to its service and run dtest init --force`,
      ),
    ],
    hasPeers: true,
  };
}

/** Services that publish the port of the entry speak its protocol, as a primary does that of its replica. */
function listRivals(entry: ServiceGroup, members: readonly ServiceGroup[]): readonly string[] {
  const listPublished = (group: ServiceGroup): readonly number[] =>
    group.flatMap(({ publishedPorts }) => publishedPorts.map(({ target }) => target));
  const ports = listPublished(entry);
  return members
    .filter((group) => group !== entry && listPublished(group).some((port) => ports.includes(port)))
    .flatMap(listNames);
}

function listNames(services: ServiceGroup): string[] {
  return services.map(({ name }) => name);
}

function listNodeNames(services: ServiceGroup): string[] {
  return services.flatMap(({ name, replicas }) =>
    replicas === 1 ? name : Array.from({ length: replicas }, (_, at) => `${name}-${at + 1}`),
  );
}

function formatList(texts: readonly string[]): string {
  return `[${texts.map(quote).join(', ')}]`;
}
