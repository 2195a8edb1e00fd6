import type { Node } from '../../core/cluster/cluster.ts';
import type { Service } from '../../core/cluster/service.ts';
import type { WorldOptions } from '../../core/cluster/world.ts';

/** Passes on the logs of a cluster that did not start. Never rejects, so that the cause is reported. */
export async function saveLogsOfFailedStart(
  nodes: readonly Pick<Node, 'id' | 'logs'>[],
  { onLog, onServiceLog }: Pick<WorldOptions, 'onLog' | 'onServiceLog'>,
  services: readonly Service[] = [],
): Promise<void> {
  await Promise.allSettled(
    services.map(async (each) => onServiceLog?.(each.name, await each.logs())),
  );
  if (onLog === undefined) return;
  await Promise.allSettled(nodes.map(async (node) => onLog(node.id, await node.logs())));
}
