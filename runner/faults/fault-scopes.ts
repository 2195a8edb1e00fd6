import type { FaultContext, Nemesis } from '../../core/nemesis.ts';
import type { NodeId } from '../../core/node-id.ts';
import { rngOf } from '../../core/rng.ts';
import type { Role } from '../../core/roles.ts';
import type { PlannedFault } from '../../core/run.ts';
import type { Observer } from '../observer.ts';

/** The nodes among which a fault chooses its targets, and how many of them it may affect. */
export type FaultScope = Pick<
  FaultContext,
  'nodes' | 'otherNodes' | 'leader' | 'leaders' | 'afflicted' | 'maxAfflicted'
>;

export interface ScopeOptions {
  readonly nodes: readonly NodeId[];
  readonly roles: readonly Role[] | undefined;
  readonly afflicted: ReadonlySet<NodeId>;
  readonly observer: Observer;
}

/**
 * Lists the scopes in which a fault may look for targets, in the order in which to try them: the
 * whole cluster, or each role that allows faults, so that every role keeps its majority.
 */
export function listFaultScopes(
  planned: PlannedFault,
  nemesis: Nemesis,
  options: ScopeOptions,
): readonly FaultScope[] {
  const { nodes, roles } = options;
  if (planned.nodes !== undefined) {
    return [{ ...createScope(nodes, planned, options), maxAfflicted: nodes.length }];
  }
  if (roles === undefined) return [createScope(nodes, planned, options)];
  if (planned.variant === 'all') {
    return [createScope(listFaultableNodes(nodes, roles), planned, options)];
  }

  const isForLeader = ['leader', nemesis.selection?.leaderVariant].includes(planned.variant);
  const allowed = roles.filter(({ hasFaults }) => hasFaults);
  const scopes = rngOf(planned.draw, 'role')
    .shuffle(allowed)
    .map((role): FaultScope => {
      const scope = createScope(role.nodes, planned, options);
      // The other tiers are this leader's clients. They must reach it to observe a split brain.
      const keepsOtherTiers = isForLeader && !role.hasClients && role.nodes.length > 1;
      return keepsOtherTiers ? { ...scope, otherNodes: [] } : scope;
    });
  const led = scopes.filter(({ leader }) => leader !== undefined);
  return isForLeader && led.length > 0 ? led : scopes;
}

/** Returns the nodes that faults may choose as targets. */
export function listFaultableNodes(
  nodes: readonly NodeId[],
  roles: readonly Role[] | undefined,
): readonly NodeId[] {
  return roles?.flatMap((role) => (role.hasFaults ? role.nodes : [])) ?? nodes;
}

function createScope(
  nodes: readonly NodeId[],
  { draw }: PlannedFault,
  options: ScopeOptions,
): FaultScope {
  const { observer } = options;
  const afflicted = new Set(nodes.filter((node) => options.afflicted.has(node)));
  const leaders = observer.leaders().filter((node) => nodes.includes(node));
  const healthyLeaders = leaders.filter((node) => !afflicted.has(node));
  // Which nodes replicate a shard is unknown, so any two of them may be its majority.
  const minority = observer.countShards(nodes) > 1 ? 1 : Math.floor((nodes.length - 1) / 2);
  return {
    nodes,
    otherNodes: options.nodes.filter((node) => !nodes.includes(node)),
    leader:
      healthyLeaders.length > 1
        ? rngOf(draw, 'shard').pick(healthyLeaders)
        : (healthyLeaders[0] ?? leaders[0]),
    leaders,
    afflicted,
    // One node, or a role of two, has no quorum to keep. What it acknowledged must survive a crash.
    maxAfflicted:
      nodes.length === 1 || options.roles !== undefined ? Math.max(1, minority) : minority,
  };
}
