import type { Node } from '../../../core/cluster/cluster.ts';
import { type FaultEvent, isFaultEvent } from '../../../core/history/event.ts';
import type { RunContext } from '../../run-context.ts';

/** Returns the time of the last fault event, and the highest ID of a fault. */
export function findLastFault({ recorder }: Pick<RunContext, 'recorder'>): {
  readonly timeNs: number;
  readonly maxId: number;
} {
  let timeNs = 0;
  let maxId = -1;
  for (const event of recorder.history().events()) {
    if (!isFaultEvent(event)) continue;
    timeNs = event.timeNs;
    maxId = Math.max(maxId, event.faultId);
  }
  return { timeNs, maxId };
}

/** Keeps a simulated node down during some work. The history has that as a kill after the main phase. */
export async function whileStopped<Result>(
  context: Pick<RunContext, 'test' | 'recorder'>,
  { node, why }: { readonly node: Node; readonly why: string },
  work: () => Promise<Result>,
): Promise<Result> {
  const faultId = Math.max(context.test.plan.faults.length, findLastFault(context).maxId + 1);
  const summary = `${node.id} killed ${why}`;
  const value = { variant: 'one', targets: [node.id], summary, data: {}, isCheck: true };
  const record = (phase: FaultEvent['phase']): void =>
    void context.recorder.fault({ fault: 'kill', faultId, phase, value });
  record('begin');
  await node.kill();
  record('active');
  try {
    return await work();
  } finally {
    record('heal');
    await node.start();
    record('end');
  }
}
