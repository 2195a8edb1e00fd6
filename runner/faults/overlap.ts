// Decides which faults can be active together, and keeps one from undoing another.

import type { Cluster } from '../../core/cluster/cluster.ts';
import type { JsonObject } from '../../core/json.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import type { Fault } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { listNamedNodes } from './fault-nodes.ts';

/** A fault, and the nemesis that injects it. */
export interface ChosenFault {
  readonly fault: Fault;
  readonly nemesis: CompleteNemesis;
}

/**
 * A cluster has one set of cuts, one of impairments, one interceptor and one ambush, which a fault
 * replaces.
 */
const sharedStates = [
  'setsCuts',
  'impairsLinks',
  'cutsClients',
  'intercepts',
  'setsAmbush',
] as const;

/** Whether both kinds of fault replace the same state of the cluster. */
export function shareState(one: CompleteNemesis, other: CompleteNemesis): boolean {
  return sharedStates.some(
    (state) => Boolean(one.requires[state]) && Boolean(other.requires[state]),
  );
}

/** Whether dtest can keep both faults active at once, and heal each by itself. */
export function canOverlap(one: ChosenFault, other: ChosenFault): boolean {
  if (isExclusive(one) || isExclusive(other)) return false;
  const nemeses = [one.nemesis, other.nemesis];
  if (shareState(one.nemesis, other.nemesis)) {
    return areMerged(one, other) && one.nemesis.merge?.([one.fault, other.fault]) !== null;
  }
  if (nemeses.every(({ effects }) => effects.holdsProcess !== undefined)) return true;
  if (one.fault.kind === other.fault.kind) {
    const own = listNamedNodes(one.fault);
    const isClusterWide = own.length === 0 || one.nemesis.effects.needsQuorumToHeal;
    return !isClusterWide && areDisjoint(own, listNamedNodes(other.fault));
  }
  return !nemeses.every(actsOnNodes) || areDisjoint(one.fault.targets, other.fault.targets);
}

/** Whether a fault may change any link or process, as a rolling restart does, and so undo any other. */
export function isExclusive({ fault, nemesis }: ChosenFault): boolean {
  if (fault.alone !== true || nemesis.merge !== undefined) return false;
  return fault.targets.length === 0 || !actsOnNodes(nemesis);
}

/** Whether a fault changes the processes or disks of its targets, and not only their traffic. */
export function actsOnNodes({ requires, effects }: CompleteNemesis): boolean {
  const actsOnTraffic = requires.cutsLinks || requires.intercepts !== undefined;
  return !actsOnTraffic && !effects.needsQuorumToHeal;
}

/** Injects a fault in addition to the active ones, all of which it can overlap. */
export function injectBeside(
  chosen: ChosenFault,
  others: readonly ChosenFault[],
  cluster: Cluster,
  signal: AbortSignal | undefined,
): Promise<JsonObject> {
  const { nemesis, fault } = chosen;
  const sharing = listMerged(chosen, others);
  const merged = sharing.length === 0 ? null : nemesis.merge?.([...sharing, fault]);
  cluster.programs?.setFaultAlone(others.length === 0 && fault.targets.length === 1);
  return nemesis.inject(merged ?? withoutHeldNodes(chosen, others), cluster, signal);
}

/** Heals a fault, and leaves the others in effect. */
export async function healBeside(
  chosen: ChosenFault,
  others: readonly ChosenFault[],
  cluster: Cluster,
): Promise<JsonObject> {
  const { nemesis } = chosen;
  const sharing = listMerged(chosen, others);
  const remaining = sharing.length === 0 ? null : nemesis.merge?.(sharing);
  if (remaining) return nemesis.inject(remaining, cluster);

  const released = withoutHeldNodes(chosen, others);
  const seen = await nemesis.heal(released, cluster);
  if (nemesis.effects.holdsProcess !== 'down') return seen;
  // The new process of a node that is to stay paused.
  for (const other of others.filter((each) => each.nemesis.effects.holdsProcess === 'paused')) {
    const targets = other.fault.targets.filter((node) => released.targets.includes(node));
    if (targets.length > 0) await other.nemesis.inject({ ...other.fault, targets }, cluster);
  }
  return seen;
}

/** Leaves out the targets that another fault keeps down, or in the same state. */
function withoutHeldNodes({ fault, nemesis }: ChosenFault, others: readonly ChosenFault[]): Fault {
  const state = nemesis.effects.holdsProcess;
  if (state === undefined) return fault;
  const held = others
    .filter(({ nemesis: { effects } }) => ['down', state].includes(effects.holdsProcess ?? ''))
    .flatMap((other) => other.fault.targets);
  return { ...fault, targets: fault.targets.filter((node) => !held.includes(node)) };
}

function listMerged(chosen: ChosenFault, others: readonly ChosenFault[]): Fault[] {
  return others.filter((other) => areMerged(chosen, other)).map(({ fault }) => fault);
}

function areMerged({ nemesis: { merge } }: ChosenFault, other: ChosenFault): boolean {
  return merge !== undefined && merge === other.nemesis.merge;
}

function areDisjoint(some: readonly NodeId[], others: readonly NodeId[]): boolean {
  return some.every((node) => !others.includes(node));
}
