/* Derives the roles of an application from the dependencies, ports and volumes in its Compose file. */
import type { RoleKind } from '../../../core/system/roles.ts';
import type { Service } from '../../../systems/custom/compose/compose-file.ts';
import { type InferredRole, inferKind, listReachableTiers } from './roles.ts';

/** Services that run the same program. Never empty. */
export type ServiceGroup = readonly Service[];

interface ComposeRole extends InferredRole {
  readonly services: ServiceGroup;
}

export interface ComposeApplication {
  /** The entry first. */
  readonly roles: readonly ComposeRole[];
  /** The ports of services whose own declaration does not give them. */
  readonly ports: Readonly<Record<string, number>>;
  /** The dependencies that cannot be nodes, because no file states their port. */
  readonly withoutPort: readonly string[];
}

/** The end of `db-2`. */
const numberSuffix = /[-_]?\d+$/;
/** `db:5432` */
const nameWithPort = /[\w.-]+(?::\d+)?/g;

/**
 * Returns the roles around the services of `core`, or null if they depend on no other service.
 * `called` has the ports of the host to which clients are known to connect.
 */
export function findApplication(
  core: ServiceGroup,
  groups: readonly ServiceGroup[],
  called: readonly number[],
): ComposeApplication | null {
  if (listDependencies(core, groups).length === 0) return null;
  const entry = findEntry(core, groups, called);
  const ports: Record<string, number> = {};
  const hasPort = (service: Service): boolean => {
    const port = findCalledPort(service, called) ?? service.port ?? findUsedPort(service, groups);
    if (port !== undefined && port !== service.port) ports[service.name] = port;
    return port !== undefined;
  };
  const served = listReachable(entry, groups);
  const workers = groups.filter(
    (group) =>
      !served.has(group) &&
      isWorker(group, groups) &&
      listDependencies(group, groups).some((used) => served.has(used) && used.every(hasPort)),
  );
  const reached = [
    ...new Set([entry, ...workers].flatMap((group) => [...listReachable(group, groups)])),
  ];
  const members = reached.filter(
    (group) => group.every(hasPort) || group === core || workers.includes(group),
  );
  const nameRole = (group: ServiceGroup): string => {
    const { name = '' } = group[0] ?? {};
    const stem = group.length === 1 ? name : name.replace(numberSuffix, '');
    const isTaken = groups
      .flat()
      .some((other) => !group.includes(other) && other.name.startsWith(stem));
    return stem === '' || isTaken ? name : stem;
  };
  return {
    roles: members.map((group) => {
      const isProxy = group !== core && served.has(group) && listReachable(group, groups).has(core);
      return {
        name: nameRole(group),
        services: group,
        kind: findKind(group, groups, isProxy),
        dependsOn: listDependencies(group, members).map(nameRole),
        isEntry: group === entry,
        isProxy,
        isWorker: workers.includes(group),
      };
    }),
    ports,
    withoutPort: reached
      .filter((group) => !members.includes(group))
      .flatMap((group) => group.map(({ name }) => name)),
  };
}

/**
 * Lists the groups that may be the system under test. The application to which published ports lead
 * comes first, even if its workers or its database have more nodes.
 */
export function listTiers(groups: readonly ServiceGroup[]): readonly ServiceGroup[] {
  const replicated = groups.filter((group) => countNodes(group) > 1);
  const served = replicated.filter((group) => !isWorker(group, groups));
  const core = findCore(groups);
  // A single service in front of a cluster may be its console, unless only that service is built.
  const isApplication =
    core !== undefined &&
    (countNodes(core) > 1 || served.length === 0 || (isBuilt(core) && !served.some(isBuilt)));
  if (isApplication) return [core, ...served.filter((group) => group !== core)];
  return served.length > 0 ? served : replicated;
}

function isBuilt(group: ServiceGroup): boolean {
  return group.some(({ container }) => container.build);
}

