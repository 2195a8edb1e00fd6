/*
 * A run's namespace is exempt from Pod Security, because dtest's sidecar needs NET_ADMIN. These
 * rules take its place for the user's objects.
 */
import type { KubernetesObject } from './objects.ts';

/** Those of the Pod Security level `baseline`, and those whose effect ends with the pod. */
const allowedCapabilities = new Set([
  'AUDIT_WRITE',
  'CHOWN',
  'DAC_OVERRIDE',
  'FOWNER',
  'FSETID',
  'IPC_LOCK',
  'KILL',
  'MKNOD',
  'NET_ADMIN',
  'NET_BIND_SERVICE',
  'NET_RAW',
  'SETFCAP',
  'SETGID',
  'SETPCAP',
  'SETUID',
  'SYS_CHROOT',
  'SYS_NICE',
  'SYS_PTRACE',
  'SYS_RESOURCE',
]);

/** Fields that reach beyond the namespace whenever they are set, and how. */
const forbiddenFields: ReadonlyMap<string, string> = new Map([
  ['hostNetwork', "network faults would change the machine's firewall"],
  ['hostPID', "kill and pause would signal the machine's processes"],
  ['hostIPC', "it shares memory with the machine's processes"],
  ['hostPath', "the machine's files outlive the run"],
  ['hostPort', 'it takes over a port of the machine'],
  ['hostProcess', 'it runs directly on the machine'],
  ['privileged', 'it has full control of the machine'],
  ['externalIPs', "it captures the whole cluster's traffic to these addresses"],
]);

/** Fields whose keys are chosen by the user, and mean nothing to Kubernetes. */
const freeFormFields = new Set([
  'annotations',
  'binaryData',
  'data',
  'labels',
  'matchLabels',
  'nodeSelector',
  'selector',
  'stringData',
]);

/**
 * Describes each field by which an object could affect a machine of the cluster, or data that is
 * not the run's. Fields are found at any depth, because custom resources also embed pod templates.
 */
export function findHostAccess(object: KubernetesObject): readonly string[] {
  return findInValue(object, []);
}

function findInValue(value: unknown, path: readonly string[]): readonly string[] {
  if (typeof value !== 'object' || value === null) return [];
  return Object.entries(value).flatMap(([key, child]: [string, unknown]) => {
    if (freeFormFields.has(key) && isStringMap(child)) return [];
    const childPath = [...path, key];
    const reason = explainField(childPath, child);
    if (reason === undefined) return findInValue(child, childPath);
    return [`sets ${formatPath(childPath)}: ${reason}`];
  });
}

function explainField(path: readonly string[], value: unknown): string | undefined {
  if (!isSet(value)) return undefined;
  const field = path.slice(-2).join('.');
  if (field === 'spec.volumeName') {
    return 'the run would write to an existing volume, and might delete it';
  }
  if (field === 'capabilities.add' && Array.isArray(value)) {
    const refused = value
      .map(String)
      .filter((name) => !allowedCapabilities.has(name.toUpperCase().replace(/^CAP_/, '')));
    return refused.length === 0 ? undefined : `${refused.join(', ')} can affect the machine`;
  }
  return forbiddenFields.get(path.at(-1) ?? '');
}

function isSet(value: unknown): boolean {
  return Array.isArray(value) ? value.length > 0 : Boolean(value);
}

function isStringMap(value: unknown): boolean {
  return Object.values(value ?? {}).every((each) => typeof each === 'string');
}

function formatPath(path: readonly string[]): string {
  return path.join('.').replaceAll(/\.(\d+)(?=\.|$)/g, '[$1]');
}
