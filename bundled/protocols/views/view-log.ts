import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ProtocolStatus, RoleInfo } from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { readSettings } from '../../../core/options/settings.ts';
import type { Command, Consensus, ConsensusInput, ConsensusOptions } from '../consensus.ts';
import { onPersisted, raft } from '../raft/raft.ts';
import type { Topology } from './topology.ts';
import {
  commitMatchedEntries,
  advanceCommit,
  isPrimary,
  onDecided,
  sendDecided,
} from './commit.ts';
import {
  replicateLog,
  initDownstream,
  onAppendRejection,
  onAppendAck,
  onSnapshotReply,
} from './send-log.ts';
import { isViewMessage } from './is-message.ts';
import {
  onRegisterPersisted,
  openRegister,
  stepRegister,
  tickRegister,
  compactRegister,
} from './view-register.ts';
import { appendAt, lastIndexOf, viewAt } from './log.ts';
import type { InViewMessage, ViewMessage } from './messages.ts';
import {
  serveReads,
  retryConfirmation,
  initialReadState,
  onConfirmRequest,
  onConfirmResponse,
  onRead,
} from './reads.ts';
import { recover } from './records.ts';
import { allViewSettings } from './settings.ts';
import { type ViewState, zeroCounters } from './state.ts';
import { onCompact, onAppendRequest, onSnapshotChunk } from './receive-log.ts';
import {
  type StepContext,
  type ViewEffect,
  markUnwritten,
  createStepContext,
  finishStep,
  reject,
} from './step-context.ts';
import { onReport, reportOrManage } from './view-manager.ts';

/**
 * Creates a view-based replicated log. The first member of a view, the primary, appends to it. A
 * command commits when every member has it, and unresponsive members are removed. Any up-to-date
 * member can therefore start the next view alone, provided that a majority of all nodes is
 * available to register it.
 */
export function createViewLog(topology: Topology): Consensus<ViewState, ViewMessage> {
  return {
    name: topology.name,
    commitsElsewhere: topology.commitsElsewhere === true,
    init: (options) => init(topology, options),
    step: (state, input, nowMs) => step(createStepContext(topology, state, nowMs), input),
    wakeAt({ hasDeferredWork, heartbeatAtMs, register }) {
      return hasDeferredWork ? -Infinity : Math.min(heartbeatAtMs, raft.wakeAt(register.raft));
    },
    status: statusOf,
    counters: ({ counters }) => ({ ...counters }),
    standing: currentRole,
    isMessage: isViewMessage,
  };
}

function init(topology: Topology, options: ConsensusOptions): ViewState {
  const { self, nodes, durable, nowMs } = options;
  const { view, log, kept } = recover(durable);
  const index = durable.snapshot?.index ?? 0;
  const lastIndex = lastIndexOf(log);
  const settings = readSettings(allViewSettings, options.settings);
  return {
    self,
    nodes,
    settings,
    register: openRegister(options, kept),
    view,
    startedIn: view.number,
    log,
    snapshot: durable.snapshot,
    agreedIndex: undefined,
    floorIndex: undefined,
    // Committed entries of other views are covered by the primary's log.
    ownFloorIndex: viewAt(log, lastIndex) === view.number ? lastIndex : 0,
    decidedIndex: 0,
    deciderHeardMs: nowMs,
    commitIndex: index,
    appliedIndex: index,
    disk: {
      written: 0,
      synced: 0,
      enteredIn: 0,
      durableIndex: lastIndex,
      pending: [],
      unwrittenFrom: Infinity,
    },
    downstream: initDownstream(topology, { view, self, nodes, log }, nowMs),
    incoming: undefined,
    reading: initialReadState(initialReadRound(options)),
    promisedUntilMs: settings.queries === 'any' ? nowMs + settings.electionMs : -Infinity,
    heartbeatAtMs: nowMs,
    hasDeferredWork: false,
    counters: zeroCounters(),
  };
}

function initialReadRound({ self, seed, nowMs, durable }: ConsensusOptions): number {
  const life = `rounds of ${self} at ${nowMs} after ${durable.records.length} records`;
  return rngOf(seed, life).int(0, 2 ** 40);
}

function step(context: StepContext, input: ConsensusInput<ViewMessage>): ViewEffect[] {
  const { state } = context;
  handleInput(context, input);
  // Defer the work, so that concurrent proposals and reads share one write, one message per node
  // and one round.
  if (input.kind === 'propose' || input.kind === 'read') return context.early;
  const hasNewView = state.register.latest.number > state.view.number;
  if (hasNewView && context.nowMs >= state.promisedUntilMs) enterView(context);
  advanceCommit(context);
  commitMatchedEntries(state);
  serveReads(context);
  replicateLog(context);
  return finishStep(context);
}

