import type { FaultNode } from '../core/faults/fault-cluster.ts';
import type { FaultTime } from '../core/faults/nemesis.ts';

/**
 * Restarts the nodes one at a time. Like an operator, it stops at the first node that does not
 * recover. Resolves with the number of nodes restarted.
 */
export async function rollingRestart<TargetNode extends FaultNode>(
  nodes: readonly TargetNode[],
  { waitUntilReady }: FaultTime,
  whileDown?: (node: TargetNode) => void,
): Promise<number> {
  for (const [at, node] of nodes.entries()) {
    await (node.stop?.() ?? node.kill());
    whileDown?.(node);
    await node.start();
    if (await waitUntilReady(node)) continue;
    if (await node.isRunning()) return at + 1;
    throw new Error(`expected ${node.id} to recover, but it exited; see its log`);
  }
  return nodes.length;
}
