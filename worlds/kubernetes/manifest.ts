/* Finds the nodes in a user's manifest, and refuses a manifest that does not match the system. */
import type { KubernetesDeployment } from '../../core/kubernetes.ts';
import type { PortSpec } from '../../core/system.ts';
import { type KubernetesObject, formatObject, parseManifest } from './objects.ts';
import type { Container, StatefulSet } from './resources.ts';

/** A rendered manifest, before dtest adds anything to it. */
export interface Manifest {
  readonly statefulSet: StatefulSet;
  readonly others: readonly KubernetesObject[];
  /** The names of the nodes' pods, in order. */
  readonly podNames: readonly string[];
  /** The container whose process is the node. */
  readonly container: Container;
  /** The ports to which clients connect. The first one shows whether a node is up. */
  readonly ports: readonly PortSpec[];
}

/** What the system's definition and the run expect of the manifest. */
export interface Expectations extends Omit<KubernetesDeployment, 'render' | 'learnPod'> {
  readonly nodes: number;
  readonly ports: readonly PortSpec[];
}

/** Parses a manifest. Throws if it lacks the StatefulSet, or has another number of replicas. */
export function readManifest(text: string, expected: Expectations): Manifest {
  const objects = parseManifest(text).filter(isInstalled);
  const statefulSet = findStatefulSet(objects, expected.statefulSet);
  const { replicas = 1, ordinals, template } = statefulSet.spec;
  if (replicas !== expected.nodes) {
    throw new Error(
      `expected ${formatObject(statefulSet)} to have ${expected.nodes} replicas, one for each node, got ${replicas}; ` +
        `set \`nodes: ${replicas}\` in the system file, or use {nodes} in the manifest or its command`,
    );
  }
  const { containers } = template.spec;
  const ports = expected.hasDeclaredPorts ? expected.ports : inferPorts(containers, expected.ports);
  const preferred = template.metadata?.annotations?.['kubectl.kubernetes.io/default-container'];
  const container =
    containers.find((each) => listTcpPorts(each).includes(ports[0]?.port ?? 0)) ??
    containers.find(({ name }) => name === preferred) ??
    containers[0];
  if (container === undefined) {
    throw new Error(`expected ${formatObject(statefulSet)} to have a container, got none`);
  }
  return {
    statefulSet,
    others: objects.filter((object) => object !== statefulSet),
    podNames: Array.from(
      { length: replicas },
      (_, index) => `${expected.statefulSet}-${(ordinals?.start ?? 0) + index}`,
    ),
    container,
    ports,
  };
}

/** `helm template` also prints the hooks for tests, upgrades and deletion, which an installation omits. */
function isInstalled({ metadata }: KubernetesObject): boolean {
  const hooks = metadata.annotations?.['helm.sh/hook'];
  return hooks === undefined || /\b(?:pre|post)-install\b/.test(hooks);
}

function findStatefulSet(objects: readonly KubernetesObject[], name: string): StatefulSet {
  const all = objects.filter(
    ({ apiVersion, kind }) => apiVersion === 'apps/v1' && kind === 'StatefulSet',
  );
  const found = all.find(({ metadata }) => metadata.name === name);
  if (found === undefined) {
    const got =
      all.length > 0
        ? `${all.map(formatObject).join(', ')}; correct \`kubernetes.nodes\``
        : 'no StatefulSet; dtest cannot test a Deployment, or a StatefulSet that an operator creates';
    throw new Error(`expected statefulset/${name} in the manifest, got ${got}`);
  }
  const { spec } = found as { spec?: { template?: { spec?: { containers?: unknown } } } };
  if (!Array.isArray(spec?.template?.spec?.containers)) {
    throw new Error(`expected statefulset/${name} to have spec.template.spec.containers, got none`);
  }
  return found as StatefulSet;
}

/** Replaces the default port with the manifest's only one. */
function inferPorts(
  containers: readonly Container[],
  defaults: readonly PortSpec[],
): readonly PortSpec[] {
  const declared = [...new Set(containers.flatMap(listTcpPorts))];
  if (declared.length > 1) {
    throw new Error(
      `expected one container port for clients, got ${declared.join(', ')}; set \`port\` in the system file`,
    );
  }
  return defaults.map((spec) => ({ ...spec, port: declared[0] ?? spec.port }));
}

function listTcpPorts({ ports }: Container): number[] {
  return (ports ?? [])
    .filter(({ protocol }) => (protocol ?? 'TCP') === 'TCP')
    .map(({ containerPort }) => containerPort);
}

/** Whether a container of the nodes uses a volume that outlives its pod. */
export function hasPersistentVolume({ statefulSet: { spec } }: Manifest): boolean {
  const { containers, volumes } = spec.template.spec;
  const persistent = [
    ...(spec.volumeClaimTemplates ?? []).map(({ metadata }) => metadata?.name),
    ...(volumes ?? []).flatMap((volume) => (volume.persistentVolumeClaim ? volume.name : [])),
  ];
  return containers
    .flatMap(({ volumeMounts, volumeDevices }) => [
      ...(volumeMounts ?? []),
      ...(volumeDevices ?? []),
    ])
    .some(({ name }) => persistent.includes(name));
}

/** Replaces the image of the node's container, and of every container in its pod that shares it. */
export function replaceImage(manifest: Manifest, image: string): Manifest {
  const { statefulSet, container } = manifest;
  const { template } = statefulSet.spec;
  const replace = (each: Container): Container =>
    each.image === container.image ? { ...each, image } : each;
  const podSpec = {
    ...template.spec,
    containers: template.spec.containers.map(replace),
    initContainers: (template.spec.initContainers ?? []).map(replace),
  };
  const spec = { ...statefulSet.spec, template: { ...template, spec: podSpec } };
  return { ...manifest, statefulSet: { ...statefulSet, spec }, container: replace(container) };
}
