import { hasPowerControl } from '../../core/cluster/cluster.ts';
import { isAmbushable } from '../../core/faults/ambush.ts';
import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import { type Fault, restartsNodes, targetsLeader } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { FaultAim, FaultOrigin } from '../../core/faults/planned-fault.ts';
import { rngOf } from '../../core/math/rng.ts';
import { worldTraits, type NodeKind } from '../../core/cluster/world-traits.ts';
import { type Observer, findMembers } from '../observer.ts';
import { type StandbyContext, observeStandbyRoles } from '../standbys.ts';
import type { NodeMap } from './fault-nodes.ts';
import { type FaultScope, listFaultScopes } from './fault-scopes.ts';
import { followLeader } from './follow-leader.ts';
import { type ChosenFault, actsOnNodes, canOverlap, shareState } from './overlap.ts';

interface ChoiceContext extends StandbyContext {
  readonly preferred?: readonly NodeId[] | undefined;
  readonly nodeKind?: NodeKind | undefined;
  /** The kinds of faults of the run. Default: none. */
  readonly nemeses?: ReadonlyMap<string, CompleteNemesis>;
}

interface DrawContext extends ChoiceContext {
  readonly move: NodeMap;
  /** The nodes that count against the limit of their role, and are not chosen. Default: none. */
  readonly faulted?: ReadonlySet<NodeId>;
}

/** Null means that the limits leave no target. */
type Choice = Fault | 'must wait' | null;

/** Chooses the targets of an open fault, within the limits of their roles. */
export function chooseFault(
  aim: FaultAim & Pick<FaultOrigin, 'isScheduled'>,
  nemesis: CompleteNemesis,
  active: readonly ChosenFault[],
  context: ChoiceContext,
): Choice {
  const { cluster, observer, traits } = context;
  // A node that is still rejoining is no part of the majority, and such a cluster may never
  // recover from losing that.
  const mustKeepMajority = !traits.fullRestart && aim.nodes === undefined;
  if (mustKeepMajority && hasRejoiningNode(context, active)) return 'must wait';
  const topology = { nodes: cluster.nodes.length, roles: traits.roles };
  const move = followLeader(aim.leader, observer.leaders(), topology);
  const choose = aim.isScheduled === true ? chooseScheduled : chooseRandom;
  return choose(aim, nemesis, active, { ...context, move });
}

/** A random fault waits while one of its kind is active, or one that allows no overlap. */
function chooseRandom(
  aim: FaultAim,
  nemesis: CompleteNemesis,
  active: readonly ChosenFault[],
  context: DrawContext,
): Choice {
  const isInTheWay = (other: ChosenFault): boolean =>
    other.fault.kind === aim.kind ||
    other.fault.alone === true ||
    shareState(nemesis, other.nemesis);
  if (active.some(isInTheWay)) return 'must wait';
  const faulted = listAffectedNodes(active);
  const fault = drawFault(aim, nemesis, { ...context, faulted });
  if (fault === null) return null;
  const named = aim.nodes?.map(context.move) ?? [];
  const isPartial = named.some((node) => faulted.has(node) && !fault.targets.includes(node));
  return isPartial || (fault.alone === true && active.length > 0) ? 'must wait' : fault;
}

/** A scheduled fault overlaps whatever it can, and takes the leader even if that is cut off. */
function chooseScheduled(
  aim: FaultAim,
  nemesis: CompleteNemesis,
  active: readonly ChosenFault[],
  context: DrawContext,
): Choice {
  const faulted = new Set(aim.nodes === undefined ? listAffectedNodes(active) : []);
  const stopped = listAffectedNodes(active.filter((other) => actsOnNodes(other.nemesis)));
  for (const leader of targetsLeader(nemesis, aim.variant) ? context.observer.leaders() : []) {
    if (!stopped.has(leader)) faulted.delete(leader);
  }
  const fault = drawFault(aim, nemesis, { ...context, faulted });
  if (fault === null) return null;
  return active.every((other) => canOverlap({ fault, nemesis }, other)) ? fault : 'must wait';
}

/**
 * Lets the nemesis draw whatever the aim leaves open. Returns null if it finds no target. A fault of
 * the disk passes over the roles that are known to have no data files, unless it has no other.
 */
