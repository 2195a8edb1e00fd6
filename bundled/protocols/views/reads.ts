import type { NodeId } from '../../../core/cluster/node-id.ts';
import { mayAffectKey } from '../replica/command.ts';
import { isCaughtUp } from './commit.ts';
import { entriesBetween, lastIndexOf } from './log.ts';
import type { ConfirmRequest, ConfirmResponse } from './messages.ts';
import type { ReadState, ViewState } from './state.ts';
import { type StepContext, reject, sendEarly } from './step-context.ts';

/**
 * Handles a read. It may be served once every other member has confirmed the view after the read
 * arrived. The next view's primary is one of them or this node, so no later view can have accepted
 * a write by then.
 */
export function onRead(context: StepContext, id: number, key: string | undefined): void {
  const { state, topology } = context;
  const { view, self, reading, settings, commitIndex } = state;
  const reader = topology.reader(view, self);
  if (reader !== self) reject(context, id, 'not-leader', reader);
  else if (key !== undefined && context.nowMs < reading.leaseUntilMs && isClean(state, key)) {
    context.early.push({ kind: 'readable', id, index: commitIndex });
    state.counters.cleanReads += 1;
  } else if (reading.waiting.length >= settings.maxReads) reject(context, id, 'overloaded');
  else {
    reading.waiting.push({ id, round: reading.lastRound + 1 });
    state.hasDeferredWork = true;
  }
}

/** Whether members serve reads of clean keys alone (apportioned queries, as in CRAQ). */
function isApportioned({ settings }: ViewState): boolean {
  return settings.queries === 'any';
}

/**
 * Whether no uncommitted entry writes the key. Every committed entry was first in all members'
 * logs, so the applied value is then the latest (Terrace and Freedman 2009).
 */
function isClean(state: ViewState, key: string): boolean {
  const { log, commitIndex, agreedIndex, floorIndex } = state;
  if (agreedIndex === undefined || floorIndex === undefined || agreedIndex < floorIndex)
    return false;
  const inFlight = entriesBetween(log, commitIndex + 1, lastIndexOf(log));
  return !inFlight.some(({ command }) => mayAffectKey(command, key));
}

/**
 * Creates an empty read state. Rounds start at a random number, so that late responses to an
 * earlier incarnation do not match.
 */
export function initialReadState(lastRound: number): ReadState {
  return { waiting: [], lastRound, begun: [], confirmed: {}, index: 0, leaseUntilMs: -Infinity };
}

/** Starts a confirmation round for new reads, and releases the reads that are confirmed. */
export function serveReads(context: StepContext): void {
  const { state, early } = context;
  const { reading } = state;
  if ((reading.waiting.at(-1)?.round ?? 0) > reading.lastRound) beginRound(context);
  const round = confirmedRound(context);
  let answered = 0;
  for (const { id, round: own } of reading.waiting) {
    if (own > round) break;
    early.push({ kind: 'readable', id, index: reading.index });
    answered += 1;
  }
  if (answered > 0) reading.waiting.splice(0, answered);
}

function beginRound(context: StepContext): void {
  const { reading, counters } = context.state;
  reading.lastRound += 1;
  reading.begun = [...reading.begun.slice(-9), { round: reading.lastRound, atMs: context.nowMs }];
  counters.readRounds += 1;
  requestConfirmation(context);
}

/** Resends unanswered confirmation requests, or renews the lease. */
export function retryConfirmation(context: StepContext): void {
  const { state } = context;
  if (isApportioned(state) && state.view.members.includes(state.self)) beginRound(context);
  else if (state.reading.waiting.length > 0) requestConfirmation(context);
}

function requestConfirmation(context: StepContext): void {
  const { view, self, reading } = context.state;
  const { lastRound: round, confirmed } = reading;
  for (const node of view.members) {
    if (node === self || (confirmed[node] ?? 0) >= round) continue;
    sendEarly(context, node, { kind: 'ask', view: view.number, round });
  }
}

function confirmedRound({ state, topology }: StepContext): number {
  const { view, self, reading, settings } = state;
  if (topology.decider(view) === self) {
    const isAsync = settings.replication === 'async';
    if (!isAsync && !isCaughtUp(state)) return 0;
    reading.index = state.commitIndex;
    if (isAsync) return reading.lastRound;
  }
  return lastConfirmedByAll(state);
}

/** Returns the last round that all other members have confirmed. */
function lastConfirmedByAll({ view, self, reading }: ViewState): number {
  let round = reading.lastRound;
  for (const node of view.members) {
    if (node !== self) round = Math.min(round, reading.confirmed[node] ?? 0);
  }
  return round;
}

/**
 * Responds to a reader's request to confirm the view; the node that decides commits includes its
 * decided index, and does not respond until it has caught up. If all members serve reads
 * (apportioned queries), the response also grants a lease during which this node enters no other
 * view, so it is withheld while a new view is pending.
 */
export function onConfirmRequest(
  context: StepContext,
  from: NodeId,
  { round }: ConfirmRequest,
): void {
  const { state, topology, nowMs } = context;
  const { view, self, decidedIndex, register, settings } = state;
  if (topology.decider(view) === self && !isCaughtUp(state)) return;
  if (isApportioned(state)) {
    if (register.latest.number > view.number) return;
    state.promisedUntilMs = nowMs + settings.electionMs;
  }
  const message = { kind: 'confirm', view: view.number, round, index: decidedIndex } as const;
  sendEarly(context, from, message);
}

/** The fraction of a lease that is used, to allow for the combined clock drift of both nodes. */
const leaseSafetyFactor = 0.8;

/** Records a node's confirmation of the current view, which pending reads wait for. */
export function onConfirmResponse(
  { state, topology }: StepContext,
  from: NodeId,
  confirm: ConfirmResponse,
): void {
  const { reading, view, settings } = state;
  if (confirm.round > reading.lastRound) return;
  reading.confirmed[from] = Math.max(reading.confirmed[from] ?? 0, confirm.round);
  if (topology.decider(view) === from) reading.index = Math.max(reading.index, confirm.index);
  if (!isApportioned(state)) return;
  const round = lastConfirmedByAll(state);
  const last = reading.begun.findLast((each) => each.round <= round);
  if (last !== undefined)
    reading.leaseUntilMs = last.atMs + leaseSafetyFactor * settings.electionMs;
}
