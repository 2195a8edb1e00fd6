/* Finds the nodes in a user's manifest, and refuses a manifest that does not match the system. */
import type { KubernetesDeployment, WorkloadReference } from '../../core/system/kubernetes.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { Role } from '../../core/system/roles.ts';
import type { PortSpec } from '../../core/system/system.ts';
import { type KubernetesObject, formatObject, parseManifest } from './objects.ts';
import type { Autoscaler, Container, Service, WorkloadObject } from './resources.ts';
import {
  findStorage,
  hasContainers,
  isHeadless,
  listServices,
  listTcpPorts,
  listWorkloadObjects,
  mapServicePorts,
} from './workloads.ts';

/** A rendered manifest, before dtest adds anything to it. */
export interface Manifest {
  readonly workloads: readonly Workload[];
  readonly others: readonly KubernetesObject[];
  readonly entry: Entry | undefined;
}

/** A StatefulSet or Deployment whose pods are nodes. */
export interface Workload {
  readonly object: WorkloadObject;
  readonly role: Role | undefined;
  readonly nodes: readonly NodeId[];
  /** The names of the nodes' pods, in order. Empty for a Deployment, whose pods have random names. */
  readonly podNames: readonly string[];
  /** The container whose process is the node. */
  readonly container: Container;
  /** The ports to which clients connect. The first one shows whether a node is up. */
  readonly ports: readonly PortSpec[];
}

/** The Service through which clients connect. */
export interface Entry {
  readonly service: Service;
  /** The Service's own ports, under the names of the nodes' ports to which they lead. */
  readonly ports: readonly PortSpec[];
}

/** What the system's definition and the run expect of the manifest. */
export interface Expectations extends Omit<KubernetesDeployment, 'render' | 'learnPod'> {
  readonly nodes: readonly NodeId[];
  readonly ports: readonly PortSpec[];
}

/** Parses a manifest. Throws if it lacks a workload or the entry, or has other numbers of replicas. */
export function readManifest(text: string, expected: Expectations): Manifest {
  const objects = parseManifest(text).filter(isInstalled);
  const workloads = expected.workloads.map((each) => readWorkload(objects, each, expected));
  return {
    workloads,
    others: objects.filter((object) =>
      workloads.every((each) => each.object !== object && !isAutoscalerOf(each, object)),
    ),
    entry: expected.entry === undefined ? undefined : readEntry(objects, expected.entry, workloads),
  };
}

function readWorkload(
  objects: readonly KubernetesObject[],
  reference: WorkloadReference,
  expected: Expectations,
): Workload {
  const { kind, name, role } = reference;
  const object = findWorkload(objects, reference);
  const { replicas = 1, ordinals, template } = object.spec;
  const nodes = role?.nodes ?? expected.nodes;
  if (replicas !== nodes.length) {
    const advice =
      role === undefined
        ? 'in the system file, or use {nodes} in the manifest or its command'
        : `in the role ${role.name}`;
    throw new Error(
      `expected ${formatObject(object)} to have ${nodes.length} replicas, one for each node, got ${replicas}; set \`nodes: ${replicas}\` ${advice}`,
    );
  }
  const { containers } = template.spec;
  const port = choosePort(object, reference, expected);
  const preferred = template.metadata?.annotations?.['kubectl.kubernetes.io/default-container'];
  const container =
    containers.find((each) => listTcpPorts([each]).some((it) => it.containerPort === port)) ??
    containers.find((each) => each.name === preferred) ??
    containers[0];
  if (container === undefined) {
    throw new Error(`expected ${formatObject(object)} to have a container, got none`);
  }
  const firstOrdinal = ordinals?.start ?? 0;
  return {
    object,
    role,
    nodes,
    podNames: kind === 'Deployment' ? [] : nodes.map((_, at) => `${name}-${firstOrdinal + at}`),
    container,
    ports: expected.ports.map((spec, at) => (at === 0 ? { ...spec, port } : spec)),
  };
}

/** `helm template` also prints the hooks for tests, upgrades and deletion, which an installation omits. */
function isInstalled({ metadata }: KubernetesObject): boolean {
  const hooks = metadata.annotations?.['helm.sh/hook'];
  return hooks === undefined || /\b(?:pre|post)-install\b/.test(hooks);
}

/** An autoscaler would add pods that are not nodes, and undo the faults that remove a pod. */
function isAutoscalerOf({ object }: Workload, other: KubernetesObject): boolean {
  if (other.kind !== 'HorizontalPodAutoscaler') return false;
  const target = (other as Autoscaler).spec?.scaleTargetRef;
  return target?.kind === object.kind && target.name === object.metadata.name;
}

