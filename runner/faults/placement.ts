import type { Fault } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { listRoles } from '../../core/system/roles.ts';
import type { PlannedFault } from '../../core/run/run.ts';
import { listLeaders } from '../observer.ts';
import { rankWriters } from './failover.ts';
import { drawFault, listAffectedNodes } from './fault-choice.ts';
import { type NodeMap, moveFault } from './fault-nodes.ts';
import { followLeader } from './follow-leader.ts';
import { type FaultLoopOptions, getNemesis } from './loop-options.ts';
import type { ChosenFault } from './overlap.ts';

/** The events from which the node that accepts writes is guessed. */
const recentEvents = 400;

/**
 * Places exact faults on the nodes of this run. Those with a `leader` move with the leader.
 * Overlapping ones share one permutation of the nodes, so that they hit as many nodes as written.
 */
export class Placement {
  readonly #options: FaultLoopOptions;
  readonly #moved = new WeakSet<Fault>();
  #move: NodeMap = (node) => node;

  constructor(options: FaultLoopOptions) {
    this.#options = options;
  }

  /** Returns the fault to inject, or null if its nemesis cannot act on these nodes. */
  place(planned: PlannedFault, active: readonly ChosenFault[]): Fault | null {
    if (planned.leader === undefined) return this.#createFault(planned, (node) => node);
    this.#move = this.#follow(planned.leader, this.#findLeaders(planned), active);
    const fault = this.#createFault(planned, this.#move);
    if (fault !== null) this.#moved.add(fault);
    return fault;
  }

  #createFault(planned: PlannedFault, move: NodeMap): Fault | null {
    const { cluster, observer } = this.#options;
    const nemesis = getNemesis(planned.kind, this.#options);
    if (planned.fault === undefined) return drawFault(planned, nemesis, { ...this.#options, move });
    // Which nodes are members does not move with the leader.
    const hasSpares = (observer.members() ?? cluster.nodes).length < cluster.nodes.length;
    const isLiteral = hasSpares && nemesis.effects.needsQuorumToHeal;
    const view = { nodes: cluster.nodes.map(({ id }) => id), leaders: observer.leaders() };
    return moveFault(planned.fault, nemesis, isLiteral ? (node) => node : move, view);
  }

  #follow(former: NodeId, leaders: readonly NodeId[], active: readonly ChosenFault[]): NodeMap {
    const { cluster, traits } = this.#options;
    const rotate = followLeader(former, leaders, {
      nodes: cluster.nodes.length,
      roles: traits.roles,
    });
    const moved = active.filter(({ fault }) => this.#moved.has(fault));
    if (moved.length === 0) return rotate;
    // A new leader changes places with the expected one, unless a fault holds either in its place.
    const move = this.#move;
    const expected = move(former);
    const actual = rotate(former);
    const fixed = listAffectedNodes(moved);
    if (!leaders.includes(actual) || fixed.has(expected) || fixed.has(actual)) return move;
    const swapped = { [expected]: actual, [actual]: expected };
    return (node) => swapped[move(node)] ?? move(node);
  }

  /** If nodes never name a leader, a record's leader is the node that was seen to accept writes. */
  #findLeaders({ fault, leader = '' }: PlannedFault): readonly NodeId[] {
    const { cluster, observer, recorder, traits } = this.#options;
    const isReported = observer.statusSamples.some((sample) => listLeaders(sample).length > 0);
    if (isReported || fault === undefined) return observer.leaders();
    const roles = listRoles({ nodes: cluster.nodes.length, roles: traits.roles });
    const peers = roles.find(({ nodes }) => nodes.includes(leader))?.nodes ?? [];
    const recent = recorder.since(Math.max(0, recorder.countEvents() - recentEvents));
    return rankWriters(recent, peers, this.#options).slice(0, 1);
  }
}
