/** The bundled faults, by what they affect. */
export const faultGroups: Readonly<Record<string, readonly string[]>> = {
  network: ['partition', 'flaky', 'congestion', 'reset', 'unreachable'],
  requests: ['statement', 'duplicate'],
  process: ['kill', 'stop', 'pause', 'restart', 'ambush'],
  disk: ['power', 'disk', 'corrupt', 'wipe'],
  clock: ['clock', 'wall-clock'],
  resources: ['starve', 'limit'],
  cluster: ['membership', 'transfer', 'upgrade', 'delete-pod', 'evict'],
};

/**
 * Fault names known from Jepsen, Chaos Mesh and Toxiproxy. An alias selects the first of its faults
 * that the world and the system support.
 */
export const faultAliases: Readonly<Record<string, readonly string[]>> = {
  latency: ['congestion:delay', 'flaky:slow'],
  loss: ['flaky:loss'],
  bandwidth: ['congestion:bandwidth'],
  'clock-skew': ['clock', 'wall-clock'],
  crash: ['kill'],
  cpu: ['starve'],
  memory: ['limit:memory'],
};

/** Returns the group of a fault, or `custom` if the fault is not bundled. */
export function findFaultGroup(fault: string): string {
  return Object.entries(faultGroups).find(([, faults]) => faults.includes(fault))?.[0] ?? 'custom';
}

/** Lists the aliases that can select a fault or one of its variants. */
export function listFaultAliases(fault: string): readonly string[] {
  return Object.entries(faultAliases)
    .filter(([, targets]) => targets.some((target) => target.split(':')[0] === fault))
    .map(([alias]) => alias);
}
