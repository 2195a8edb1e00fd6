import type { NodeId } from '../../../core/cluster/node-id.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { readSettings } from '../../../core/options/settings.ts';
import type { Overlay, OverlayInput, OverlayOptions } from '../dht/overlay.ts';
import { type ChordMessage, isChordMessage } from './messages.ts';
import { recordChange, recordPredecessorQuery, settle, settlesAtMs } from './neighbors.ts';
import {
  createRing,
  fixFinger,
  handleMaintenanceLookup,
  lookUpSelf,
  fingerCount,
} from './maintenance.ts';
import { clockwise, pointOf } from './ring.ts';
import { mergeLocalNodes } from './route.ts';
import {
  type LookupResult,
  retryLookups,
  handleFindResponse,
  startLookup,
  handleFind,
} from './lookup.ts';
import { chordSettings, successorListLength } from './settings.ts';
import { handleNeighbors, retryProbes, rectify, stabilize, sendNeighbors } from './stabilize.ts';
import type { ChordState, StepContext } from './state.ts';

export type Chord = Overlay<ChordState, ChordMessage>;

/**
 * The Chord overlay: Stoica et al., "Chord: a scalable peer-to-peer lookup service" (2001). Ring
 * maintenance follows Zave, "How to make Chord correct" (2015): a node is adopted as successor only
 * after it has responded.
 */
export const chord: Chord = {
  name: 'chord',
  init,
  step(state, input, nowMs) {
    const context: StepContext = { state, nowMs, effects: [] };
    handleInput(context, input);
    return context.effects;
  },
  wakeAt(state) {
    if (state.place === 'out') return state.seekAtMs;
    const { round, doubt, roundAtMs, seekAtMs, placeAtMs, fingerAtMs } = state;
    const roundMs = round === null ? roundAtMs : Math.min(round.retryAtMs, round.deadAtMs);
    const doubtMs = doubt === null ? Infinity : Math.min(doubt.retryAtMs, doubt.deadAtMs);
    const ownMs =
      state.place === 'in' ? Math.min(roundMs, fingerAtMs, settlesAtMs(state)) : Infinity;
    return Math.min(ownMs, doubtMs, seekAtMs, placeAtMs);
  },
  standing({ place, isSettled }) {
    if (place === 'out') return 'out';
    return isSettled ? 'settled' : 'moving';
  },
  distance: (node, point) => clockwise(point, pointOf(node)),
  counters: ({ counters, seeks }) => ({ ...counters, seeks: seeks.size }),
  isMessage: isChordMessage,
};

function init({
  self,
  nodes,
  isFirstLife,
  seed,
  nowMs,
  settings: texts,
}: OverlayOptions): ChordState {
  const settings = readSettings(chordSettings, texts);
  const rng = rngOf(seed, `ring of ${self} at ${nowMs}`);
  const state: ChordState = {
    self,
    nodes,
    seed,
    settings,
    maxSuccessors: successorListLength(settings, nodes.length),
    place: 'joining',
    predecessor: null,
    successors: [],
    fingers: Array.from({ length: fingerCount }, () => null),
    round: null,
    roundAtMs: nowMs,
    doubt: null,
    seeks: new Map(),
    seekAtMs: Infinity,
    // Higher than the ids of key lookups, and distinct from those of earlier incarnations.
    numbers: 2 ** 52 + rng.int(0, 2 ** 19 - 1) * 2 ** 32,
    joiningSinceMs: nowMs,
    placeAtMs: nowMs,
    fingerAtMs: nowMs + rng.int(0, 10_000),
    finger: fingerCount,
    missing: [],
    changedAtMs: nowMs,
    isSettled: false,
    isNamed: false,
    looks: [],
    counters: { deaths: 0, joins: 0, predecessorChanges: 0, successorChanges: 0, reunions: 0 },
  };
  // A single node has no ring to join, and no second ring to look for.
  const isAlone = nodes.length === 1;
  if (!isFirstLife && !isAlone) return state;
  createRing(state, nowMs);
  state.placeAtMs = isAlone ? Infinity : nowMs + rng.int(0, 10_000);
  return state;
}

function handleInput(context: StepContext, input: OverlayInput<ChordMessage>): void {
  const { state } = context;
  switch (input.kind) {
    case 'tick':
      retryProbes(context);
      stabilize(context);
      lookUpSelf(context);
      fixFinger(context);
      retryLookups(context);
      settle(context);
      return;
    case 'message':
      handleMessage(context, input.from, input.message);
      return;
    case 'seek':
      completeLookup(context, startLookup(context, { ...input, purpose: 'key' }));
      return;
    case 'forget':
      state.seeks.delete(input.id);
      return;
    case 'attend':
      setMembership(context, input.isWanted);
  }
}

function handleMessage(context: StepContext, from: NodeId, message: ChordMessage): void {
  const { state } = context;
  // A node that sends a message is no longer missing.
  if (state.missing.length > 0) {
    const missing = state.missing.filter(({ node }) => node !== from);
    if (missing.length < state.missing.length) state.missing = missing;
  }
  switch (message.kind) {
    case 'find':
      handleFind(context, from, message);
      return;
    case 'step':
      completeLookup(context, handleFindResponse(context, from, message));
      return;
    case 'look':
      recordPredecessorQuery(context, from, message.id);
      sendNeighbors(context, from, message.id);
      return;
    case 'view':
      handleNeighbors(context, from, message);
      return;
    case 'notify':
      rectify(context, from);
  }
}

function completeLookup(context: StepContext, found: LookupResult | null): void {
  if (found === null) return;
  const { seek: own, nodes, hops } = found;
  if (own.purpose === 'key') {
    const replicas = mergeLocalNodes(context.state, own.point, nodes);
    context.effects.push({ kind: 'found', id: own.id, replicas, hops });
  } else handleMaintenanceLookup(context, found);
}

/**
 * Joins or leaves the ring. Neighbors skip a departed node as soon as they query it, and its keys
 * move to their new owners.
 */
function setMembership(context: StepContext, isWanted: boolean): void {
  const { state, nowMs } = context;
  if (isWanted === (state.place !== 'out')) return;
  state.place = isWanted ? 'joining' : 'out';
  state.joiningSinceMs = nowMs;
  state.placeAtMs = nowMs;
  state.round = null;
  state.doubt = null;
  recordChange(context, true);
}
