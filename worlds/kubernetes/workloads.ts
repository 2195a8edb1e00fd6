/* What a manifest states about its workloads: their ports, their storage and their Services. */
import type { KubernetesObject } from './objects.ts';
import type { Container, ContainerPort, Service, WorkloadObject } from './resources.ts';

/** Lists the StatefulSets and Deployments. Their fields have not been validated. */
export function listWorkloadObjects(objects: readonly KubernetesObject[]): WorkloadObject[] {
  return objects.filter(
    (object): object is WorkloadObject =>
      object.apiVersion === 'apps/v1' && ['StatefulSet', 'Deployment'].includes(object.kind),
  );
}

export function hasContainers(object: KubernetesObject): boolean {
  const { spec } = object as { spec?: { template?: { spec?: { containers?: unknown } } } };
  return Array.isArray(spec?.template?.spec?.containers);
}

export function listTcpPorts(containers: readonly Container[]): ContainerPort[] {
  return containers.flatMap(({ ports }) => ports ?? []).filter(isTcp);
}

function isTcp({ protocol }: { readonly protocol?: string }): boolean {
  return (protocol ?? 'TCP') === 'TCP';
}

/**
 * Returns how long the files of a workload's pods last: beyond the pod, as long as the pod (an
 * `emptyDir`), or only as long as their container.
 */
export function findStorage({ spec }: WorkloadObject): 'persistent' | 'pod' | 'container' {
  const { containers, volumes } = spec.template.spec;
  const mounted = containers
    .flatMap(({ volumeMounts, volumeDevices }) => [
      ...(volumeMounts ?? []),
      ...(volumeDevices ?? []),
    ])
    .map(({ name }) => name);
  const used = (volumes ?? []).filter(({ name }) => mounted.includes(name));
  const isPersistent =
    used.some(({ persistentVolumeClaim }) => persistentVolumeClaim) ||
    (spec.volumeClaimTemplates ?? []).some(({ metadata }) =>
      mounted.includes(metadata?.name ?? ''),
    );
  if (isPersistent) return 'persistent';
  const isReadOnly = (volume: object): boolean =>
    ['configMap', 'secret', 'projected', 'downwardAPI', 'image'].some((kind) => kind in volume);
  return used.every(isReadOnly) ? 'container' : 'pod';
}

export function listServices(objects: readonly KubernetesObject[]): Service[] {
  return objects.filter(({ apiVersion, kind }) => apiVersion === 'v1' && kind === 'Service');
}

/** Whether a Service sends connections to the pods of a workload. */
export function selectsWorkload({ spec }: Service, workload: WorkloadObject): boolean {
  const selector = Object.entries(spec?.selector ?? {});
  const labels = workload.spec.template.metadata?.labels;
  return selector.length > 0 && selector.every(([key, value]) => labels?.[key] === value);
}

/** Maps each port of a workload's pods that a Service leads to, to the Service's own port. */
export function mapServicePorts(service: Service, workload: WorkloadObject): Map<number, number> {
  const declared = listTcpPorts(workload.spec.template.spec.containers);
  const ports = selectsWorkload(service, workload) ? (service.spec?.ports ?? []) : [];
  return new Map(
    ports.filter(isTcp).flatMap(({ port, targetPort = port }) => {
      const target =
        typeof targetPort === 'number'
          ? targetPort
          : declared.find(({ name }) => name === targetPort)?.containerPort;
      return target === undefined ? [] : [[target, port] as const];
    }),
  );
}

export function isHeadless({ spec }: Service): boolean {
  return spec?.clusterIP === 'None';
}
