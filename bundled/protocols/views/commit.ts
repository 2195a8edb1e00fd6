import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { CommitNotice } from './messages.ts';
import type { ViewState } from './state.ts';
import { type StepContext, sendEarly } from './step-context.ts';

/**
 * Whether this node is the primary (the head, in a chain): the first member of a view that began
 * during this incarnation.
 */
export function isPrimary({ view, self, startedIn }: ViewState): boolean {
  return view.members[0] === self && view.number > startedIn;
}

/**
 * Whether the current view is durable on this node. A primary that forgot its view could lead it
 * again with different entries.
 */
export function isViewDurable({ disk }: ViewState): boolean {
  return disk.synced >= disk.enteredIn;
}

/**
 * Commits the entries that all members have and notifies the other nodes, if this node is the one
 * that decides commits in the current view.
 */
export function advanceCommit(context: StepContext): void {
  const { state, topology } = context;
  const { view, self, nodes, agreedIndex, disk, downstream, settings } = state;
  if (agreedIndex === undefined || topology.decider(view) !== self) return;
  if (!isViewDurable(state)) return;
  if (settings.replication === 'async') {
    state.commitIndex = Math.max(state.commitIndex, Math.min(agreedIndex, disk.durableIndex));
  }
  let index = Math.min(agreedIndex, disk.durableIndex);
  for (const node of view.members) index = Math.min(index, downstream[node]?.heldIndex ?? index);
  if (index <= state.decidedIndex) return;
  learnDecided(state, index);
  for (const node of nodes) if (node !== self) sendDecided(context, node);
}

/** Sends a node the highest log index that is known to be committed. */
export function sendDecided(context: StepContext, to: NodeId): void {
  const { view, decidedIndex } = context.state;
  sendEarly(context, to, { kind: 'decided', view: view.number, index: decidedIndex });
}

/** Handles a commit notice, if it comes from the node that decides commits in this view. */
export function onDecided(
  { state, topology, nowMs }: StepContext,
  from: NodeId,
  { index }: CommitNotice,
): void {
  if (topology.decider(state.view) !== from) return;
  state.deciderHeardMs = nowMs;
  learnDecided(state, index);
}

/** Long enough that a decider that has failed is removed from the view first. */
const deciderSilenceTimeouts = 4;

/**
 * Whether this member no longer hears the decider, on a link that carries no log entries and whose
 * failure therefore no upstream node notices.
 */
export function isCutOffFromDecider({ state, topology, nowMs }: StepContext): boolean {
  const { view, self, deciderHeardMs, settings } = state;
  if (nowMs - deciderHeardMs < deciderSilenceTimeouts * settings.electionMs) return false;
  const decider = topology.decider(view);
  if (decider === undefined || decider === self || !view.members.includes(self)) return false;
  return topology.upstream(view, self) !== decider && topology.upstream(view, decider) !== self;
}

/** The decision may arrive before the entries, which are then committed as they arrive. */
function learnDecided(state: ViewState, index: number): void {
  state.decidedIndex = Math.max(state.decidedIndex, index);
  commitMatchedEntries(state);
}

/** Advances the commit index over the decided entries that are known to match the primary's log. */
export function commitMatchedEntries(state: ViewState): void {
  const { decidedIndex, agreedIndex, commitIndex } = state;
  state.commitIndex = Math.max(commitIndex, Math.min(decidedIndex, agreedIndex ?? 0));
}

/**
 * Whether everything committed in earlier views, or seen by earlier incarnations of this node, is
 * also committed in this view.
 */
export function isCaughtUp({ decidedIndex, floorIndex, ownFloorIndex }: ViewState): boolean {
  return floorIndex !== undefined && decidedIndex >= Math.max(floorIndex, ownFloorIndex);
}
