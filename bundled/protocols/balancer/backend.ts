import type { NodeId } from '../../../core/cluster/node-id.ts';
import { adoptDrain } from './drain.ts';
import type { AddRequest, BackendRequest } from './messages.ts';
import { sendResponse } from './send.ts';
import type { BalancerState, StepContext } from './state.ts';
import { type BackendRecord, executeOnce, createSnapshot } from './backend-data.ts';

/** Handles a request to this backend from any balancer, including the one on this node. */
export function handleBackendRequest(
  context: StepContext,
  from: NodeId,
  request: BackendRequest,
): void {
  const { life, id } = request;
  switch (request.kind) {
    case 'check':
      adoptDrain(context.state, request.drain);
      sendResponse(context, from, { kind: 'well', life, id });
      return;
    case 'add':
      serveAdd(context, from, request);
      return;
    case 'ask': {
      const value = context.state.work.held.get(request.key) ?? null;
      sendResponse(context, from, { kind: 'told', life, id, value });
    }
  }
}

function serveAdd(context: StepContext, from: NodeId, add: AddRequest): void {
  const { life, id, key, value } = add;
  const outcome = executeOnce(context.state.work, add);
  if (outcome === 'late') return;
  if (outcome === 'new') persistRecord(context, [life, id, key, value]);
  sendResponse(context, from, { kind: 'added', life, id });
}

/** Appends a record to the backend's log, or compacts the log if a snapshot is due. */
export function persistRecord({ state, effects }: StepContext, record: BackendRecord): void {
  state.persists += 1;
  state.sinceSnapshot += 1;
  if (!isSnapshotDue(state)) {
    effects.push({ kind: 'persist', records: [record] });
    return;
  }
  effects.push({ kind: 'compact', snapshot: createSnapshot(state.work, state.drain), records: [] });
  state.sinceSnapshot = 0;
  state.counters.snapshotsTaken += 1;
}

/**
 * A snapshot costs time proportional to the stored data, so a proportional number of records must
 * be written between snapshots.
 */
function isSnapshotDue({ sinceSnapshot, settings, work }: BalancerState): boolean {
  return sinceSnapshot >= Math.max(settings.snapshotEntries, work.count / 2);
}
