import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { AppliedEntry } from '../consensus.ts';
import { type Ballot, compareBallots, isSameBallot } from './ballot.ts';
import { isReconfiguration, noteChosen } from './membership.ts';
import type { MessageOf } from './messages.ts';
import { applyRecord } from './records.ts';
import { entryAt } from './slot-log.ts';
import { type StepContext, persist, sendEarly } from './step-context.ts';

/**
 * Records a leader's announcement that slots up to `chosen` are chosen (Paxos Made Simple §2.3,
 * distinguished learner). The announcement of the highest ballot is kept, because the values may
 * arrive later.
 */
export function learnChosenPrefix(context: StepContext, ballot: Ballot, chosen: number): void {
  const { state } = context;
  const order = compareBallots(ballot, state.heard.ballot);
  if (order > 0 || (order === 0 && chosen > state.heard.chosen)) state.heard = { ballot, chosen };
  advanceChosenPrefix(context);
}

/**
 * Extends the chosen prefix. An announced slot holds the chosen value locally if it was accepted in
 * the leader's ballot, which has one value per slot. A value from any other ballot proves nothing,
 * so the chosen one must be fetched.
 */
export function advanceChosenPrefix(context: StepContext): void {
  const { state } = context;
  const { ballot, chosen } = state.heard;
  while (state.chosen < chosen) {
    const entry = entryAt(state.log, state.chosen + 1);
    if (entry === undefined || !isSameBallot(entry.ballot, ballot)) break;
    state.chosen += 1;
  }
  applyChosen(context);
  if (state.chosen < chosen) requestCatchUp(context, ballot.node, chosen);
}

/** Applies chosen slots in order, without gaps (Made Moderately Complex §2, `perform`). */
export function applyChosen({ state, effects }: StepContext): void {
  if (state.applied === state.chosen) return;
  const entries: AppliedEntry[] = [];
  while (state.applied < state.chosen) {
    const index = state.applied + 1;
    const entry = entryAt(state.log, index);
    if (entry === undefined) throw new Error(`expected chosen slot ${index} to have an entry`);
    const { command } = entry;
    noteChosen(state, { slot: index, command, alpha: state.settings.alpha });
    const isInternal = isReconfiguration(command);
    entries.push({ index, term: entry.ballot.round, command: isInternal ? null : command });
    state.applied = index;
  }
  effects.push({ kind: 'apply', entries });
}

/**
 * Requests the chosen values up to `target`, one request at a time and with retries. It keeps using
 * the same source, because two sources would keep restarting each other's snapshot, but it prefers
 * the leader.
 */
export function requestCatchUp(context: StepContext, from: NodeId, target: number): void {
  const { state, nowMs } = context;
  if (state.role.kind === 'leading' || target <= state.chosen) return;
  const before = state.catchUp;
  const keepsSource = before?.from === from || from !== state.leader;
  if (before !== undefined && keepsSource && nowMs < before.retryAtMs) {
    state.catchUp = { ...before, target: Math.max(target, before.target) };
    return;
  }
  state.catchUp = { from, target, retryAtMs: nowMs + state.settings.resendMs };
  state.counters.catchUps += 1;
  const { incoming } = state;
  const goesOn = incoming?.from === from && incoming.index > state.chosen;
  sendEarly(context, from, {
    kind: 'catch-up',
    from: state.chosen + 1,
    ...(goesOn ? { index: incoming.index, offset: incoming.received } : { index: 0, offset: 0 }),
  });
}

/** Sends the next catch-up request after a response, until the target is reached. */
export function continueCatchUp(context: StepContext): void {
  const { state } = context;
  const { catchUp } = state;
  state.catchUp = undefined;
  if (catchUp !== undefined) requestCatchUp(context, catchUp.from, catchUp.target);
}

/** Retries an overdue catch-up request to the leader, or abandons one to another node. */
export function retryCatchUp(context: StepContext): void {
  const { catchUp, leader } = context.state;
  if (catchUp === undefined || context.nowMs < catchUp.retryAtMs) return;
  // Give up on a non-leader. A candidate finds other sources when it requests promises.
  if (catchUp.from === leader) continueCatchUp(context);
  else context.state.catchUp = undefined;
}

/**
 * Stores chosen values from a catch-up response. A leader ignores them, because it learns by
 * counting votes.
 */
export function onChosen(context: StepContext, message: MessageOf<'chosen'>): void {
  const { state } = context;
  const known = state.chosen - message.from + 1;
  if (state.role.kind === 'leading' || known < 0 || known >= message.values.length) return;
  const from = state.chosen + 1;
  const record = { kind: 'learn', from, values: message.values.slice(known) } as const;
  applyRecord(state, record);
  persist(context, record);
  if (message.goesOn) waitForMore(context);
  advanceChosenPrefix(context);
  if (!message.goesOn) continueCatchUp(context);
}

/** Postpones the retry, because the rest of the response is in flight. */
function waitForMore({ state, nowMs }: StepContext): void {
  if (state.catchUp === undefined) return;
  state.catchUp = { ...state.catchUp, retryAtMs: nowMs + state.settings.resendMs };
}
