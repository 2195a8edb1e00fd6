import type { NodeId } from '../../../core/cluster/node-id.ts';
import { type Ballot, compareBallots, isSameBallot } from './ballot.ts';
import { advanceChosenPrefix, learnChosenPrefix } from './learner.ts';
import type { MessageOf, SlotReport } from './messages.ts';
import { paginate } from './page.ts';
import { type PaxosRecord, applyRecord } from './records.ts';
import { resetElectionTimer } from './election-timeout.ts';
import { followLeader, updateHighestRound, stepDown } from './roles.ts';
import { type SlotLog, entryAt, lastSlot } from './slot-log.ts';
import type { PaxosState } from './state.ts';
import { type StepContext, persist, send, sendEarly } from './step-context.ts';

/** How far above its chosen prefix an acceptor accepts. This bounds the gaps that it must store. */
const maxSlotsAhead = 262_144;

/**
 * Responds to a probe, which asks whether this acceptor would promise but does not bind it. It
 * declines while it has a leader, so that a node that rejoins after a partition does not depose one
 * (like Raft's PreVote, Ongaro's dissertation §9.6).
 */
export function onProbe(context: StepContext, from: NodeId, message: MessageOf<'probe'>): void {
  const { state, nowMs } = context;
  const { ballot } = message;
  const lag = state.chosen - (message.from - 1);
  if (message.from <= state.log.base || lag > state.settings.window) {
    sendEarly(context, from, { kind: 'behind', ballot, chosen: state.chosen });
    return;
  }
  const granted =
    !hasCurrentLeader(state, nowMs) &&
    !isSendingPromise(state, nowMs) &&
    nowMs >= state.grantedUntilMs;
  sendEarly(context, from, { kind: 'probed', ballot, granted, promised: state.promised });
}

function hasCurrentLeader({ role, leader, heardMs, settings }: PaxosState, nowMs: number): boolean {
  return role.kind === 'leading' || (leader !== undefined && nowMs - heardMs < settings.electionMs);
}

/**
 * Returns whether this acceptor is in the middle of a multi-page promise. If that takes longer than
 * a timeout, two lagging candidates would otherwise preempt each other forever, while an up-to-date
 * node keeps waiting for both.
 */
function isSendingPromise({ told, settings }: PaxosState, nowMs: number): boolean {
  return nowMs - told.atMs < settings.electionMs;
}

/**
 * Phase 1b (Paxos Made Simple §2.2): promises to accept no lower ballot, and reports the accepted
 * values.
 */
export function onPrepare(context: StepContext, from: NodeId, message: MessageOf<'prepare'>): void {
  const { state, nowMs } = context;
  const { ballot } = message;
  const order = compareBallots(ballot, state.promised);
  if (order < 0) {
    reject(context, from, ballot);
    return;
  }
  // Compacted slots are chosen. Reporting them as empty would let another value be chosen (Made
  // Moderately Complex §4, garbage collection), so the candidate must catch up first.
  if (message.from <= state.log.base) {
    sendEarly(context, from, { kind: 'behind', ballot, chosen: state.chosen });
    return;
  }
  if (order > 0) {
    if (nowMs < state.grantedUntilMs && !isReleased(state, message)) return;
    promise(context, ballot);
    stepDown(context);
  } else resetElectionTimer(state, nowMs);
  const { log, settings } = state;
  const pages = paginate({
    from: message.from,
    until: lastSlot(log),
    maxBatch: settings.maxBatch,
    maxPages: settings.pipeline,
    isNoOp: (slot) => (entryAt(log, slot)?.command ?? null) === null,
  });
  // A candidate that repeats a request is making no progress, and must not block others.
  const hasProgressed = order > 0 || message.from > state.told.from;
  if (hasProgressed && pages.at(-1)?.next !== 0) state.told = { from: message.from, atMs: nowMs };
  for (const { through, ...page } of pages) {
    const reports = collectReports(log, page.from, through);
    send(context, from, { kind: 'promise', ballot, ...page, reports });
  }
}

