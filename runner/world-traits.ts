import type { WorldName } from '../core/cluster.ts';

/** The properties of a world on which the phases of a run depend. */
export interface WorldTraits {
  /**
   * Whether nodes are operating system processes. They may exit under a fault and must then be
   * restarted, and some faults must be renewed while they last.
   */
  readonly hasRealProcesses: boolean;
  /** Whether dtest can probe the links to verify that faults were healed. */
  readonly canProbeLinks: boolean;
  /** The default time between the starts of two faults. */
  readonly faultIntervalMs: number;
  /** How long the nodes may take to become ready after a restart or a healed fault. */
  readonly recoveryTimeoutMs: number;
}

const processTraits: WorldTraits = {
  hasRealProcesses: true,
  canProbeLinks: true,
  faultIntervalMs: 5000,
  recoveryTimeoutMs: 30_000,
};

export const worldTraits: Readonly<Record<WorldName, WorldTraits>> = {
  docker: processTraits,
  local: processTraits,
  // A new pod takes seconds to start, and its peers may have cached its old address for 30 s.
  kubernetes: { ...processTraits, faultIntervalMs: 10_000, recoveryTimeoutMs: 90_000 },
  there: { ...processTraits, canProbeLinks: false },
  sim: { ...processTraits, hasRealProcesses: false, canProbeLinks: false },
};
