import type { NodeId } from '../cluster/node-id.ts';
import type { Role } from './roles.ts';
import type { Settings } from '../options/settings.ts';

/** The cluster that `--world kubernetes` uses. */
export interface KubernetesOptions {
  /** The kubectl context. dtest never falls back to the current one. */
  readonly context?: string | undefined;
  /** The image of dtest's sidecar and relay, as the cluster can pull it. */
  readonly helperImage?: string | undefined;
}

/** How a system is deployed to Kubernetes. */
export interface KubernetesDeployment {
  readonly workloads: readonly WorkloadReference[];
  /** The name of the Service through which clients connect. Without one, they connect to each pod. */
  readonly entry?: string | undefined;
  /** False if the system leaves the client port to the manifest. */
  readonly hasDeclaredPorts: boolean;
  /** Returns the manifest as YAML, with its placeholders replaced. */
  render(values: ManifestValues): Promise<string>;
  /** Records a new pod, so that redirects and leader reports that name it can be resolved. */
  learnPod(pod: PodIdentity): void;
}

/** A StatefulSet or Deployment whose pods are nodes. */
export interface WorkloadReference {
  readonly kind: 'StatefulSet' | 'Deployment';
  readonly name: string;
  /** The role whose nodes its pods are. Absent if they are all nodes of the system. */
  readonly role?: Role | undefined;
  /** The port on which its pods listen, if the system states one for this workload. */
  readonly port?: number | undefined;
}

/** The values of a manifest's placeholders. */
export interface ManifestValues {
  readonly namespace: string;
  /** The number of nodes. */
  readonly nodes: number;
  readonly settings: Settings;
}

/** The pod of a node, as the other nodes know it. */
export interface PodIdentity {
  readonly id: NodeId;
  readonly name: string;
  /** Its IP address, which changes when the pod is replaced. */
  readonly address: string;
  /** Its stable DNS name, or its address if it has none. */
  readonly host: string;
  readonly ports: readonly { readonly name: string; readonly port: number }[];
}

/** A node whose pod can be removed. Its workload replaces the pod at once. */
export interface PodControl {
  deletePod(): Promise<PodRemoval>;
  /** Like a deletion, but resolves with null if a PodDisruptionBudget refuses it. */
  evictPod(): Promise<PodRemoval | null>;
}

/** A removal that the cluster has accepted. */
export interface PodRemoval {
  /** Whether the pod was ready. A budget need not protect one that is not. */
  readonly wasReady: boolean;
  /** Resolves when the node has exited, with whether it did so within its grace period. */
  waitForExit(): Promise<boolean>;
}

/** This machine cannot connect to pods directly, so no round of a benchmark can be measured. */
export class UnreachablePodsError extends Error {}
