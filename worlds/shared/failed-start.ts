import type { Node } from '../../core/cluster/cluster.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';

/** Passes on the logs of a cluster that did not start. Never rejects, so that the cause is reported. */
export async function saveLogsOfFailedStart(
  nodes: readonly Pick<Node, 'id' | 'logs'>[],
  { onLog }: Pick<WorldOptions, 'onLog'>,
): Promise<void> {
  if (onLog === undefined) return;
  await Promise.allSettled(nodes.map(async (node) => onLog(node.id, await node.logs())));
}
