import { hasPowerControl } from '../../core/cluster.ts';
import type { Fault, Nemesis } from '../../core/nemesis.ts';
import type { NodeId } from '../../core/node-id.ts';
import { rngOf } from '../../core/rng.ts';
import type { PlannedFault } from '../../core/run.ts';
import { worldTraits } from '../../core/world-traits.ts';
import { type Observer, findMembers } from '../observer.ts';
import { type FaultScope, listFaultScopes } from './fault-scopes.ts';
import { followLeader } from './follow-leader.ts';
import { type StandbyContext, observeStandbyRoles } from '../standbys.ts';

/** A fault that is currently injected. */
export interface ActiveFault {
  readonly id: number;
  readonly fault: Fault;
  readonly nemesis: Nemesis;
}

interface ChoiceContext extends StandbyContext {
  readonly preferred?: readonly NodeId[] | undefined;
}

/**
 * Chooses targets among the healthy nodes, or returns null if there are none. A fault must wait
 * while one of its kind is active, or one that allows no overlap.
 */
export function chooseFault(
  planned: PlannedFault,
  nemesis: Nemesis,
  busy: readonly ActiveFault[],
  { cluster, observer, traits, preferred }: ChoiceContext,
): Fault | 'must wait' | null {
  const isInTheWay = (other: ActiveFault): boolean =>
    other.fault.kind === planned.kind ||
    other.fault.alone === true ||
    // A cluster has one interceptor.
    (nemesis.requires?.intercepts !== undefined &&
      other.nemesis.requires?.intercepts !== undefined) ||
    // The cuts of all links are one state, which each such fault replaces. So are the impairments.
    (nemesis.requires?.setsCuts === true && other.nemesis.requires?.setsCuts === true) ||
    (nemesis.requires?.impairsLinks === true && other.nemesis.requires?.impairsLinks === true);
  if (busy.some(isInTheWay)) return 'must wait';
  // A node that is still rejoining is no part of the majority, and such a cluster may never
  // recover from losing that.
  const mustKeepMajority = traits?.fullRestart === false && planned.nodes === undefined;
  if (mustKeepMajority && hasRejoiningNode({ cluster, observer, traits }, busy)) return 'must wait';
  const scopes = listFaultScopes(planned, nemesis, {
    nodes: cluster.nodes.map((node) => node.id),
    roles: traits?.roles,
    faulted: listAffectedNodes(busy),
    observer,
  });
  const topology = { nodes: cluster.nodes.length, roles: traits?.roles };
  const move = followLeader(planned.leader, observer.leaders(), topology);
  const named = planned.nodes?.map(move);
  const members = observer.members();
  const initialMembers = findInitialMembers(observer);
  const context = {
    ...(members === undefined ? {} : { members }),
    ...(initialMembers === undefined ? {} : { initialMembers }),
    ...(named === undefined ? {} : { named }),
    ...(preferred === undefined ? {} : { preferred }),
    ...(cluster.statements && { routes: cluster.statements.routes }),
    moments: cluster.nodes.find(hasPowerControl)?.moments ?? [],
    intensity: planned.intensity,
    file: planned.file,
    isReal: worldTraits[cluster.world].hasRealProcesses,
    rng: rngOf(planned.draw, planned.variant),
  };
  let fault = reuseRecordedFault(planned, scopes);
  if (fault !== null) fault = relabelLeader(fault, scopes);
  for (const scope of scopes)
    fault ??= nemesis.choose(planned.variant, {
      ...context,
      ...scope,
      nodes: scope.nodes.map(move),
    });
  return fault?.alone === true && busy.length > 0 ? 'must wait' : fault;
}

/**
 * Returns the recorded fault of a replay if the quorum can still spare its targets. In a changed
 * plan they may be too many, and new ones are chosen.
 */
function reuseRecordedFault({ fault }: PlannedFault, scopes: readonly FaultScope[]): Fault | null {
  if (fault === undefined) return null;
  const canSpareTargets = ({ nodes, afflicted, maxAfflicted }: FaultScope): boolean => {
    const targets = fault.targets.filter((node) => nodes.includes(node));
    return afflicted.size === 0 || new Set([...afflicted, ...targets]).size <= maxAfflicted;
  };
  return scopes.every(canSpareTargets) ? fault : null;
}

/** In a changed plan, another node may lead when a recorded fault begins. */
function relabelLeader(fault: Fault, scopes: readonly FaultScope[]): Fault {
  const leaders = scopes.flatMap(({ leaders: all = [] }) => all);
  const summary = fault.summary.replace(/\b(n\d+)( \(leader\))?/gu, (text, node: NodeId, label) => {
    if (label !== undefined) return leaders.includes(node) ? text : node;
    const isLeader = scopes.some(({ leader }) => leader === node);
    return isLeader && fault.targets.includes(node) ? `${node} (leader)` : text;
  });
  return { ...fault, summary };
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
function hasRejoiningNode(context: ChoiceContext, busy: readonly ActiveFault[]): boolean {
  const affected = listAffectedNodes(busy);
  const standbys = observeStandbyRoles(context).flatMap(({ nodes }) => nodes);
  const statuses = Object.entries(context.observer.statusSamples.at(-1)?.statuses ?? {});
  return statuses.some(
    ([node, status]) => status === null && !affected.has(node) && !standbys.includes(node),
  );
}

function listAffectedNodes(faults: readonly ActiveFault[]): ReadonlySet<NodeId> {
  return new Set(faults.flatMap(({ fault }) => fault.targets));
}