function findWorkload(
  objects: readonly KubernetesObject[],
  { kind, name }: WorkloadReference,
): WorkloadObject {
  const all = listWorkloadObjects(objects);
  const found = all.find((each) => each.kind === kind && each.metadata.name === name);
  const wanted = `${kind.toLowerCase()}/${name}`;
  if (found === undefined) {
    const got =
      all.length > 0
        ? `${all.map(formatObject).join(', ')}; correct \`kubernetes.nodes\``
        : 'no StatefulSet or Deployment; dtest cannot test one that an operator creates';
    throw new Error(`expected ${wanted} in the manifest, got ${got}`);
  }
  if (!hasContainers(found)) {
    throw new Error(`expected ${wanted} to have spec.template.spec.containers, got none`);
  }
  return found;
}

/** Returns the port that the system states for a workload, or else the only one of its containers. */
function choosePort(
  object: WorkloadObject,
  { role, port }: WorkloadReference,
  { ports, hasDeclaredPorts }: Expectations,
): number {
  if (port !== undefined) return port;
  const common = ports[0]?.port ?? 0;
  if (role?.listens === false) return common;
  const declared = new Set(
    listTcpPorts(object.spec.template.spec.containers).map((each) => each.containerPort),
  );
  const isBackend = role?.hasClients === false;
  if (hasDeclaredPorts && (!isBackend || declared.has(common))) return common;
  if (declared.size > 1 || (isBackend && declared.size === 0)) {
    const field = isBackend ? `kubernetes.ports.${role.name}` : 'port';
    throw new Error(
      `expected one container port in ${formatObject(object)}, got ${[...declared].join(', ') || 'none'}; set \`${field}\` in the system file`,
    );
  }
  return [...declared][0] ?? common;
}

function readEntry(
  objects: readonly KubernetesObject[],
  name: string,
  workloads: readonly Workload[],
): Entry {
  const all = listServices(objects);
  const service = all.find(({ metadata }) => metadata.name === name);
  if (service === undefined) {
    throw new Error(
      `expected service/${name} in the manifest, got ${all.map(formatObject).join(', ') || 'no Service'}; correct \`kubernetes.entry\``,
    );
  }
  if (isHeadless(service)) {
    throw new Error(
      `expected service/${name} to have a cluster IP, but it is headless; remove \`kubernetes.entry\`, and clients connect to each pod`,
    );
  }
  const served = workloads.filter(({ role }) => role?.hasClients !== false);
  for (const { object, ports } of served) {
    const servicePorts = mapServicePorts(service, object);
    if (!servicePorts.has(ports[0]?.port ?? 0)) continue;
    const translate = (spec: PortSpec): PortSpec[] => {
      const port = servicePorts.get(spec.port);
      return port === undefined ? [] : [{ ...spec, port }];
    };
    return { service, ports: ports.flatMap(translate) };
  }
  const targets = served.map(
    ({ object, ports }) => `port ${ports[0]?.port ?? 0} of ${formatObject(object)}`,
  );
  throw new Error(
    `expected service/${name} to lead to ${targets.join(' or ')}, but its selector or its ports do not; correct \`kubernetes.entry\` or \`port\``,
  );
}

/**
 * Whether replacing a pod erases data that a crash of its container would not. Replicas keep their
 * state in other roles.
 */
export function losesDataWithPod({ object, role }: Workload): boolean {
  return role?.kind !== 'replicas' && findStorage(object) === 'pod';
}

/** Warns of the faults that erase a node's files although dtest allows them. */
export function describeDataLoss({ object, role }: Workload): string | undefined {
  if (role?.kind === 'replicas' || role?.hasFaults === false) return undefined;
  const name = formatObject(object);
  const storage = findStorage(object);
  if (storage === 'pod')
    return `${name} mounts only volumes that end with their pod, such as an emptyDir, so delete-pod and evict erase a node's files, as a real eviction would`;
  return storage === 'container'
    ? `${name} mounts no volume for data, so a node that is killed loses its files, as it would in a crash`
    : undefined;
}

/** Replaces the image of the node's container, and of every container in its pod that shares it. */
export function replaceImage(workload: Workload, image: string): Workload {
  const { object, container } = workload;
  const { template } = object.spec;
  const replace = (each: Container): Container =>
    each.image === container.image ? { ...each, image } : each;
  const podSpec = {
    ...template.spec,
    containers: template.spec.containers.map(replace),
    initContainers: (template.spec.initContainers ?? []).map(replace),
  };
  const spec = { ...object.spec, template: { ...template, spec: podSpec } };
  return { ...workload, object: { ...object, spec }, container: replace(container) };
}