export function drawFault(
  aim: FaultAim & Pick<FaultOrigin, 'isScheduled'> & { readonly durationMs?: number },
  nemesis: CompleteNemesis,
  { cluster, observer, traits, move, faulted = new Set(), ...run }: DrawContext,
): Fault | null {
  const { preferred, nodeKind, nemeses } = run;
  const nodes = cluster.nodes.map((node) => node.id);
  const named = aim.nodes?.map(move);
  const members = observer.members();
  const initialMembers = findInitialMembers(observer);
  const context = {
    ...(members === undefined ? {} : { members }),
    ...(initialMembers === undefined ? {} : { initialMembers }),
    ...(named === undefined ? {} : { named }),
    ...(preferred === undefined ? {} : { preferred }),
    ...(cluster.statements && { routes: cluster.statements.routes }),
    moments: cluster.nodes.find(hasPowerControl)?.moments ?? [],
    intensity: aim.intensity,
    file: aim.file,
    isReal: worldTraits[cluster.world].hasRealProcesses,
    canHoldTraffic:
      cluster.network.hold !== undefined && cluster.network.stepAmbushes === undefined,
    programFaultMs: nodeKind === 'program' ? aim.durationMs : undefined,
    isScheduled: aim.isScheduled,
    hasRestarts: [...(nemeses?.values() ?? [])].some(restartsNodes),
    rng: rngOf(aim.draw, aim.variant),
  };
  const scopes = listFaultScopes(aim, nemesis, { nodes, roles: traits.roles, faulted, observer })
    .map((scope) => ({ ...scope, nodes: scope.nodes.map(move) }))
    .map((scope) => ({
      ...scope,
      activity: isAmbushable(cluster) ? cluster.describeActivity?.(scope.nodes) : undefined,
    }));
  const withFiles = scopes.filter(({ activity }) => activity?.events.includes('call') === true);
  const needsFiles = nemesis.requires.changes === 'disk' && withFiles.length > 0;
  for (const scope of needsFiles ? withFiles : scopes) {
    const fault = nemesis.choose(aim.variant, { ...context, ...scope });
    if (fault === null) continue;
    const variant = nodes.length === 1 ? fault.variant : nameVariant(fault, scope);
    // The plan's name identifies the nemesis, even if that is derived from another one.
    return { ...fault, kind: aim.kind, variant };
  }
  return null;
}

/**
 * Names a fault by what it hit. Many bugs need a fault during an election, so a draw of `kill:leader` that
 * does not wait for the leader takes any node if there is none. It is then a `kill:one`.
 */
function nameVariant({ variant, targets }: Fault, { leader }: FaultScope): string {
  const isAimed = leader !== undefined && (variant === 'follower' || targets.includes(leader));
  return isAimed ? variant : nameUnaimed(variant);
}

/** Returns the variant that does the same to any node. */
export function nameUnaimed(variant: string): string {
  return variant.replace(/^(?:(isolate-)?leader|follower)$/, '$1one');
}

/** Returns the members with which the run began, or undefined if membership is fixed. */
function findInitialMembers({ statusSamples }: Observer): readonly NodeId[] | undefined {
  for (const sample of statusSamples) {
    const peer = Object.values(sample.statuses).find((status) => status?.role === 'equal');
    const members = findMembers(sample) ?? peer?.members;
    if (members !== undefined) return members;
  }
  return undefined;
}

/** Whether a node is not ready although no active fault targets it. */
export function hasRejoiningNode(context: ChoiceContext, busy: readonly ChosenFault[]): boolean {
  const affected = listAffectedNodes(busy);
  const standbys = observeStandbyRoles(context).flatMap(({ nodes }) => nodes);
  const statuses = Object.entries(context.observer.statusSamples.at(-1)?.statuses ?? {});
  return statuses.some(
    ([node, status]) => status === null && !affected.has(node) && !standbys.includes(node),
  );
}

export function listAffectedNodes(faults: readonly ChosenFault[]): ReadonlySet<NodeId> {
  return new Set(faults.flatMap(({ fault }) => fault.targets));
}
