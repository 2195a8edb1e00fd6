import type { Node } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { System } from '../../../core/system/system.ts';
import { realClock } from '../../../worlds/shared/real-clock.ts';
import type { LoadJob } from '../load/job.ts';
import { keyOperationsOf } from '../load/key-operations.ts';
import { toStoredKey } from '../load/translating-client.ts';
import { createValueCodec } from '../load/values.ts';

/**
 * Creates a function that finds the node that alone accepts writes, or resolves with undefined. The
 * log of the load does not name nodes, so it writes the key before those of the load through each.
 */
export function createWriterProbe(
  system: System,
  nodes: readonly Node[],
  job: LoadJob,
): () => Promise<NodeId | undefined> {
  const [, op] = keyOperationsOf(system);
  const value = job.hasIntegerValues === true ? 1 : createValueCodec(job.valueBytes).textOf(1);
  const options = { settings: job.settings, timeoutMs: job.timeoutMs, clock: realClock };
  const writeThrough = async (node: Node): Promise<string[]> => {
    await using client = await system.driver.connect(node, options).catch(() => undefined);
    const outcome = await client?.invoke({ op, key: toStoredKey(-1, job), value });
    return outcome?.phase === 'ok' ? [outcome.raw?.answeredBy ?? node.id] : [];
  };
  let writer: Node | undefined;
  return async () => {
    // A follower may hang until the timeout, which would delay the fault.
    if (writer !== undefined && (await writeThrough(writer)).includes(writer.id)) return writer.id;
    const accepting = new Set((await Promise.all(nodes.map(writeThrough))).flat());
    writer = accepting.size === 1 ? nodes.find(({ id }) => accepting.has(id)) : undefined;
    return writer?.id;
  };
}
