import { recoverWithRestarts } from '../../faults/restarts.ts';
import type { RunContext } from '../../run-context.ts';
import { readKeysOnEveryNode } from '../key-reads.ts';
import { mustKeepData } from '../stored-data.ts';
import { whileStopped } from './late-faults.ts';
import type { OutageReport } from './report.ts';

/**
 * While a node without replicas is stopped, no other node can serve its keys. But a process that has survived
 * a failed call may serve from memory what its files lack, which shows only after its restart.
 */
export async function readAfterFailedCalls(context: RunContext): Promise<OutageReport | undefined> {
  const nodes = context.cluster.nodes.filter((node) => node.getStart?.()?.failedCall !== undefined);
  if (nodes.length === 0 || !(await mustKeepData(context))) return undefined;
  for (const node of nodes)
    await whileStopped(context, { node, why: 'after a disk error' }, () => Promise.resolve());
  const summary = await recoverWithRestarts(context);
  if (summary !== null) return { scope: 'cluster', summary };
  const { unread } = await readKeysOnEveryNode(context, { stage: 'recovery', retry: true });
  if (unread.length === 0) return undefined;
  return {
    scope: 'cluster',
    summary: `after a disk error and a restart, some keys could not be read (keys: ${unread.length})`,
  };
}
