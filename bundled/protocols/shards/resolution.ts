import type { Reply, Value } from '../../../core/protocol/protocol.ts';
import { callShard, scheduleTickBy } from './call.ts';
import { type TransactionOutcome, createPart } from './part.ts';
import type { Resolution, StepContext } from './state.ts';

/** Maximum outcomes per log entry. */
const maxOutcomesPerEntry = 256;

/** Delay before resending outcomes that a shard did not accept. */
const resendDelayMs = 20;

/**
 * Starts to deliver a transaction's outcome to its shards. Several nodes may do this concurrently,
 * because the home shard's log holds the decision, or makes it on the first inquiry.
 */
export function resolveTransaction(
  context: StepContext,
  { left, ...about }: Omit<Resolution, 'left'> & { readonly left: readonly number[] },
): void {
  const { resolutions } = context.state;
  const before = resolutions.get(about.id);
  // A resolution for all shards replaces one for a single shard.
  if (before !== undefined && (before.isForAll || !about.isForAll)) return;
  resolutions.set(about.id, { ...about, left: new Set(left) });
  sendOutcomes(context);
}

/**
 * Aborts the transaction on a shard that prepared after the coordinator had abandoned it before the
 * commit.
 */
export function abortLatePrepare(
  context: StepContext,
  { shard, attempt: id }: { readonly shard: number; readonly attempt: string },
): void {
  const before = context.state.resolutions.get(id);
  if (before === undefined) {
    resolveTransaction(context, {
      id,
      home: shard,
      outcome: 'abort',
      left: [shard],
      isForAll: true,
    });
  } else before.left.add(shard);
}

/** Sends each shard its pending outcomes, with at most one batch in flight per shard. */
export function sendOutcomes(context: StepContext): void {
  const { state } = context;
  state.resendOutcomesAtMs = Infinity;
  for (const shard of state.groups.keys()) {
    if (state.outcomesInFlight.has(shard)) continue;
    const told = pendingOutcomes(context, shard);
    if (told.length === 0) continue;
    state.outcomesInFlight.add(shard);
    callShard(context, shard, createPart({ kind: 'end', told }), { kind: 'end', shard, told });
  }
}

function pendingOutcomes({ state }: StepContext, shard: number): readonly TransactionOutcome[] {
  const told: TransactionOutcome[] = [];
  for (const { id, home, outcome, left } of state.resolutions.values()) {
    if (told.length === maxOutcomesPerEntry) break;
    // The inquiry is an abort request: the home shard either reports a commit or rules one out.
    if (outcome === 'unknown' && home === shard) told.push([id, 'abort']);
    else if (outcome !== 'unknown' && left.has(shard)) told.push([id, outcome]);
  }
  return told;
}

/** Handles a shard's response to commit and abort decisions. Schedules a resend if it failed. */
export function handleOutcomeResponse(
  context: StepContext,
  { shard, told }: { readonly shard: number; readonly told: readonly TransactionOutcome[] },
  reply: Reply,
): void {
  const { state, nowMs } = context;
  state.outcomesInFlight.delete(shard);
  if (reply.kind !== 'ok') {
    state.resendOutcomesAtMs = nowMs + resendDelayMs;
    scheduleTickBy(context, state.resendOutcomesAtMs);
    return;
  }
  const [, ...statuses] = reply.value as readonly Value[];
  for (const [at, [id, outcome]] of told.entries()) {
    const resolution = state.resolutions.get(id);
    if (resolution === undefined) continue;
    if (resolution.outcome === 'unknown') {
      resolution.outcome = statuses[at] === 'committed' ? 'commit' : 'abort';
    } else if (resolution.outcome === outcome) resolution.left.delete(shard);
    if (resolution.left.size === 0) finishResolution(context, resolution);
  }
  sendOutcomes(context);
}

function finishResolution({ state }: StepContext, resolution: Resolution): void {
  if (resolution.outcome === 'commit' && resolution.isForAll) {
    resolution.outcome = 'forget';
    resolution.left.add(resolution.home);
  } else {
    state.resolutions.delete(resolution.id);
  }
}
