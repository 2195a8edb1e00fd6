/* Derives the roles of an application from the workloads, Services and addresses in its manifest. */
import type { KubernetesObject } from '../../../worlds/kubernetes/objects.ts';
import type {
  ContainerPort,
  Service,
  WorkloadObject,
} from '../../../worlds/kubernetes/resources.ts';
import {
  findStorage,
  hasContainers,
  isHeadless,
  listServices,
  listTcpPorts,
  listWorkloadObjects,
  mapServicePorts,
  selectsWorkload,
} from '../../../worlds/kubernetes/workloads.ts';
import { type InferredRole, inferKind, listReachableTiers } from './roles.ts';

/** What a manifest states about a StatefulSet or a Deployment. */
export interface WorkloadFacts {
  readonly object: WorkloadObject;
  readonly replicas: number;
  /** Those of its containers, or else those to which its Services lead. */
  readonly ports: readonly ContainerPort[];
  readonly services: readonly Service[];
  /** The values of its arguments and variables, and of the ConfigMaps and Secrets that it uses. */
  readonly texts: readonly string[];
}

export interface KubernetesRole extends InferredRole {
  readonly workload: WorkloadFacts;
  /** The port of its pods to which another role connects, if the manifest shows one. */
  readonly usedPort: number | undefined;
  /** No address in the manifest shows its dependencies. */
  readonly isGuess: boolean;
}

export interface KubernetesApplication {
  /** The workload to which clients connect. */
  readonly entry: WorkloadFacts;
  /** The entry first. Empty if the tested workload uses no other. */
  readonly roles: readonly KubernetesRole[];
  /** The workloads that run without faults. */
  readonly others: readonly WorkloadFacts[];
}

/** `//db:5432` */
const hostReference = /(\/\/|@)?([\w.-]+)(?::(\d+))?/g;
/** The end of `db-0`. */
const podOrdinal = /-\d+$/;

export function listWorkloadFacts(objects: readonly KubernetesObject[]): WorkloadFacts[] {
  return listWorkloadObjects(objects)
    .filter(hasContainers)
    .map((object) => {
      const { replicas, template } = object.spec;
      const services = listServices(objects).filter((each) => selectsWorkload(each, object));
      const declared = listTcpPorts(template.spec.containers);
      const targets = new Set(
        services.flatMap((each) => [...mapServicePorts(each, object).keys()]),
      );
      return {
        object,
        replicas: typeof replicas === 'number' ? replicas : 1,
        ports:
          declared.length > 0 ? declared : [...targets].map((containerPort) => ({ containerPort })),
        services,
        texts: listTexts(object, objects),
      };
    });
}

/** Returns null if the manifest has no workload with pods. */
export function findApplication(
  objects: readonly KubernetesObject[],
): KubernetesApplication | null {
  const all = listWorkloadFacts(objects).filter(({ replicas }) => replicas > 0);
  const stated = new Map(all.map((each) => [each, listNamedBy(each, all)]));
  // A program may have its database's name built in, so a store that nothing names is still used.
  const unnamed = all.filter(
    (each) =>
      isStore(each) && each.services.length > 0 && ![...stated.values()].flat().includes(each),
  );
  const listUsed = (workload: WorkloadFacts): readonly WorkloadFacts[] => {
    const named = stated.get(workload) ?? [];
    const used = named.length > 0 || isStore(workload) ? named : unnamed;
    return used.filter(({ ports }) => ports.length > 0);
  };
  const core = chooseCore(all, listUsed);
  if (core === undefined) return null;
  if (listUsed(core).length === 0) {
    return { entry: core, roles: [], others: all.filter((each) => each !== core) };
  }
  const leadsToCore = (each: WorkloadFacts): boolean =>
    listReachableTiers(each, listUsed).has(core);
  const entry = chooseEntry(all.filter(leadsToCore), objects, listUsed) ?? core;
  const served = listReachableTiers(entry, listUsed);
  const workers = all.filter(
    (each) =>
      each.ports.length === 0 &&
      !served.has(each) &&
      stated.get(each)?.some((used) => served.has(used)),
  );
  const members = [
    ...new Set([entry, ...workers].flatMap((each) => [...listReachableTiers(each, listUsed)])),
  ];
  const nameRole = ({ object: { kind, metadata } }: WorkloadFacts): string => {
    const isShared =
      members.filter(({ object }) => object.metadata.name === metadata.name).length > 1;
    return isShared ? `${metadata.name}-${kind.toLowerCase()}` : metadata.name;
  };
  const behindCore = listReachableTiers(core, listUsed);
  const roles = members.map((workload): KubernetesRole => {
    const isWorker = workers.includes(workload);
    const isProxy = served.has(workload) && !behindCore.has(workload) && leadsToCore(workload);
    const used = listUsed(workload);
    const { object } = workload;
    const hasOwnVolumes = object.kind === 'StatefulSet' && findStorage(object) === 'persistent';
    const hasOwnState = hasOwnVolumes || knowsPeers(workload);
    return {
      name: nameRole(workload),
      workload,
      kind: inferKind({
        nodes: workload.replicas,
        isProxy,
        usesOthers: used.length > 0,
        hasOwnState,
      }),
      dependsOn: used.map(nameRole),
      isEntry: workload === entry,
      isProxy,
      isWorker,
      usedPort: findUsedPort(workload, members),
      isGuess: used.length > 0 && stated.get(workload)?.length === 0,
    };
  });
  return { entry, roles, others: all.filter((each) => !members.includes(each)) };
}

/** Returns a Service with a cluster IP that leads to a port of a workload's pods. */
export function findService(
  { object, services }: WorkloadFacts,
  port: number,
): Service | undefined {
  return services.find((each) => !isHeadless(each) && mapServicePorts(each, object).has(port));
}

