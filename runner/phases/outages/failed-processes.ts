// Restarts the processes in which a fault has made a call fail, if their cluster does not recover.
//
// After a failed write or sync, a careful program refuses requests until it is restarted, so waiting
// would only blame it for that care. Any other process gets the whole wait first, because it may be
// retrying the call. Its stacks are then read before the restart destroys them.
import type { Node } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { restartsNodes } from '../../../core/faults/nemesis.ts';
import { signatures } from '../../../core/verdict/signatures.ts';
import { mustSurviveDisk } from '../../findings/judge.ts';
import type { ObservedOutage, OutageAfterDiskError } from '../../findings/observation.ts';
import type { LongWait, RunContext } from '../../run-context.ts';
import { mayLoseNodes } from '../readiness.ts';
import { collectEvidence, describeDeadlock } from './evidence.ts';
import { isStoppedForCheck, whileStopped } from './late-faults.ts';
import { examineResponses } from './refusals.ts';

const restartDowntimeMs = 200;

interface FailedProcess extends Pick<OutageAfterDiskError, 'responses'> {
  readonly node: Node;
}

/** Returns an outage for each process that needed a restart, whether or not it could get one. */
export async function restartFailedProcesses(
  context: RunContext,
  wait: Pick<LongWait, 'isOver' | 'failedUpdateNs'>,
): Promise<ObservedOutage[]> {
  const failed = context.cluster.nodes.filter(
    (node) => node.getStart?.()?.failedCall !== undefined && !isStoppedForCheck(context, node),
  );
  if (failed.length === 0 || (mustSurviveDisk(context.test) && !mayLoseNodes(context))) return [];
  // A restart changes what the other nodes respond, so all are examined first.
  const examined: FailedProcess[] = [];
  for (const node of failed)
    examined.push({ node, responses: await examineResponses(context, node, wait) });
  const refusing = examined.filter(({ responses }) => responses === 'errors');
  // The wait may have ended during that examination, so it is asked only now.
  const outages = new Map<Node, ObservedOutage>();
  for (const each of refusing.length === 0 && wait.isOver ? examined : refusing)
    outages.set(each.node, await describeOutage(context, each));
  if (!expectsRestarts(context)) return [...outages.values()];
  const restarted: ObservedOutage[] = [];
  for (const [node, outage] of outages) {
    restarted.push({ ...outage, atNs: context.recorder.nowNs() });
    context.recoveryTimer?.discardCurrent();
    const stayDown = (): Promise<void> => context.test.clock.sleep(restartDowntimeMs);
    await whileStopped(context, { node, why: 'after a disk error' }, stayDown);
  }
  return restarted;
}

async function describeOutage(
  context: RunContext,
  { node, responses }: FailedProcess,
): Promise<ObservedOutage> {
  const { id } = node;
  const failedCall = node.getStart?.()?.failedCall ?? '';
  const wasRestarted = expectsRestarts(context);
  const form = 'after-disk-error';
  const seen: OutageAfterDiskError = { kind: 'outage', form, failedCall, responses, wasRestarted };
  if (responses === 'errors')
    return { ...describeRefusal(id, seen), atNs: context.recorder.nowNs() };
  const { stacks, deadlock, gaps } = await collectEvidence(context, {
    isLasting: true,
    nodes: [node],
  });
  const behavior = responses === 'hangs' ? 'its requests hung' : 'it gave no new error';
  const summary = `after a ${failedCall} on ${id}, the cluster did not recover, and ${behavior}`;
  return {
    node: id,
    atNs: context.recorder.nowNs(),
    seen: { ...seen, isDeadlock: deadlock !== undefined, gaps },
    ...(deadlock === undefined
      ? { signature: signatures.stuckAfterDiskError, summary }
      : describeDeadlock(deadlock, summary)),
    ...(stacks.length > 0 && { log: stacks }),
  };
}

function describeRefusal(node: NodeId, seen: OutageAfterDiskError): ObservedOutage {
  if (seen.wasRestarted) {
    const summary = `the cluster had not recovered by itself, so dtest restarted ${node}`;
    return { node, seen, signature: signatures.restartAfterDiskError, summary };
  }
  const summary = `the cluster did not recover by itself after a ${seen.failedCall} on ${node}`;
  return { node, seen, signature: signatures.stoppedAfterDiskError, summary };
}

/**
 * Whether the run shows that the program is meant to start on its old data: it reports a leader, or
 * some fault of the run restarts nodes. Otherwise a restart by dtest could cause a failure of its
 * own.
 */
function expectsRestarts({ test: { system, nemeses } }: RunContext): boolean {
  return system.driver.reportsLeader === true || [...nemeses.values()].some(restartsNodes);
}
