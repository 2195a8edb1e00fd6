import type { WorldName } from './cluster.ts';
import type { Plan } from '../run/run.ts';

/** The properties of a world. Code asks for the one that it depends on, not for the world's name. */
export interface WorldTraits {
  /** Whether waiting costs nothing, and a slow machine cannot be the cause of a missed deadline. */
  readonly hasVirtualTime: boolean;
  /** Whether a plan always gives the same history, so that one repetition reproduces a run. */
  readonly isDeterministic: boolean;
  /**
   * Whether nodes run freely on an operating system, with its sockets, files and clocks. They may
   * exit under a fault and must then be restarted, and some faults must be renewed while they last.
   */
  readonly hasRealProcesses: boolean;
  /** Whether dtest starts the nodes, and so knows which of them should be running. */
  readonly startsNodes: boolean;
  /** Whether it keeps files of its nodes in `workDir`. */
  readonly usesWorkDirectory: boolean;
  /** Whether dtest can probe the links to verify that faults were healed. */
  readonly canProbeLinks: boolean;
  /** The default time between the starts of two faults. */
  readonly faultIntervalMs: number;
  /** How long the nodes may take to become ready after a restart or a healed fault. */
  readonly restartTimeoutMs: number;
}

/** How long each step of the recovery check waits for a healed cluster, unless it needs a restart's time. */
export const recoveryStepMs = 30_000;

const processTraits: WorldTraits = {
  hasVirtualTime: false,
  isDeterministic: false,
  hasRealProcesses: true,
  startsNodes: true,
  usesWorkDirectory: false,
  canProbeLinks: true,
  faultIntervalMs: 5000,
  restartTimeoutMs: recoveryStepMs,
};

export const worldTraits: Readonly<Record<WorldName, WorldTraits>> = {
  docker: processTraits,
  local: { ...processTraits, usesWorkDirectory: true },
  // A new pod takes seconds to start, and its peers may have cached its old address for 30 s.
  kubernetes: {
    ...processTraits,
    usesWorkDirectory: true,
    faultIntervalMs: 10_000,
    restartTimeoutMs: 90_000,
  },
  existing: { ...processTraits, startsNodes: false, canProbeLinks: false },
  sim: {
    ...processTraits,
    hasVirtualTime: true,
    isDeterministic: true,
    hasRealProcesses: false,
    canProbeLinks: false,
  },
};

/** Returns how long dtest waits for nodes to become ready again. A restart may be as slow as the first start. */
export function getRestartTimeoutMs(
  world: WorldName,
  { startTimeoutMs = 0 }: { readonly startTimeoutMs?: number | undefined } = {},
): number {
  return Math.max(worldTraits[world].restartTimeoutMs, startTimeoutMs);
}

/**
 * The kinds of nodes, which depend on both the world and the system.
 *
 * - `real`: processes, containers or pods, in real time.
 * - `program`: processes in the simulator. dtest sees their exits and logs, as on real nodes.
 * - `protocol`: step functions in the simulator. dtest sees their states, messages and exceptions.
 */
export type NodeKind = 'real' | 'program' | 'protocol';

/** The fields of a plan that decide the kind of its nodes. */
export type NodePlan = Pick<Plan, 'world' | 'hasOpaqueNodes'>;

export function getNodeKind(plan: NodePlan): NodeKind {
  if (plan.hasOpaqueNodes === true) return 'program';
  return worldTraits[plan.world].hasRealProcesses ? 'real' : 'protocol';
}

/** Whether the nodes are programs whose output dtest collects and searches. */
export function hasLogs(plan: NodePlan): boolean {
  return worldTraits[plan.world].startsNodes && getNodeKind(plan) !== 'protocol';
}

/**
 * Whether a cluster that does not recover in time is at fault. In real time a slow machine could be
 * the cause, and a program may back off for longer than dtest waits.
 */
export function requiresProgress(plan: Plan): boolean {
  return (
    worldTraits[plan.world].hasVirtualTime &&
    (getNodeKind(plan) !== 'program' || plan.mode === 'liveness')
  );
}

/** How long a cluster may take to become ready, unless its system has `startTimeoutMs`. */
export const defaultStartTimeoutMs = 60_000;