type ListUsed = (workload: WorkloadFacts) => readonly WorkloadFacts[];

/** The application uses others and has a port, which a worker lacks. A single such pod may be a tool beside a larger cluster. */
function chooseCore(all: readonly WorkloadFacts[], listUsed: ListUsed): WorkloadFacts | undefined {
  const isApplication = (each: WorkloadFacts): boolean =>
    listUsed(each).length > 0 && each.ports.length > 0;
  const usesOnlyBackends = (each: WorkloadFacts): boolean =>
    isApplication(each) && !listUsed(each).some(isApplication);
  const criteria: readonly ((workload: WorkloadFacts) => number | boolean)[] = [
    (each) => each.ports.length > 0 || listUsed(each).length === 0,
    (each) => each.replicas > 1,
    usesOnlyBackends,
    isApplication,
    ({ object }) => object.kind === 'StatefulSet',
    ({ replicas }) => replicas,
  ];
  return all.toSorted(
    (one, other) =>
      criteria.map((rate) => Number(rate(other)) - Number(rate(one))).find((gap) => gap !== 0) ?? 0,
  )[0];
}

/** Clients enter through the only workload that is exposed, or else the only one that no other uses. */
function chooseEntry(
  candidates: readonly WorkloadFacts[],
  objects: readonly KubernetesObject[],
  listUsed: ListUsed,
): WorkloadFacts | undefined {
  const routed = objects
    .filter(({ kind }) => ['Ingress', 'HTTPRoute', 'GRPCRoute'].includes(kind))
    .flatMap(({ spec }) => listStrings(spec));
  const isExposed = ({ metadata, spec }: Service): boolean =>
    ['LoadBalancer', 'NodePort'].includes(spec?.type ?? '') || routed.includes(metadata.name);
  const served = candidates.filter(({ services }) => services.length > 0);
  const exposed = served.filter(({ services }) => services.some(isExposed));
  const outermost = served.filter((each) => !served.flatMap(listUsed).includes(each));
  const [only, other] = exposed.length > 0 ? exposed : outermost;
  return other === undefined ? only : undefined;
}

function isStore({ object }: WorkloadFacts): boolean {
  return object.kind === 'StatefulSet' || findStorage(object) === 'persistent';
}

/** Lists the other workloads whose Services a workload is told about. */
function listNamedBy(user: WorkloadFacts, all: readonly WorkloadFacts[]): WorkloadFacts[] {
  const hosts = listAddresses(user).map(({ labels }) => labels);
  // A store's own variables often equal the application's name, as in POSTGRES_DB=shop.
  const names = [...hosts.flat(), ...(isStore(user) ? [] : user.texts)];
  return all.filter(
    (other) =>
      other !== user && other.services.some(({ metadata }) => names.includes(metadata.name)),
  );
}

/** Pods find each other through a headless Service. */
function knowsPeers(workload: WorkloadFacts): boolean {
  const names = [...listAddresses(workload).flatMap(({ labels }) => labels), ...workload.texts];
  return workload.services.some((each) => isHeadless(each) && names.includes(each.metadata.name));
}

function findUsedPort(
  { object, services }: WorkloadFacts,
  users: readonly WorkloadFacts[],
): number | undefined {
  const addresses = users.filter((each) => each.object !== object).flatMap(listAddresses);
  const isUsed = ({ metadata }: Service, port: number): boolean =>
    addresses.some((each) => each.labels.includes(metadata.name) && each.port === port);
  return services.flatMap((service) =>
    [...mapServicePorts(service, object)].flatMap(([target, port]) =>
      isUsed(service, port) ? target : [],
    ),
  )[0];
}

interface ServiceAddress {
  /** The labels of the host that may be a Service's name: the first, or the second after a pod's name. */
  readonly labels: readonly string[];
  readonly port: number | undefined;
}

/** Finds the hosts in URLs, before ports, and in the cluster's domain. */
function listAddresses({ texts }: WorkloadFacts): ServiceAddress[] {
  return [...texts.join(' ').matchAll(hostReference)].flatMap(([, prefix, host = '', port]) => {
    const labels = host.split('.');
    if (prefix === undefined && port === undefined && !labels.includes('svc')) return [];
    const count = podOrdinal.test(labels[0] ?? '') ? 2 : 1;
    return {
      labels: labels.slice(0, count),
      port: port === undefined ? undefined : Number(port),
    };
  });
}

function listTexts({ spec }: WorkloadObject, objects: readonly KubernetesObject[]): string[] {
  const { containers, volumes } = spec.template.spec;
  const variables = containers.flatMap(({ env }) =>
    Array.isArray(env) ? (env as Variable[]) : [],
  );
  const references = listStrings([
    volumes,
    containers.map(({ envFrom }) => envFrom),
    variables.map(({ valueFrom }) => valueFrom),
  ]);
  const used = objects.filter(({ metadata }) => references.includes(metadata.name));
  const listData = ({ kind, data, stringData }: KubernetesObject): string[] => {
    if (kind === 'ConfigMap') return listStrings(data);
    const decoded = listStrings(data).map((text) => Buffer.from(text, 'base64').toString());
    return kind === 'Secret' ? [...decoded, ...listStrings(stringData)] : [];
  };
  return [
    ...listStrings(containers.map(({ command, args }) => [command, args])),
    ...listStrings(variables.map(({ value }) => value)),
    ...used.flatMap(listData),
  ];
}

interface Variable {
  readonly value?: unknown;
  readonly valueFrom?: unknown;
}

function listStrings(value: unknown): string[] {
  if (typeof value === 'string') return [value];
  return typeof value === 'object' && value !== null
    ? Object.values(value).flatMap(listStrings)
    : [];
}
