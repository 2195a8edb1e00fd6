import type { Node } from '../../../core/cluster/cluster.ts';
import type { FaultEvent } from '../../../core/history/event.ts';
import type { RunContext } from '../../run-context.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { listLinksOf } from '../../measure-cluster.ts';
import { listFaultWindows } from '../../faults/fault-windows.ts';
import { listFaultEvents } from '../../../core/history/read-history.ts';

/** Returns the time of the last fault event, and the highest ID of a fault. */
export function findLastFault({ recorder }: Pick<RunContext, 'recorder'>): {
  readonly timeNs: number;
  readonly maxId: number;
} {
  let timeNs = 0;
  let maxId = -1;
  for (const event of listFaultEvents(recorder.history())) {
    timeNs = event.timeNs;
    maxId = Math.max(maxId, event.faultId);
  }
  return { timeNs, maxId };
}

type Context = Pick<RunContext, 'test' | 'recorder'>;

/** A fault that the recovery check injects. The history has it after the main phase. */
interface CheckFault {
  readonly fault: string;
  readonly variant: string;
  readonly target: NodeId;
  readonly summary: string;
  readonly inject: () => Promise<unknown>;
  readonly heal: () => Promise<unknown>;
}

/** Keeps a simulated node down during some work. */
export function whileStopped<Result>(
  context: Context,
  { node, why }: { readonly node: Node; readonly why: string },
  work: () => Promise<Result>,
): Promise<Result> {
  const kill = {
    fault: 'kill',
    variant: 'one',
    target: node.id,
    summary: `${node.id} killed ${why}`,
    inject: () => node.kill(),
    heal: () => node.start(),
  };
  return duringFault(context, kill, work);
}

/** Whether `whileStopped` keeps a node down now. Its restart would end that experiment, and cure the outage. */
export function isStoppedForCheck({ recorder }: Pick<RunContext, 'recorder'>, node: Node): boolean {
  return listFaultWindows(recorder.history()).some(
    ({ fault, isCheck, targets, healNs }) =>
      fault === 'kill' && isCheck === true && healNs === undefined && targets.includes(node.id),
  );
}

/** Cuts a simulated node off from all others during some work. */
export function whileIsolated<Result>(
  context: Context & Pick<RunContext, 'cluster'>,
  { node, why }: { readonly node: NodeId; readonly why: string },
  work: () => Promise<Result>,
): Promise<Result> {
  const { network, nodes } = context.cluster;
  const partition = {
    fault: 'partition',
    variant: 'isolate-leader',
    target: node,
    summary: `${node} isolated ${why}`,
    inject: () => network.apply({ cut: listLinksOf(node, nodes) }),
    heal: () => network.apply({ cut: [] }),
  };
  return duringFault(context, partition, work);
}

async function duringFault<Result>(
  context: Context,
  { fault, variant, target, summary, inject, heal }: CheckFault,
  work: () => Promise<Result>,
): Promise<Result> {
  const faultId = Math.max(context.test.plan.faults.length, findLastFault(context).maxId + 1);
  const value = { variant, targets: [target], summary, data: {}, isCheck: true };
  const record = (phase: FaultEvent['phase']): void =>
    void context.recorder.fault({ fault, faultId, phase, value });
  record('begin');
  await inject();
  record('active');
  try {
    return await work();
  } finally {
    record('heal');
    await heal();
    record('end');
  }
}
