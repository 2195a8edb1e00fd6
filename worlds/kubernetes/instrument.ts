/* What dtest adds to a user's manifest: a sidecar in each node's pod, and a relay pod for clients. */
import { probePort } from '../links/link-rules.ts';
import { type KubernetesObject, formatObject } from './objects.ts';
import type { Container, Pod, WorkloadObject } from './resources.ts';

export const sidecarName = 'dtest-sidecar';
export const relayName = 'dtest-relay';
/** The gate: no other container of a pod starts before this file exists in its sidecar. */
export const gateFile = '/tmp/dtest-gate';

const versionAnnotation = 'dtest.version';
const workloadAnnotation = 'dtest.workload';
const relayLabels = { 'dtest.role': 'relay' };

/** The version of the system in a pod. `upgraded` is the target of the fault `upgrade`. */
export type Version = 'original' | 'upgraded';

/** The image of the sidecar and the relay. */
export interface HelperImage {
  readonly image: string;
  readonly imagePullPolicy: 'IfNotPresent' | 'Never';
}

export interface InstrumentOptions {
  readonly helper: HelperImage;
  /** Whether the sidecar needs the capabilities for link faults. */
  readonly linkFaults: boolean;
  /** Whether the sidecar runs without an AppArmor profile. */
  readonly isUnconfined: boolean;
  /** Set only if the run upgrades nodes. */
  readonly version?: Version | undefined;
}

/** Without requests, a busy node would starve the helpers. Limits satisfy a ResourceQuota. */
const helperResources = {
  requests: { cpu: '20m', memory: '16Mi' },
  limits: { cpu: '1', memory: '256Mi' },
};

function createHelperContainer({ helper, linkFaults, isUnconfined }: InstrumentOptions): Container {
  return {
    name: sidecarName,
    ...helper,
    resources: helperResources,
    securityContext: {
      runAsUser: 0,
      runAsNonRoot: false,
      allowPrivilegeEscalation: false,
      // Since Linux 6.17, the default profile forbids signals from dtest's shell to probes and hooks
      // (https://github.com/containerd/containerd/issues/12886).
      ...(isUnconfined ? { appArmorProfile: { type: 'Unconfined' } } : {}),
      capabilities: {
        drop: ['ALL'],
        add: ['KILL', ...(linkFaults ? ['NET_ADMIN', 'NET_RAW'] : [])],
      },
    },
  };
}

/** Creates a pod that succeeds if a sidecar can use the firewall of its pod. */
export function createHelperCheckPod(options: InstrumentOptions): KubernetesObject {
  const command = ['bash', '-c', 'nft list ruleset || iptables-legacy --list-rules'];
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: 'dtest-doctor' },
    spec: {
      containers: [{ ...createHelperContainer(options), command }],
      restartPolicy: 'Never',
    },
  };
}

/** Adds the sidecar to the nodes' pods, and takes over the order in which they are replaced. */
export function instrumentWorkload(
  workload: WorkloadObject,
  options: InstrumentOptions,
): WorkloadObject {
  const { version } = options;
  const { template } = workload.spec;
  const sidecar: Container = {
    ...createHelperContainer(options),
    command: ['sleep', 'infinity'],
    restartPolicy: 'Always',
    startupProbe: {
      exec: { command: ['test', '-e', gateFile] },
      periodSeconds: 1,
      timeoutSeconds: 10,
      failureThreshold: 1_000_000,
    },
  };
  const annotations = {
    ...template.metadata?.annotations,
    [versionAnnotation]: version ?? 'original',
    [workloadAnnotation]: formatObject(workload),
  };
  const ordering = {
    // With OrderedReady, a pod that one fault keeps unready would block the healing of another.
    podManagementPolicy: 'Parallel',
    ...(version === undefined ? {} : { updateStrategy: { type: 'OnDelete' } }),
  };
  return {
    ...workload,
    spec: {
      ...workload.spec,
      ...(workload.kind === 'StatefulSet' ? ordering : {}),
      template: {
        metadata: { ...template.metadata, annotations },
        spec: {
          ...template.spec,
          // Process 1 ignores SIGSTOP and SIGKILL from its own namespace.
          shareProcessNamespace: true,
          initContainers: [sidecar, ...(template.spec.initContainers ?? [])],
        },
      },
    },
  };
}

export function isPodOf(workload: WorkloadObject, { metadata }: Pod): boolean {
  return metadata.annotations?.[workloadAnnotation] === formatObject(workload);
}

export function getVersion({ metadata }: Pod): Version {
  return metadata.annotations?.[versionAnnotation] === 'upgraded' ? 'upgraded' : 'original';
}

/** Creates the pod through which clients connect. It may run wherever the nodes may. */
export function createRelayPod(workload: WorkloadObject, helper: HelperImage): KubernetesObject {
  const { imagePullSecrets, nodeSelector, tolerations } = workload.spec.template.spec;
  const container: Container = {
    name: relayName,
    ...helper,
    // As process 1, `sleep` would ignore SIGTERM.
    command: ['bash', '-c', 'trap exit TERM; sleep infinity & wait'],
    resources: helperResources,
    securityContext: {
      runAsUser: 65_534,
      runAsNonRoot: true,
      allowPrivilegeEscalation: false,
      capabilities: { drop: ['ALL'] },
      seccompProfile: { type: 'RuntimeDefault' },
    },
  };
  return {
    apiVersion: 'v1',
    kind: 'Pod',
    metadata: { name: relayName, labels: relayLabels },
    spec: {
      containers: [container],
      automountServiceAccountToken: false,
      terminationGracePeriodSeconds: 1,
      imagePullSecrets,
      nodeSelector,
      tolerations,
    },
  };
}

interface NetworkPolicySpec {
  readonly policyTypes?: readonly string[];
  readonly ingress?: readonly object[] | null;
  readonly egress?: readonly object[] | null;
}

/**
 * Extends the manifest's network policies to let the relay and the link probes through. A separate
 * policy for the nodes would isolate them in directions that the user's policies leave open.
 */
export function allowHelperTraffic(objects: readonly KubernetesObject[]): KubernetesObject[] {
  const isPolicy = ({ apiVersion, kind }: KubernetesObject): boolean =>
    apiVersion === 'networking.k8s.io/v1' && kind === 'NetworkPolicy';
  if (!objects.some(isPolicy)) return [...objects];
  const namespacePods = [{ podSelector: {} }];
  const relay = { podSelector: { matchLabels: relayLabels } };
  const ports = [{ protocol: 'UDP', port: probePort }];
  const extend = (policy: KubernetesObject): KubernetesObject => {
    const spec = (policy.spec ?? {}) as NetworkPolicySpec;
    const ingress = [...(spec.ingress ?? []), { from: [relay] }, { from: namespacePods, ports }];
    const egress = [...(spec.egress ?? []), { to: namespacePods, ports }];
    const policyTypes = spec.policyTypes ?? ['Ingress', ...(spec.egress?.length ? ['Egress'] : [])];
    return {
      ...policy,
      spec: {
        ...spec,
        ...(policyTypes.includes('Ingress') ? { ingress } : {}),
        ...(policyTypes.includes('Egress') ? { egress } : {}),
      },
    };
  };
  const relayPolicy = {
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: relayName },
    spec: { ...relay, policyTypes: ['Egress'], egress: [{ to: namespacePods }] },
  };
  return [...objects.map((object) => (isPolicy(object) ? extend(object) : object)), relayPolicy];
}
