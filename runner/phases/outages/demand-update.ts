import { isFaultEvent } from '../../../core/history/event.ts';
import { keysPerRun } from '../../clients/unused-keys.ts';
import type { RunContext } from '../../run-context.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { waitForStep } from '../wait.ts';
import { findLastFault } from './late-faults.ts';

const pauseMs = 500;
/** How long updates are tried after each pause of a long wait. */
const retryMs = 2000;
/** More than the attempts of the longest default wait. */
const keysPerStop = 2000;

/**
 * Sends updates through the other nodes until one is acknowledged. A cluster may still read although
 * it can no longer commit. Resolves with the last error, or with null if an update succeeded or none
 * can be demanded.
 *
 * The updates are not recorded, because checkers take the final reads for the end of the history.
 * Each has a key of its own from the end of the run's range, which no workload reaches.
 */
export async function demandUpdate(
  context: RunContext,
  without: readonly NodeId[],
  onFailure?: (node: NodeId) => void,
): Promise<string | null> {
  const { test, workers, earlyStop, recorder, longWait } = context;
  const { plan, workload } = test;
  const { probe } = workload;
  if (probe === undefined || !canDemandUpdate(context)) return null;
  const stops = findLastFault(context).maxId + 1 - plan.faults.length;
  const lastKey = keysPerRun - 1 - Math.max(0, stops) * keysPerStop;
  let sent = 0;
  const sendThroughEachNode = async (): Promise<string | null> => {
    const all = Array.from(
      { length: Math.min(plan.concurrency, workers.nodes.length) },
      (_, at) => at,
    );
    const leaders = context.observer.leaders();
    const errors = new Map<NodeId, string>();
    for (const worker of all.filter((each) => !without.includes(workers.nodeOf(each)))) {
      const node = workers.nodeOf(worker);
      const { write } = probe(lastKey - (sent++ % keysPerStop), 1);
      const sentNs = recorder.nowNs();
      // A failed read of the key would keep the update from being sent. Simulated data needs no such care.
      const outcome = await workers.send(worker, write, { isUnguarded: true });
      if (outcome.phase === 'ok') return null;
      longWait?.failedUpdateNs.set(node, recorder.nowNs() - sentNs);
      onFailure?.(node);
      errors.set(node, `${node}: ${outcome.error}`);
    }
    await workers.extendTimeout();
    await workers.rotate();
    // A follower may only say that it does not lead.
    return errors.get(leaders[0] ?? '') ?? [...errors.values()].at(-1) ?? 'no node has clients';
  };
  const error = await waitForStep(context, {
    findMissing: sendThroughEachNode,
    toShortfall: () => ({
      scope: 'cluster',
      what: `no update succeeded without ${without.join(', ')}`,
    }),
    pause: pauseMs,
    retryMs,
    isCheap: true,
    signal: earlyStop.signal,
  });
  longWait?.failedUpdateNs.clear();
  return earlyStop.signal.aborted ? null : error;
}

/** Whether the workload has an update for an unused key, of a kind that has succeeded in this run. */
export function canDemandUpdate({ test, start, recorder }: RunContext): boolean {
  const op = test.workload.probe?.(0, 0).write.op;
  if (op === undefined || start.ignoresKeys) return false;
  for (const event of recorder.history().events()) {
    if (!isFaultEvent(event) && event.op === op && event.phase === 'ok') return true;
  }
  return false;
}
