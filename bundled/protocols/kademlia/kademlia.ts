import { rngOf } from '../../../core/math/rng.ts';
import { readSettings } from '../../../core/options/settings.ts';
import type { Overlay, OverlayInput, OverlayOptions } from '../dht/overlay.ts';
import { idBits, xorDistance, pointOf } from './distance.ts';
import {
  type LookupResult,
  handleFindNodeResponse,
  retryLookups,
  startLookup,
  handleFindNode,
} from './lookup.ts';
import { type KademliaMessage, isKademliaMessage } from './messages.ts';
import {
  startRefresh,
  initTable,
  cancelRefresh,
  continueRefresh,
  joinDeadlineMs,
} from './refresh.ts';
import { kademliaSettings } from './settings.ts';
import type { KademliaState, StepContext } from './state.ts';
import { recordChange } from './table.ts';

export type Kademlia = Overlay<KademliaState, KademliaMessage>;

/**
 * The Kademlia overlay: Maymounkov and Mazières, "Kademlia: a peer-to-peer information system based
 * on the XOR metric" (2002). A node has many close contacts and few distant ones, and learns
 * contacts from every message.
 */
export const kademlia: Kademlia = {
  name: 'kademlia',
  init,
  step(state, input, nowMs) {
    const context: StepContext = { state, nowMs, effects: [] };
    handleInput(context, input);
    return context.effects;
  },
  wakeAt(state) {
    const refreshAtMs = state.place === 'out' ? Infinity : state.refreshAtMs;
    return Math.min(state.lookupAtMs, refreshAtMs, joinDeadlineMs(state));
  },
  standing({ place, isSettled }) {
    if (place === 'out') return 'out';
    return isSettled ? 'settled' : 'moving';
  },
  distance: (node, point) => xorDistance(pointOf(node), point),
  counters: ({ counters, lookups }) => ({ ...counters, lookupsInFlight: lookups.size }),
  isMessage: isKademliaMessage,
};

function init({ self, nodes, isFirstLife, seed, nowMs, settings }: OverlayOptions): KademliaState {
  const { k, copies, ...others } = readSettings(kademliaSettings, settings);
  const rng = rngOf(seed, `table of ${self} at ${nowMs}`);
  const state: KademliaState = {
    self,
    point: pointOf(self),
    nodes,
    seed,
    settings: { ...others, copies, k: Math.max(k, copies) },
    place: 'joining',
    buckets: Array.from({ length: idBits }, () => []),
    lookups: new Map(),
    lookupAtMs: Infinity,
    // Higher than the ids of key lookups, and distinct from those of earlier incarnations.
    numbers: 2 ** 52 + rng.int(0, 2 ** 19 - 1) * 2 ** 32,
    joiningSinceMs: nowMs,
    refreshAtMs: nowMs,
    isChanged: false,
    isSettled: false,
    counters: { deaths: 0, joins: 0, contactChanges: 0 },
  };
  if (isFirstLife || nodes.length === 1) initTable(state, nowMs);
  return state;
}

function handleInput(context: StepContext, input: OverlayInput<KademliaMessage>): void {
  const { state, nowMs } = context;
  switch (input.kind) {
    case 'tick':
      if (joinDeadlineMs(state) <= nowMs) {
        cancelRefresh(state);
        initTable(state, nowMs);
      }
      for (const found of retryLookups(context)) completeLookup(context, found);
      completeLookup(context, startRefresh(context));
      return;
    case 'message': {
      const { from, message } = input;
      if (message.kind === 'find') handleFindNode(context, from, message);
      else completeLookup(context, handleFindNodeResponse(context, from, message));
      return;
    }
    case 'seek':
      completeLookup(context, startLookup(context, { ...input, level: 'key' }));
      return;
    case 'forget':
      state.lookups.delete(input.id);
      return;
    case 'attend':
      setMembership(context, input.isWanted);
  }
}

function completeLookup(context: StepContext, found: LookupResult | null): void {
  let next = found;
  while (next !== null) {
    const { lookup, nodes, hops } = next;
    if (lookup.level === 'key') {
      context.effects.push({ kind: 'found', id: lookup.id, replicas: nodes, hops });
      return;
    }
    next = continueRefresh(context, lookup.level);
  }
}

/**
 * Joins or leaves. Peers learn of it from the next message, and its keys move to the closest
 * members.
 */
function setMembership(context: StepContext, isWanted: boolean): void {
  const { state, nowMs } = context;
  if (isWanted === (state.place !== 'out')) return;
  cancelRefresh(state);
  state.place = isWanted ? 'joining' : 'out';
  state.joiningSinceMs = nowMs;
  state.refreshAtMs = nowMs;
  recordChange(context);
}
