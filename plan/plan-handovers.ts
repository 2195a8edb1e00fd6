// Which campaigns get `ambush:handover`, and what a run needs for that fault to find anything.
import { handoverVariant, isHandover } from '../core/faults/handover.ts';
import { rngOf } from '../core/math/rng.ts';
import type { Plan } from '../core/run/run.ts';
import type { SimulatedEnvironment } from '../core/simulation/environment.ts';
import {
  type Topology,
  countMinority,
  listFailoverRoles,
  listRoles,
} from '../core/system/roles.ts';
import type { System } from '../core/system/system.ts';
import type { Workload } from '../core/workload/workload.ts';
import { completeNemesis } from '../core/faults/complete-nemesis.ts';
import { ambush } from '../nemesis/ambush.ts';
import { getNemeses } from './registry/parts.ts';
import { removeExcludedFaults } from './excluded-faults.ts';
import { hasAllFaults } from './nemesis-choice.ts';

/** A read of a node that is cut off may take its whole timeout, and the next one must not wait for it. */
export const echoClientsPerNode = 3;
/** The other seeds keep their usual links, on which a late message can do harm of its own. */
const shareOfQuickLinks = 0.8;
const maxQuickDelayMs = 5;

/** Whether this value of `--nemesis` includes handovers, and the system has a quorum that can spare a node. */
export function hasDefaultHandovers(system: System, nodes: number, nemesis: string): boolean {
  const quorums = listFailoverRoles({ nodes, roles: system.traits.roles });
  if (!hasAllFaults(nemesis) || quorums.every((role) => countMinority(role) === 0)) return false;
  const choice = { nemesis: completeNemesis(ambush), variants: [handoverVariant] };
  return removeExcludedFaults([choice], nemesis, getNemeses(system)).length > 0;
}

/** Returns the fields that a plan gets if it has handovers. They follow from its flags, which therefore reproduce it. */
export function planHandovers(
  plan: Plan,
  workload: Workload,
): Pick<Plan, 'echoClients' | 'conditions'> {
  const { faults, conditions, seed } = plan;
  if (conditions === undefined || !faults.some(isHandover)) return {};
  const echoClients = countEchoClients(plan, workload);
  const isQuick = rngOf(seed, 'quick links').float() < shareOfQuickLinks;
  return {
    ...(echoClients > 0 && { echoClients }),
    conditions: isQuick ? speedUpLinks(conditions) : conditions,
  };
}

/** Gives every node the same number, and leaves the workload most of the clients. */
function countEchoClients(plan: Plan, workload: Workload): number {
  // A user's generator may have operations for each worker.
  if (workload.finalReads === undefined || workload.hasCustomGenerator === true) return 0;
  const nodes = countClientNodes(plan);
  // A load balancer, or a single front end, leaves no other node to read through.
  if (nodes < 2 || plan.viaBalancer !== undefined) return 0;
  return nodes * Math.min(echoClientsPerNode, Math.floor(plan.concurrency / (3 * nodes)));
}

export function countClientNodes(topology: Topology): number {
  return listRoles(topology).flatMap(({ nodes, hasClients }) => (hasClients ? nodes : [])).length;
}

/** One retransmission, or one pause between two bursts, outlasts the windows at which a handover aims. */
function speedUpLinks(conditions: SimulatedEnvironment): SimulatedEnvironment {
  const { burstPeriodMs: _, network, ...others } = conditions;
  const [minMs, maxMs] = network.delayMs;
  const delayMs = [minMs, Math.min(maxQuickDelayMs, maxMs)] as const;
  return { ...others, network: { ...network, delayMs, loss: 0, reordering: 0 } };
}
