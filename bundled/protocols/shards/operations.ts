import type { Reply, Request, Step, Value } from '../../../core/protocol/protocol.ts';
import { hashOf } from '../placement/hash.ts';
import { expectedVersions, startPrepare } from './two-phase-commit.ts';
import { callShard, scheduleTickBy } from './call.ts';
import { startSnapshotRead } from './snapshot-read.ts';
import { createPart } from './part.ts';
import { splitByShard } from './split-by-shard.ts';
import { shardOf } from './shard-of.ts';
import { type RetryReason, type Operation, type ShardPart, type StepContext } from './state.ts';

/** Starts a client request, or rejects it if it is unsupported or the node is overloaded. */
export function startOperation(context: StepContext, id: number, request: Request): void {
  const { state, nowMs } = context;
  const steps = requestSteps(request);
  if (steps === null) {
    reply(context, id, { kind: 'refused', reason: 'unsupported' });
    return;
  }
  if (state.operations.size >= state.settings.maxPending) {
    reply(context, id, { kind: 'refused', reason: 'overloaded' });
    return;
  }
  const deadlineMs = nowMs + state.settings.requestTimeoutMs;
  const operation: Operation = {
    id,
    request,
    steps,
    deadlineMs,
    values: [],
    versions: [],
    failures: 0,
    invalidatedReads: 0,
    retryReason: 'no-quorum',
    snapshotRead: null,
    attempt: null,
    minPrepareTimeoutMs: 0,
    retryAtMs: Infinity,
    isCanceled: false,
  };
  state.operations.set(id, operation);
  scheduleTickBy(context, deadlineMs);
  startAttempt(context, operation);
}

/**
 * Cancels a request. An attempt in flight may still take effect, but it is not retried, because
 * retries would pile up while a shard is unavailable.
 */
export function cancelOperation({ state }: StepContext, id: number): void {
  const operation = state.operations.get(id);
  if (operation !== undefined) operation.isCanceled = true;
}

function requestSteps(request: Request): readonly Step[] | null {
  switch (request.op) {
    case 'open-session':
    case 'members':
    case 'transfer':
    case 'lookup':
      return null;
    case 'get':
      return [request];
    case 'txn':
      return request.session === undefined ? request.steps : null;
    default:
      return request.session === undefined ? [request] : null;
  }
}

/**
 * Starts one attempt at a client operation: sends a single read to its shard, begins a lock-free
 * snapshot read, or executes the steps on the shards that own their keys.
 */
export function startAttempt(context: StepContext, operation: Operation): void {
  const { state } = context;
  const { id, request, steps } = operation;
  const { shards, isolation } = state.settings;
  operation.retryAtMs = Infinity;
  if (request.op === 'get') {
    const shard = shardOf(request.key, shards);
    callShard(context, shard, request, { kind: 'read', operation: id });
    return;
  }
  operation.versions.length = 0;
  const parts = splitByShard(steps, shards);
  const usesSnapshotRead = needsSnapshotRead(steps, parts.length > 1 && isolation === 'snapshot');
  if (usesSnapshotRead && operation.invalidatedReads < maxSnapshotReads)
    startSnapshotRead(context, operation);
  else executeParts(context, operation, parts);
}

/**
 * Snapshot reads that may be invalidated before the operation falls back to locks, which prevents
 * starvation.
 */
const maxSnapshotReads = 4;

/**
 * Read-only transactions need no locks. Under snapshot isolation, neither do keys that are only
 * read.
 */
function needsSnapshotRead(steps: readonly Step[], isSnapshot: boolean): boolean {
  const written = writtenKeys(steps);
  if (written.size === 0) return steps.length > 0;
  return isSnapshot && steps.some(({ key }) => !written.has(key));
}

function writtenKeys(steps: readonly Step[]): ReadonlySet<string> {
  return new Set(steps.filter(({ op }) => op !== 'get').map(({ key }) => key));
}

/**
 * Continues after the snapshot read: executes the writes, if any, provided that their keys are
 * unchanged.
 */
export function writeAfterSnapshotRead(context: StepContext, operation: Operation): void {
  const { steps } = operation;
  const written = writtenKeys(steps);
  const isWritten = (place: number): boolean => written.has(steps[place]?.key ?? '');
  if (written.size === 0) succeed(context, operation);
  else
    executeParts(context, operation, splitByShard(steps, context.state.settings.shards, isWritten));
}

/** Executes a single-shard transaction directly, and any other by two-phase commit. */
function executeParts(
  context: StepContext,
  operation: Operation,
  parts: readonly ShardPart[],
): void {
  const [only, second] = parts;
  if (only === undefined) succeed(context, operation);
  else if (second === undefined) {
    const role = { kind: 'alone', ...expectedVersions(operation, only) } as const;
    const call = { kind: 'alone', operation: operation.id, part: only } as const;
    callShard(context, only.shard, createPart(role, only.steps), call);
  } else startPrepare(context, operation, parts);
}

/**
 * Schedules a retry of an attempt that had no effect. No transaction waits while holding locks,
 * which prevents deadlock, and randomized backoff prevents livelock.
 */
export function scheduleRetry(
  context: StepContext,
  operation: Operation,
  reason: RetryReason,
): void {
  const { state, nowMs } = context;
  operation.failures += 1;
  operation.snapshotRead = null;
  operation.retryReason = reason;
  if (reason === 'locked') state.counters.conflicts += 1;
  const jitter = hashOf(`${state.life}/${++state.numbers}`) / 2 ** 53;
  operation.retryAtMs = nowMs + 1 + jitter * Math.min(4 * 2 ** operation.failures, maxBackoffMs);
  scheduleTickBy(context, operation.retryAtMs);
}

const maxBackoffMs = 100;

/** Replies with the results of a completed operation. */
export function succeed(context: StepContext, { id, request, values }: Operation): void {
  const value: Value | readonly Value[] = request.op === 'txn' ? values : (values[0] ?? null);
  reply(context, id, { kind: 'ok', value });
}

/** Replies to a client immediately: shard responses are already durable on a majority. */
export function reply({ state, effects }: StepContext, id: number, answer: Reply): void {
  state.operations.delete(id);
  effects.push({ kind: 'reply', id, reply: answer, early: true });
}
