// Many stores promise fresh reads on the leader, and allow stale ones on followers. A deposed leader breaks
// that promise precisely because it still believes that it leads, so a read is judged by its node's own claim.
import type { Node } from '../../core/cluster/cluster.ts';
import type { NodeStatus } from '../../core/cluster/node-status.ts';
import type { System } from '../../core/system/system.ts';
import type { Clock } from '../../core/time/clock.ts';
import { translateOperations } from '../../core/workload/translate-operations.ts';

/** No node loses and regains its leadership this quickly, so one claim serves the reads of this period. */
const maxClaimAgeNs = 20e6;

/** Marks each read whose node claimed to lead the same term before and after it. The result serves one run. */
export function withLeaderClaims(system: System, clock: Clock): System {
  const { driver } = system;
  const latest = new Map<Node, { readonly askedNs: number; readonly status: NodeStatus | null }>();
  const ask = async (node: Node): Promise<NodeStatus | null> => {
    const askedNs = clock.nowNs();
    const status = await driver.inspect(node).catch(() => null);
    latest.set(node, { askedNs, status });
    return status;
  };
  const recall = async (node: Node): Promise<NodeStatus | null> => {
    const { askedNs = -Infinity, status = null } = latest.get(node) ?? {};
    return clock.nowNs() - askedNs <= maxClaimAgeNs ? status : ask(node);
  };
  const connect: typeof driver.connect = (node, options) =>
    translateOperations(driver, async (client, op) => {
      const before = op.op === 'read' ? await recall(node) : null;
      const outcome = await client.invoke(op);
      if (outcome.phase !== 'ok' || !leadsAll(before)) return outcome;
      const after = await ask(node);
      return leadsAll(after) && after.term === before.term
        ? { ...outcome, isFromLeader: true }
        : outcome;
    })(node, options);
  return { ...system, driver: { ...driver, connect } };
}

/** dtest does not know to which shard a key belongs. */
function leadsAll(status: NodeStatus | null): status is NodeStatus {
  if (status?.role !== 'leader') return false;
  return Object.values(status.shards ?? {}).every(({ role }) => role === 'leader');
}
