import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { NeighborsResponse } from './messages.ts';
import { recordChange, setPredecessor, setSuccessors } from './neighbors.ts';
import { isBetween } from './ring.ts';
import { forgetFinger } from './route.ts';
import type { PredecessorProbe, Probe, Round, StepContext } from './state.ts';

/** Unanswered probes after which a node is considered dead. */
const maxUnanswered = 10;

/** How long an unresponsive node is remembered, in case it returns in a separate ring. */
const missingMs = 60_000;

/** Stabilization interval right after a change, when further changes are likely. */
const fastIntervalMs = 20;

/**
 * Starts a stabilization round if one is due. The round checks that the successor is alive and
 * whether a node has joined before it.
 */
export function stabilize(context: StepContext): void {
  const { state, nowMs } = context;
  if (state.place !== 'in' || state.round !== null || nowMs < state.roundAtMs) return;
  const [next] = state.successors;
  if (next === undefined) endRound(context);
  else state.round = { ...sendProbe(context, next), of: 'successor' };
}

/** Asks a node for its neighbors, and returns the pending request with its deadlines. */
export function sendProbe({ state, nowMs, effects }: StepContext, node: NodeId): Probe {
  const { resendMs } = state.settings;
  const id = ++state.numbers;
  effects.push({ kind: 'send', to: node, message: { kind: 'look', id } });
  return { id, node, retryAtMs: nowMs + resendMs, deadAtMs: nowMs + maxUnanswered * resendMs };
}

/** Answers a probe with this node's predecessor and successors. */
export function sendNeighbors({ state, effects }: StepContext, to: NodeId, id: number): void {
  const { place, predecessor, successors } = state;
  const message = { kind: 'view', id, isIn: place === 'in', predecessor, successors } as const;
  effects.push({ kind: 'send', to, message });
}

/** Handles a probe response, for a stabilization round or a check of the predecessor. */
export function handleNeighbors(context: StepContext, from: NodeId, view: NeighborsResponse): void {
  const { state } = context;
  const { round, doubt } = state;
  if (round?.id === view.id) continueRound(context, round, view);
  else if (doubt?.id === view.id) {
    state.doubt = null;
    if (!view.isIn && state.predecessor === from) setPredecessor(context, doubt.candidate);
  }
}

function continueRound(context: StepContext, { node, of }: Round, view: NeighborsResponse): void {
  const { state } = context;
  const { isIn, predecessor, successors } = view;
  if (of === 'between') {
    // Only this response proves that the node is alive.
    const [next = state.self] = state.successors;
    if (isIn && isBetween(state.self, node, next)) setSuccessors(context, [node, ...successors]);
    endRound(context);
    return;
  }
  if (!isIn) {
    skipSuccessor(context, node);
    return;
  }
  setSuccessors(context, [node, ...successors]);
  state.isNamed = predecessor === state.self;
  if (state.isNamed) endRound(context, false);
  else if (predecessor === null || !isBetween(state.self, predecessor, node)) endRound(context);
  else state.round = { ...sendProbe(context, predecessor), of: 'between' };
}

/** Replaces a failed or departed successor with the next in the list. */
function skipSuccessor(context: StepContext, node: NodeId): void {
  const { state } = context;
  const rest = state.successors.filter((each) => each !== node);
  setSuccessors(context, rest);
  if (rest.length === 0) loseRing(context);
  endRound(context);
}

/** Handles the loss of all successors: the node either stays alone or rejoins. */
function loseRing(context: StepContext): void {
  const { state, nowMs } = context;
  setPredecessor(context, null);
  if (!state.settings.reunite) return;
  state.place = 'joining';
  state.joiningSinceMs = nowMs;
  state.placeAtMs = nowMs;
}

/** Finishes a round and notifies the successor, unless it already has this node as predecessor. */
function endRound({ state, nowMs, effects }: StepContext, shouldNotify = true): void {
  const { changedAtMs, settings } = state;
  state.round = null;
  const isQuiet = nowMs - changedAtMs > fastIntervalMs;
  state.roundAtMs = nowMs + (isQuiet ? settings.stabilizeMs : fastIntervalMs);
  const [next] = state.successors;
  if (shouldNotify && next !== undefined)
    effects.push({ kind: 'send', to: next, message: { kind: 'notify' } });
}

/**
 * Updates the predecessor after a node offers itself (Zave's `rectify`): a closer node replaces it
 * immediately, any other node only if it is dead.
 */
export function rectify(context: StepContext, from: NodeId): void {
  const { state } = context;
  const { self, place, predecessor, doubt } = state;
  if (place !== 'in' || from === predecessor) return;
  if (state.successors.length === 0) setSuccessors(context, [from]);
  if (predecessor === null || isBetween(predecessor, from, self)) setPredecessor(context, from);
  else if (doubt === null) state.doubt = { ...sendProbe(context, predecessor), candidate: from };
}

/** Resends unanswered probes, and declares their targets dead at the deadline. */
export function retryProbes(context: StepContext): void {
  const { state, nowMs } = context;
  const { round, doubt } = state;
  if (round !== null && isDead(context, round)) {
    if (round.of === 'successor') skipSuccessor(context, round.node);
    else endRound(context);
  }
  if (doubt !== null && isDead(context, doubt)) replacePredecessor(context, doubt);
  if (state.missing.some(({ untilMs }) => untilMs <= nowMs)) {
    state.missing = state.missing.filter(({ untilMs }) => untilMs > nowMs);
  }
}

function replacePredecessor(context: StepContext, { node, candidate }: PredecessorProbe): void {
  const { state } = context;
  state.doubt = null;
  if (state.predecessor === node) setPredecessor(context, candidate);
}

function isDead(context: StepContext, probe: Probe): boolean {
  const { state, nowMs, effects } = context;
  if (probe.deadAtMs <= nowMs) {
    recordDeath(context, probe.node);
    return true;
  }
  if (probe.retryAtMs > nowMs) return false;
  probe.retryAtMs = nowMs + state.settings.resendMs;
  effects.push({ kind: 'send', to: probe.node, message: { kind: 'look', id: probe.id } });
  return false;
}

function recordDeath(context: StepContext, node: NodeId): void {
  const { state, nowMs } = context;
  state.counters.deaths += 1;
  forgetFinger(state, node);
  if (!state.settings.reunite || state.missing.some((each) => each.node === node)) return;
  state.missing = [...state.missing, { node, untilMs: nowMs + missingMs }];
  recordChange(context, false);
}