/** Phase 2b: accepts a batch. The response is sent once the batch is durable. */
export function onAccept(context: StepContext, from: NodeId, message: MessageOf<'accept'>): void {
  const { state } = context;
  const { ballot } = message;
  if (compareBallots(ballot, state.promised) < 0) {
    reject(context, from, ballot);
    return;
  }
  followLeader(context, from, ballot);
  // Learn first, so that the accept record can carry the new chosen prefix.
  learnChosenPrefix(context, ballot, message.chosen);
  if (message.from + message.commands.length - 1 > state.chosen + maxSlotsAhead) return;
  accept(context, message);
  send(context, from, { kind: 'accepted', ballot, from: message.from });
  advanceChosenPrefix(context);
}

/** Handles a heartbeat, which also acts as a prepare: no lower ballot is accepted afterwards. */
export function onHeartbeat(
  context: StepContext,
  from: NodeId,
  message: MessageOf<'heartbeat'>,
): void {
  const { state, nowMs } = context;
  const { ballot, round } = message;
  if (compareBallots(ballot, state.promised) < 0) {
    reject(context, from, ballot);
    return;
  }
  followLeader(context, from, ballot);
  promise(context, ballot);
  if (state.settings.reads === 'lease') {
    state.grantedUntilMs = nowMs + state.settings.electionMs;
    state.grantedTo = ballot;
  }
  // The response states only that no higher ballot is promised, which is true whatever the disk
  // does.
  sendEarly(context, from, { kind: 'heard', ballot, round, chosen: state.chosen });
  learnChosenPrefix(context, ballot, message.chosen);
}

/** Returns whether the lease holder has released its lease by naming this candidate. */
function isReleased({ grantedTo }: PaxosState, { released }: MessageOf<'prepare'>): boolean {
  return grantedTo !== undefined && isSameBallot(grantedTo, released);
}

/**
 * Raises the promised ballot and persists it. Returns the sequence number of that disk write, or 0
 * if the promise was already that high.
 */
export function promise(context: StepContext, ballot: Ballot): number {
  updateHighestRound(context.state, ballot);
  if (compareBallots(ballot, context.state.promised) <= 0) return 0;
  return applyAndPersist(context, { kind: 'promise', ballot });
}

/**
 * Accepts and persists a batch of commands, which also promises its ballot. Returns the sequence
 * number of the disk write, or 0 if nothing had to be stored.
 */
export function accept(context: StepContext, message: MessageOf<'accept'>): number {
  const { state } = context;
  const { ballot, from, commands } = message;
  state.counters.accepts += commands.length;
  if (isStored(state, message)) return promise(context, ballot);
  return applyAndPersist(context, { kind: 'accept', ballot, from, commands, chosen: state.chosen });
}

function applyAndPersist(context: StepContext, change: PaxosRecord): number {
  applyRecord(context.state, change);
  return persist(context, change);
}

/**
 * Chosen slots count as stored: their value must be this one, and no later ballot can change it.
 */
function isStored(state: PaxosState, { ballot, from, commands }: MessageOf<'accept'>): boolean {
  for (let slot = Math.max(from, state.chosen + 1); slot < from + commands.length; slot++) {
    const entry = entryAt(state.log, slot);
    if (entry === undefined || !isSameBallot(entry.ballot, ballot)) return false;
  }
  return true;
}

function collectReports(log: SlotLog, from: number, through: number): SlotReport[] {
  const reports: SlotReport[] = [];
  for (let slot = from; slot <= through; slot++) {
    const entry = entryAt(log, slot);
    if (entry === undefined) continue;
    reports.push([slot, entry.ballot.round, entry.ballot.node, entry.command]);
  }
  return reports;
}

/**
 * Rejects a ballot. This is true even if the higher promise is not durable yet, so it is sent
 * early.
 */
function reject(context: StepContext, to: NodeId, ballot: Ballot): void {
  context.state.counters.rejects += 1;
  sendEarly(context, to, { kind: 'reject', ballot, promised: context.state.promised });
}
