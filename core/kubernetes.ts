import type { Settings } from './settings.ts';

/** The cluster that `--world kubernetes` uses. */
export interface KubernetesOptions {
  /** The kubectl context. dtest never falls back to the current one. */
  readonly context?: string | undefined;
  /** The image of dtest's sidecar and relay, as the cluster can pull it. */
  readonly helperImage?: string | undefined;
}

/** How a system is deployed to Kubernetes. */
export interface KubernetesDeployment {
  /** The name of the StatefulSet whose pods are the nodes. */
  readonly statefulSet: string;
  /** False if the system leaves the client port to the manifest. */
  readonly hasDeclaredPorts: boolean;
  /** Returns the manifest as YAML, with its placeholders replaced. */
  render(values: ManifestValues): Promise<string>;
}

/** The values of a manifest's placeholders. */
export interface ManifestValues {
  readonly namespace: string;
  /** The number of nodes. */
  readonly nodes: number;
  readonly settings: Settings;
}
