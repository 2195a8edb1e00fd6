// Decides whether a process has stopped serving on purpose after a failed call.
//
// A careful program answers each request with an error from then on. A program whose error path has
// leaked a lock, or ended the thread that writes, answers nothing. The two are told apart by the time
// that a failure takes, and not by its words: a client or a proxy may turn a hang into any error.
import type { Node } from '../../../core/cluster/cluster.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { statusDeadlineMs } from '../../../core/cluster/node-status.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../../core/history/event.ts';
import { isError } from '../../../core/history/reason.ts';
import type { ResponsesAfterDiskError } from '../../findings/observation.ts';
import type { LongWait, RunContext } from '../../run-context.ts';
import { classifyMessage } from '../../../diagnosis/failure-kind.ts';
import { maxPromptNs } from '../node-service.ts';

/** A request that was not served. */
export interface FailedRequest {
  readonly durationNs: number;
  /** Whether it ended after the last fault event, so that no other fault can explain it. */
  readonly isRecent: boolean;
  /** Whether nodes gave this error before any fault too, as followers do. */
  readonly isUsual: boolean;
}

/** Says how a node has responded since a call of its process first failed. */
export async function examineResponses(
  context: RunContext,
  node: Node,
  { failedUpdateNs }: Pick<LongWait, 'failedUpdateNs'>,
): Promise<ResponsesAfterDiskError> {
  const { test, recorder, workers } = context;
  // A node without clients, such as a database, shows in the responses of those in front of it.
  const nodes = workers.nodes.includes(node.id) ? [node.id] : workers.nodes;
  const hangNs = Math.min(maxPromptNs, test.plan.timeoutMs * 1e6);
  if (nodes.some((id) => (failedUpdateNs.get(id) ?? 0) >= hangNs)) return 'hangs';
  const sinceNs = recorder.nowNs() - (node.getStart?.()?.firstFailedCallAgoMs ?? 0) * 1e6;
  const failures = [
    ...listLastFailures(recorder.history().events(), nodes, sinceNs),
    ...(await askForStatus(context, node)),
  ];
  return classifyFailures(failures, hangNs);
}

/** Older failures count only if there is no other, as when the recovery check has sent no operation yet. */
export function classifyFailures(
  failures: readonly FailedRequest[],
  hangNs: number,
): ResponsesAfterDiskError {
  const telling = failures.filter(({ durationNs, isUsual }) => durationNs >= hangNs || !isUsual);
  const recent = telling.filter(({ isRecent }) => isRecent);
  const evidence = recent.length > 0 ? recent : telling;
  if (evidence.some(({ durationNs }) => durationNs >= hangNs)) return 'hangs';
  return evidence.length > 0 ? 'errors' : 'as-usual';
}

/** Lists the last operation of each kind on each of these nodes, if it failed after `sinceNs`. */
export function listLastFailures(
  events: Iterable<HistoryEvent>,
  nodes: readonly NodeId[],
  sinceNs: number,
): FailedRequest[] {
  const invokedNs = new Map<number, number>();
  const usualErrors = new Set<string>();
  const last = new Map<string, { readonly event: OpEvent; readonly durationNs: number }>();
  let lastFaultNs: number | undefined;
  for (const event of events) {
    if (isFaultEvent(event)) {
      lastFaultNs = event.timeNs;
    } else if (event.phase === 'invoke') {
      invokedNs.set(event.process, event.timeNs);
    } else if (lastFaultNs === undefined) {
      if (isError(event)) usualErrors.add(classifyMessage(event.error ?? ''));
    } else if (event.timeNs >= sinceNs && nodes.includes(event.node ?? '')) {
      const durationNs = event.timeNs - (invokedNs.get(event.process) ?? event.timeNs);
      last.set(`${event.node} ${event.op}`, { event, durationNs });
    }
  }
  return [...last.values()].flatMap(({ event, durationNs }): FailedRequest | [] => {
    if (event.phase === 'invoke' || !isError(event)) return [];
    const { error = '', timeNs } = event;
    const isUsual = usualErrors.has(classifyMessage(error));
    return { durationNs, isRecent: timeNs > (lastFaultNs ?? 0), isUsual };
  });
}

/** A node that is not ready gets no operations, so its status is then the only recent response. */
async function askForStatus(
  { observer, recorder }: RunContext,
  node: Node,
): Promise<FailedRequest[]> {
  const startNs = recorder.nowNs();
  if ((await observer.ask(node).catch(() => null)) !== null) return [];
  const elapsedNs = recorder.nowNs() - startNs;
  // The request has a shorter deadline than an operation, and nothing shows when it would have ended.
  const durationNs = elapsedNs >= statusDeadlineMs * 1e6 ? Infinity : elapsedNs;
  return [{ durationNs, isRecent: true, isUsual: false }];
}