function handleInput(context: StepContext, input: ConsensusInput<ViewMessage>): void {
  switch (input.kind) {
    case 'tick':
      context.state.hasDeferredWork = false;
      if (context.nowMs >= context.state.heartbeatAtMs) heartbeat(context);
      // Runs after the view manager's proposal, because Raft needs a tick to process it.
      tickRegister(context);
      return;
    case 'message':
      receive(context, input.from, input.message);
      return;
    case 'propose':
      propose(context, input.id, input.command);
      return;
    case 'read':
      onRead(context, input.id, input.key);
      return;
    case 'administer': {
      const reply = { kind: 'refused', reason: 'impossible' } as const;
      context.early.push({ kind: 'administered', id: input.id, reply });
      return;
    }
    case 'persisted':
      onPersisted(context.state.disk, input.number);
      onRegisterPersisted(context, input.number);
      return;
    case 'compact':
      onCompact(context, input.index, input.machine);
  }
}

/** Sends the periodic messages: the report to the view manager, and retransmissions. */
function heartbeat(context: StepContext): void {
  const { state, nowMs, topology } = context;
  const { view, self, nodes } = state;
  state.heartbeatAtMs = nowMs + state.settings.heartbeatMs;
  reportOrManage(context);
  compactRegister(context);
  retryConfirmation(context);
  if (topology.decider(view) !== self) return;
  for (const node of nodes) if (node !== self) sendDecided(context, node);
}

/** Enters the latest registered view. The node never again sends messages of an earlier one. */
function enterView(context: StepContext): void {
  const { state } = context;
  const { register, reading, log } = state;
  const { number, members } = register.latest;
  state.view = { number, members };
  state.counters.viewsEntered += 1;
  context.hasEntered = true;
  state.disk.enteredIn = state.disk.written + 1;
  const lastIndex = lastIndexOf(log);
  const known = isPrimary(state) ? lastIndex : undefined;
  state.agreedIndex = known;
  state.floorIndex = known;
  state.ownFloorIndex = 0;
  state.decidedIndex = 0;
  state.deciderHeardMs = context.nowMs;
  state.incoming = undefined;
  for (const { id } of reading.waiting) reject(context, id, 'not-leader');
  state.reading = initialReadState(reading.lastRound);
  state.downstream = initDownstream(context.topology, state, context.nowMs);
}

function propose(context: StepContext, id: number, command: Command): void {
  const { state } = context;
  const { log, view, commitIndex, settings } = state;
  const index = lastIndexOf(log) + 1;
  if (!isPrimary(state)) reject(context, id, 'not-leader');
  else if (index - commitIndex > settings.maxUncommitted) reject(context, id, 'overloaded');
  else {
    state.counters.proposals += 1;
    appendAt(log, index, [{ view: view.number, command }]);
    markUnwritten(state, index);
    state.agreedIndex = index;
    state.hasDeferredWork = true;
    context.early.push({ kind: 'proposed', id, index, term: view.number });
  }
}

function receive(context: StepContext, from: NodeId, message: ViewMessage): void {
  if (message.kind === 'register')
    stepRegister(context, { kind: 'message', from, message: message.message });
  else if (message.kind === 'report') onReport(context, from, message);
  else if (message.view === context.state.view.number) receiveInView(context, from, message);
}

function receiveInView(context: StepContext, from: NodeId, message: InViewMessage): void {
  switch (message.kind) {
    case 'feed':
      onAppendRequest(context, from, message);
      return;
    case 'held':
      onAppendAck(context, from, message);
      return;
    case 'differs':
      onAppendRejection(context, from, message);
      return;
    case 'decided':
      onDecided(context, from, message);
      return;
    case 'ask':
      onConfirmRequest(context, from, message);
      return;
    case 'confirm':
      onConfirmResponse(context, from, message);
      return;
    case 'snapshot':
      onSnapshotChunk(context, from, message);
      return;
    case 'snapshot-reply':
      onSnapshotReply(context, from, message);
  }
}

function currentRole(state: ViewState): RoleInfo {
  const { view, self } = state;
  const leader = view.members[0];
  const term = view.number;
  if (isPrimary(state)) return { role: 'leader', term, leader };
  // A restarted primary waits for the next view.
  if (leader === undefined || leader === self) return { role: 'candidate', term };
  return { role: 'follower', term, leader };
}

function statusOf(state: ViewState): ProtocolStatus {
  const { commitIndex, appliedIndex, register, nodes } = state;
  const { role, term, leader } = currentRole(state);
  // Only a holder can succeed the primary.
  const isDegraded = register.latest.holders.length < nodes.length;
  if (leader === undefined) return { role, term, commitIndex, appliedIndex, isDegraded };
  return { role, term, commitIndex, appliedIndex, isDegraded, leader };
}
