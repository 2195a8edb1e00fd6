// What follows from the traits of a world, for code that must not depend on its name.
import type { Plan } from '../run/run.ts';
import { type WorldName, type WorldTraits, worldTraits } from './world-table.ts';

export { recoveryStepMs, worldTraits } from './world-table.ts';

export const worldNames = Object.keys(worldTraits) as readonly WorldName[];

export function isWorldName(name: string): name is WorldName {
  return Object.hasOwn(worldTraits, name);
}

/** Lists the worlds whose traits pass a test. */
export function listWorldsWith(test: (traits: WorldTraits) => boolean): readonly WorldName[] {
  return worldNames.filter((name) => test(worldTraits[name]));
}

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
