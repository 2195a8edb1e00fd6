import type { RunContext } from '../run-context.ts';
import { mustServeEverything } from './final-checks/applicability.ts';

const pollIntervalMs = 1000;
/** Elections alone add this many entries between two polls. */
const maxIdleEntries = 2;
const maxDrainNs = 300e9;

/**
 * Waits, with idle clients, for as long as a bundled system in the simulator keeps applying entries,
 * and resolves with the nanoseconds that this took. Requests that have timed out stay in the log, so
 * clients that retry faster than the cluster commits can keep a correct one from ever responding.
 */
export async function drainBacklog({
  test,
  observer,
  earlyStop,
}: Pick<RunContext, 'test' | 'observer' | 'earlyStop'>): Promise<number> {
  if (!mustServeEverything(test)) return 0;
  const { clock } = test;
  const countApplied = async (): Promise<number> => {
    const { statuses } = await observer.look();
    return Math.max(...Object.values(statuses).map((status) => status?.appliedIndex ?? 0));
  };
  const startNs = clock.nowNs();
  let drainedNs = 0;
  let before = await countApplied();
  while (drainedNs < maxDrainNs && !earlyStop.violated()) {
    await clock.sleep(pollIntervalMs);
    const applied = await countApplied();
    if (applied - before <= maxIdleEntries) break;
    before = applied;
    drainedNs = clock.nowNs() - startNs;
  }
  return drainedNs;
}

/**
 * Returns whether a worker takes part in a turn of the resumed workload. Once a bundled system in the
 * simulator may be overloaded, the workers take turns in groups with one for each node. All of them
 * together could rebuild the backlog before the first response.
 */
export function chooseActiveWorkers(
  { test, workers }: Pick<RunContext, 'test' | 'workers'>,
  overloadedTurns: number,
): (worker: number) => boolean {
  if (overloadedTurns === 0 || !mustServeEverything(test)) return () => true;
  const size = workers.nodes.length;
  const group = (overloadedTurns - 1) % Math.ceil(test.plan.concurrency / size);
  return (worker) => Math.floor(worker / size) === group;
}
