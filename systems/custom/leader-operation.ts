import type { Node } from '../../core/cluster/cluster.ts';
import type { Outcome } from '../../core/history/event.ts';
import type { Json } from '../../core/json.ts';
import type { NodeStatus, System } from '../../core/system/system.ts';
import { failOutcome, formatError } from './outcomes.ts';

/** Adds the operation `leader`, which returns the terms in which the client's node claims to lead. */
export function withLeaderOperation(system: System): System {
  const { driver } = system;
  const query = (node: Node): Promise<Outcome> =>
    driver.inspect(node).then(
      (status) => ({ phase: 'ok', value: listLeaderships(status) }),
      (error: unknown) => failOutcome('unreachable', formatError(error)),
    );
  return {
    ...system,
    // The query goes to one node, even if the system's own client chooses among them.
    traits: { ...system.traits, asksAllNodes: false },
    driver: {
      ...driver,
      operations: ['leader'],
      ignoresKeys: () => false,
      connect(node) {
        if (node.isBalancer === true) {
          return Promise.reject(
            new Error('a load balancer hides which node leads; omit --via-balancer'),
          );
        }
        return Promise.resolve({
          invoke: () => query(node),
          [Symbol.asyncDispose]: () => Promise.resolve(),
        });
      },
    },
  };
}

function listLeaderships({ role, term, shards }: NodeStatus): Json {
  if (shards === undefined) return role === 'leader' ? [{ term }] : [];
  return Object.entries(shards).flatMap(([shard, status]) =>
    status.role === 'leader' ? { shard, term: status.term } : [],
  );
}
