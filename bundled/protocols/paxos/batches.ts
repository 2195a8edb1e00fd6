import type { NodeId } from '../../../core/cluster/node-id.ts';
import { accept } from './acceptor.ts';
import { isSameBallot } from './ballot.ts';
import type { Batch, Leading } from './leading.ts';
import { applyChosen } from './learner.ts';
import { configurationAt, isQuorum, latestConfiguration } from './membership.ts';
import type { MessageOf } from './messages.ts';
import { findLastSlotOfPage } from './page.ts';
import { releaseReads } from './heartbeats.ts';
import type { PaxosState } from './state.ts';
import { type StepContext, sendEarly } from './step-context.ts';

/**
 * Phase 2a: sends queued proposals. They accumulate while the pipeline is full, so batches grow
 * with load.
 */
export function sendBatches(context: StepContext, role: Leading): void {
  const { state, nowMs } = context;
  const { maxBatch, pipeline } = state.settings;
  while (role.queue.length > 0 && role.batches.length < pipeline) {
    const from = role.nextSlot - role.queue.length;
    const reach = lastBatchableSlot(state, role, from);
    if (reach < from) return;
    const until = Math.min(reach, role.nextSlot - 1);
    const isNoOp = (slot: number): boolean => role.queue[slot - from] === null;
    const through = findLastSlotOfPage({ from, until, maxBatch, isNoOp });
    const commands = role.queue.splice(0, through - from + 1);
    const { ballot } = role;
    const message = { kind: 'accept', ballot, from, commands, chosen: state.chosen } as const;
    const configuration = configurationAt(state, from);
    const last = from + commands.length - 1;
    const batch: Batch = { message, last, configuration, votes: [], sentMs: nowMs };
    role.batches.push(batch);
    role.awaiting.push({ persist: accept(context, message), from });
    sendBatch(context, batch);
  }
}

/**
 * Returns the last slot that can share a batch with `from`. Returns 0 if `from` cannot be proposed
 * yet, because its configuration is unknown or too few of its members have promised.
 */
function lastBatchableSlot(state: PaxosState, { promises }: Leading, from: number): number {
  const limit = state.chosen + state.settings.alpha;
  if (from > limit || !isQuorum(configurationAt(state, from), promises.nodes)) return 0;
  const { from: after } = latestConfiguration(state);
  if (after <= from) return limit;
  const next = state.configurations.find((each) => each.from > from)?.from ?? after;
  return Math.min(limit, next - 1);
}

/** Resends the batches that are overdue for a quorum of responses. */
export function resendBatches(context: StepContext, role: Leading): void {
  const { state, nowMs } = context;
  for (const batch of role.batches) {
    if (nowMs - batch.sentMs < state.settings.resendMs) continue;
    state.counters.resends += 1;
    sendBatch(context, batch);
  }
}

/** Sent in parallel with the leader's disk write, because an `accept` does not depend on it. */
function sendBatch(context: StepContext, batch: Batch): void {
  batch.sentMs = context.nowMs;
  for (const node of batch.configuration.members) {
    if (node === context.state.self || batch.votes.includes(node)) continue;
    sendEarly(context, node, batch.message);
  }
}

/** Counts an acceptor's phase 2b vote, if this node still leads that ballot. */
export function onAccepted(
  context: StepContext,
  from: NodeId,
  message: MessageOf<'accepted'>,
): void {
  const { role } = context.state;
  if (role.kind !== 'leading' || !isSameBallot(role.ballot, message.ballot)) return;
  countVote(context, role, message.from, from);
}

/** Counts the leader's acceptance once it is durable, like any other. */
export function onAcceptPersisted(context: StepContext, role: Leading, number: number): void {
  const first = role.awaiting.findIndex(({ persist }) => persist > number);
  const durable = role.awaiting.splice(0, first < 0 ? role.awaiting.length : first);
  for (const { from } of durable) countVote(context, role, from, context.state.self);
}

/**
 * Counts a vote. A batch that a quorum has accepted is chosen regardless of earlier ones, but only
 * the gap-free prefix is applied and announced.
 */
function countVote(context: StepContext, role: Leading, from: number, voter: NodeId): void {
  const { state } = context;
  const batch = role.batches.find(({ message }) => message.from === from);
  if (batch === undefined || batch.votes.includes(voter)) return;
  batch.votes.push(voter);
  const open = role.batches.findIndex(
    ({ votes, configuration }) => !isQuorum(configuration, votes),
  );
  const decided = role.batches.splice(0, open < 0 ? role.batches.length : open);
  const last = decided.at(-1)?.last;
  if (last === undefined) return;
  state.chosen = last;
  applyChosen(context);
  sendBatches(context, role);
  releaseReads(context, role);
}
