import type { Reply, Value } from '../../../core/protocol/protocol.ts';
import {
  propagateCommit,
  requestCommit,
  abandonAttempt,
  prepareOthers,
} from './two-phase-commit.ts';
import { adaptTimeout } from './call.ts';
import { abortLatePrepare, handleOutcomeResponse } from './resolution.ts';
import type { ShardResponse } from './groups.ts';
import { recordRead } from './snapshot-read.ts';
import { reply, succeed, scheduleRetry, writeAfterSnapshotRead } from './operations.ts';
import type { Attempt, Operation, ShardPart, StepContext } from './state.ts';

/** Handles a shard's response to a call. */
export function handleShardResponse(
  context: StepContext,
  { id, reply: response }: ShardResponse,
): void {
  const { state } = context;
  const pending = state.calls.get(id);
  if (pending === undefined) return;
  const { call } = pending;
  state.calls.delete(id);
  adaptTimeout(context, pending, response);
  if (call.kind === 'end') {
    handleOutcomeResponse(context, call, response);
    return;
  }
  if (call.kind === 'late') {
    // The shard may have received the abort before the prepare.
    if (responseStatus(response) === 'prepared') abortLatePrepare(context, call);
    return;
  }
  const operation = state.operations.get(call.operation);
  if (operation === undefined) return;
  if (call.kind === 'read') {
    // Reads are safe to retry.
    const read = parseRead(response);
    if (read !== null) reply(context, operation.id, { kind: 'ok', value: read.value });
    else retryOrReply(context, operation, response);
  } else if (call.kind === 'snapshot-read') {
    if (operation.snapshotRead?.id === call.readId)
      handleSnapshotRead(context, operation, call.key, response);
  } else if (call.kind === 'alone') {
    handleSingleShardResponse(context, operation, call.part, response);
  } else if (operation.attempt?.id === call.attempt) {
    const { attempt } = operation;
    if (call.kind === 'commit') handleCommitResponse(context, operation, attempt, response);
    else handlePrepareResponse(context, { operation, attempt, part: call.part }, response);
  }
}

/** Returns the status string that precedes the values in a shard's response. */
function responseStatus(response: Reply): Value | undefined {
  return response.kind === 'ok' && Array.isArray(response.value)
    ? (response.value as readonly Value[])[0]
    : undefined;
}

/** Parses the response to a read. Returns null if the read did not succeed. */
function parseRead(response: Reply): { readonly value: Value; readonly version: number } | null {
  if (response.kind !== 'ok' || responseStatus(response) !== 'read') return null;
  const [, value = null, version] = response.value as readonly Value[];
  return { value, version: Number(version) };
}

function handleSnapshotRead(
  context: StepContext,
  operation: Operation,
  key: string,
  response: Reply,
): void {
  const read = parseRead(response);
  if (read === null) {
    retryOrReply(context, operation, response);
    return;
  }
  const progress = recordRead(context, operation, { key, ...read });
  if (progress === 'changed') retryAfterChange(context, operation);
  else if (progress === 'done') writeAfterSnapshotRead(context, operation);
}

function retryAfterChange(context: StepContext, operation: Operation): void {
  operation.invalidatedReads += 1;
  scheduleRetry(context, operation, 'locked');
}

function handleSingleShardResponse(
  context: StepContext,
  operation: Operation,
  part: ShardPart,
  response: Reply,
): void {
  const status = responseStatus(response);
  if (status === 'done') {
    storeResults(operation, part, response);
    succeed(context, operation);
  } else if (response.kind === 'unknown') reply(context, operation.id, response);
  else retryOrReply(context, operation, response);
}

/** Retries after a transient failure. A permanent rejection goes to the client. */
function retryOrReply(context: StepContext, operation: Operation, response: Reply): void {
  if (responseStatus(response) === 'changed') retryAfterChange(context, operation);
  else if (response.kind === 'ok') scheduleRetry(context, operation, 'locked');
  else if (response.kind === 'unknown') scheduleRetry(context, operation, 'no-quorum');
  else if (response.reason === 'not-leader') scheduleRetry(context, operation, response.reason);
  else reply(context, operation.id, response);
}

/** Stores the results of a part's steps in the operation. */
function storeResults({ values }: Operation, { stepIndexes }: ShardPart, response: Reply): void {
  if (response.kind !== 'ok') return;
  const [, ...results] = response.value as readonly Value[];
  for (const [at, place] of stepIndexes.entries()) values[place] = results[at] ?? null;
}

function handlePrepareResponse(
  context: StepContext,
  {
    operation,
    attempt,
    part,
  }: { readonly operation: Operation; readonly attempt: Attempt; readonly part: ShardPart },
  response: Reply,
): void {
  const status = responseStatus(response);
  if (status === 'prepared') {
    storeResults(operation, part, response);
    attempt.awaited.delete(part.shard);
    if (attempt.awaited.size === 0) requestCommit(context, operation, attempt);
    else if (part.shard === attempt.home) prepareOthers(context, operation, attempt);
    return;
  }
  abandonAttempt(context, operation);
  // The transaction can no longer commit, so a retry is safe even if the prepare was indeterminate.
  retryOrReply(context, operation, response);
}

function handleCommitResponse(
  context: StepContext,
  operation: Operation,
  attempt: Attempt,
  response: Reply,
): void {
  const status = responseStatus(response);
  if (status === 'committed') {
    operation.attempt = null;
    propagateCommit(context, attempt);
    succeed(context, operation);
  } else if (response.kind === 'unknown') {
    attempt.doubts += 1;
    context.state.counters.doubts += 1;
    requestCommit(context, operation, attempt);
  } else if (attempt.doubts > 0) {
    // It may have been committed, applied on all shards and forgotten.
    abandonAttempt(context, operation);
    const reason = 'its shard no longer knows whether it was committed';
    reply(context, operation.id, { kind: 'unknown', reason });
  } else {
    abandonAttempt(context, operation);
    retryOrReply(context, operation, response);
  }
}
