import type { CompleteNemesis } from '../../core/faults/complete-nemesis.ts';
import { type FaultContext, targetsLeader } from '../../core/faults/nemesis.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { rngOf } from '../../core/math/rng.ts';
import {
  type Role,
  countMaxAffected,
  listFaultableNodes,
  listFaultableRoles,
} from '../../core/system/roles.ts';
import type { FaultAim } from '../../core/faults/planned-fault.ts';
import type { Observer } from '../observer.ts';

/** The nodes among which a fault chooses its targets, and how many of them it may affect. */
export type FaultScope = Pick<
  FaultContext,
  | 'nodes'
  | 'isQuorum'
  | 'otherNodes'
  | 'peers'
  | 'leader'
  | 'leaders'
  | 'afflicted'
  | 'maxAfflicted'
>;

export interface ScopeOptions {
  readonly nodes: readonly NodeId[];
  readonly roles: readonly Role[] | undefined;
  readonly faulted: ReadonlySet<NodeId>;
  readonly observer: Observer;
}

/**
 * Lists the scopes in which a fault may look for targets, in the order in which to try them: the
 * role that it names, or each role that allows faults.
 */
export function listFaultScopes(
  aim: FaultAim,
  nemesis: CompleteNemesis,
  options: ScopeOptions,
): readonly FaultScope[] {
  const { nodes, roles } = options;
  const topology = { nodes: nodes.length, roles };
  if (aim.nodes !== undefined) {
    const scope = createScope({ kind: 'quorum', nodes }, aim, options);
    return [{ ...scope, maxAfflicted: nodes.length }];
  }
  if (aim.variant === 'all' && aim.role === undefined) {
    return [createScope({ kind: 'quorum', nodes: listFaultableNodes(topology) }, aim, options)];
  }

  const isForLeader = targetsLeader(nemesis, aim.variant);
  const allowed =
    aim.role === undefined ? listFaultableRoles(topology) : [getRole(aim.role, options)];
  const scopes = rngOf(aim.draw, 'role')
    .shuffle(allowed.filter(({ hasClients }) => hasClients || !nemesis.requires.cutsClients))
    .map((role): FaultScope => {
      const scope = createScope(role, aim, options);
      // The other roles are this leader's clients. They must reach it to observe a split brain.
      const keepsOtherRoles =
        isForLeader && !role.hasClients && role.kind === 'quorum' && role.nodes.length > 1;
      return keepsOtherRoles ? { ...scope, otherNodes: [] } : scope;
    });
  const led = scopes.filter(({ leader }) => leader !== undefined);
  return isForLeader && led.length > 0 ? led : scopes;
}

function getRole(name: string, { roles }: ScopeOptions): Role {
  const role = roles?.find((each) => each.name === name);
  if (role === undefined) throw new Error(`expected the system to have the role "${name}"`);
  return role;
}

function createScope(
  role: Pick<Role, 'kind' | 'nodes'>,
  { draw, peerRole }: FaultAim,
  options: ScopeOptions,
): FaultScope {
  const { nodes } = role;
  const { observer } = options;
  const faulted = new Set(nodes.filter((node) => options.faulted.has(node)));
  const leaders = observer.leaders().filter((node) => nodes.includes(node));
  const healthyLeaders = leaders.filter((node) => !faulted.has(node));
  const isSharded = observer.countShards(nodes) > 1;
  return {
    nodes,
    isQuorum: role.kind === 'quorum',
    otherNodes: options.nodes.filter((node) => !nodes.includes(node)),
    ...(peerRole === undefined ? {} : { peers: getRole(peerRole, options).nodes }),
    leader:
      healthyLeaders.length > 1
        ? rngOf(draw, 'shard').pick(healthyLeaders)
        : (healthyLeaders[0] ?? leaders[0]),
    leaders,
    afflicted: faulted,
    maxAfflicted: countMaxAffected(role, { affected: faulted.size, isSharded }),
  };
}