/** A worker uses other services, has no port and no local state, and nothing waits for it. */
function isWorker(group: ServiceGroup, groups: readonly ServiceGroup[]): boolean {
  const awaited = groups.flat().flatMap(({ container }) => container.dependsOn ?? []);
  const isUsed = (service: Service): boolean =>
    (service.port ?? findUsedPort(service, groups)) !== undefined ||
    awaited.some((each) => each.service === service.name);
  return !group.some(isUsed) && findKind(group, groups, false) === 'replicas';
}

/** Finds an application: the last group that uses another, and is published or used. */
function findCore(groups: readonly ServiceGroup[]): ServiceGroup | undefined {
  const reached = groups
    .filter((group) => group.some(({ publishedPorts }) => publishedPorts.length > 0))
    .flatMap((group) => [...listReachable(group, groups)]);
  const cores = groups.filter((group) => {
    const used = listDependencies(group, groups);
    const isLast = used.every((each) => listDependencies(each, groups).length === 0);
    return reached.includes(group) && used.length > 0 && isLast;
  });
  // Of several, such as an application and a database console, only the one that is built counts.
  const built = cores.filter(isBuilt);
  const [only, other] = built.length > 0 ? built : cores;
  return other === undefined ? only : undefined;
}

export function countNodes(services: ServiceGroup): number {
  return services.reduce((sum, { replicas }) => sum + replicas, 0);
}

/** A service that must complete first, such as a migration, is no dependency at run time. */
function listDependencies(group: ServiceGroup, groups: readonly ServiceGroup[]): ServiceGroup[] {
  const names = group
    .flatMap(({ container }) => container.dependsOn ?? [])
    .flatMap(({ service, condition }) => (condition === 'completed' ? [] : service));
  return groups.filter(
    (other) => other !== group && other.some(({ name }) => names.includes(name)),
  );
}

function listReachable(start: ServiceGroup, groups: readonly ServiceGroup[]): Set<ServiceGroup> {
  return listReachableTiers(start, (group) => listDependencies(group, groups));
}

/** Clients enter where they are known to connect, or else through the only published service. */
function findEntry(
  core: ServiceGroup,
  groups: readonly ServiceGroup[],
  called: readonly number[],
): ServiceGroup {
  const candidates = groups.filter((group) => listReachable(group, groups).has(core));
  const [published, other] = candidates.filter((group) =>
    group.some(({ publishedPorts }) => publishedPorts.length > 0),
  );
  const isCalled = (service: Service): boolean => findCalledPort(service, called) !== undefined;
  return (
    candidates.find((group) => group.some(isCalled)) ??
    (other === undefined ? published : undefined) ??
    core
  );
}

function findCalledPort(
  { publishedPorts }: Service,
  called: readonly number[],
): number | undefined {
  return publishedPorts.find(({ published }) => called.includes(published))?.target;
}

/** Finds the port in an address of the service that another one is given, as in `postgres://db:5432`. */
function findUsedPort({ name }: Service, groups: readonly ServiceGroup[]): number | undefined {
  const address = groups
    .flat()
    .flatMap(listWords)
    .find((word) => word.startsWith(`${name}:`));
  return address === undefined ? undefined : Number(address.split(':').at(-1));
}

/** Splits a service's command and variables into names, each with its port if one follows. */
function listWords({ container: { command = [], environment } }: Service): string[] {
  const text = [...command, ...Object.values(environment)].join(' ');
  return text.match(nameWithPort) ?? [];
}

function findKind(
  group: ServiceGroup,
  groups: readonly ServiceGroup[],
  isProxy: boolean,
): RoleKind {
  const knowsPeers = group.some((service) => {
    const hosts = listWords(service).map((word) => word.split(':')[0]);
    return group.some((other) => other !== service && hosts.includes(other.name));
  });
  const volumes = group.flatMap(({ container: { mounts = [] } }) =>
    mounts.flatMap((mount) => (mount.kind === 'volume' ? (mount.name ?? []) : [])),
  );
  const hasOwnVolumes = group.length > 1 && new Set(volumes).size >= group.length;
  return inferKind({
    nodes: countNodes(group),
    isProxy,
    usesOthers: listDependencies(group, groups).length > 0,
    hasOwnState: knowsPeers || hasOwnVolumes,
  });
}
