import { type Cluster, hasPowerControl } from '../../core/cluster.ts';
import type { Fault, Nemesis } from '../../core/nemesis.ts';
import type { NodeId } from '../../core/node-id.ts';
import { rngOf } from '../../core/rng.ts';
import type { PlannedFault } from '../../core/run.ts';
import type { SystemTraits } from '../../core/system.ts';
import type { Observer } from '../observer.ts';
import { worldTraits } from '../world-traits.ts';
import { type FaultScope, listFaultScopes } from './fault-scopes.ts';

/** A fault that is currently injected. */
export interface ActiveFault {
  readonly id: number;
  readonly fault: Fault;
  readonly nemesis: Nemesis;
}

interface ChoiceContext {
  readonly cluster: Cluster;
  readonly observer: Observer;
  readonly traits?: SystemTraits | undefined;
}

/**
 * Chooses targets among the healthy nodes, or returns null if there are none. A fault must wait
 * while one of its kind is active, or one that allows no overlap.
 */
export function chooseFault(
  planned: PlannedFault,
  nemesis: Nemesis,
  busy: readonly ActiveFault[],
  { cluster, observer, traits }: ChoiceContext,
): Fault | 'must wait' | null {
  const isInTheWay = (other: ActiveFault): boolean =>
    other.fault.kind === planned.kind ||
    other.fault.alone === true ||
    // The impairments of all links are one state, which each such fault replaces.
    (nemesis.requires?.impairsLinks === true && other.nemesis.requires?.impairsLinks === true);
  if (busy.some(isInTheWay)) return 'must wait';
  // A node that is still rejoining is no part of the majority, and such a cluster may never
  // recover from losing that.
  const mustKeepMajority = traits?.fullRestart === false && planned.nodes === undefined;
  if (mustKeepMajority && hasRejoiningNode(observer, busy)) return 'must wait';
  const scopes = listFaultScopes(planned, nemesis, {
    nodes: cluster.nodes.map((node) => node.id),
    roles: traits?.roles,
    afflicted: listAffectedNodes(busy),
    observer,
  });
  const { nodes: named } = planned;
  const members = observer.members();
  const context = {
    ...(members === undefined ? {} : { members }),
    ...(named === undefined ? {} : { named }),
    moments: cluster.nodes.find(hasPowerControl)?.moments ?? [],
    intensity: planned.intensity,
    file: planned.file,
    isReal: worldTraits[cluster.world].hasRealProcesses,
    rng: rngOf(planned.draw, planned.variant),
  };
  let fault = reuseRecordedFault(planned, scopes);
  for (const scope of scopes) fault ??= nemesis.choose(planned.variant, { ...context, ...scope });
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

/** Whether a node is not ready although no active fault targets it. */
function hasRejoiningNode({ statusSamples }: Observer, busy: readonly ActiveFault[]): boolean {
  const affected = listAffectedNodes(busy);
  const statuses = Object.entries(statusSamples.at(-1)?.statuses ?? {});
  return statuses.some(([node, status]) => status === null && !affected.has(node));
}

function listAffectedNodes(faults: readonly ActiveFault[]): ReadonlySet<NodeId> {
  return new Set(faults.flatMap(({ fault }) => fault.targets));
}
