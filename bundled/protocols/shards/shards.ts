import type {
  Counters,
  Input,
  Protocol,
  ProtocolOptions,
  ProtocolStatus,
  RoleInfo,
} from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { readSettings } from '../../../core/options/settings.ts';
import { handleTimeouts } from './timeouts.ts';
import { type Groups, type GroupsMessage, createGroups, advancePersisted } from './groups.ts';
import { handleShardResponse } from './responses.ts';
import { shardMachine } from './machine.ts';
import { trackOpenParts } from './recovery.ts';
import { startOperation, cancelOperation } from './operations.ts';
import { coordinatorSettings } from './settings.ts';
import type { ShardsState, StepContext } from './state.ts';

export type Shards = Protocol<ShardsState, GroupsMessage>;

/**
 * Creates a sharded key-value store. Consistent hashing assigns keys to shards (Karger et al.
 * 1997), and a Raft group replicates each shard. Cross-shard transactions use two-phase commit,
 * with prepare and commit records in the groups' logs. Every node has a replica of every shard and
 * coordinates the requests of its clients.
 */
export function createShardedStore(groups: Groups): Shards {
  return {
    name: 'shards',
    init: (options) => init(groups, options),
    step(state, input, nowMs) {
      const context: StepContext = { shards: groups, state, nowMs, effects: [], answers: [] };
      handleInput(context, input);
      drainResponses(context);
      trackOpenParts(context);
      return context.effects;
    },
    wakeAt(state) {
      let earliestMs = state.timeoutScanAtMs;
      for (const group of state.groups) earliestMs = Math.min(earliestMs, group.wakeAtMs);
      return earliestMs;
    },
    status: (state) => combineStatus(groups, state),
    standing: (state) => combineRoles(groups, state),
    counters: (state) => ({
      ...sumCounters(state.groups.map((each) => groups.counters(each))),
      ...state.counters,
    }),
    isMessage: (value): value is GroupsMessage => groups.isMessage(value),
  };
}

export const shards = createShardedStore(createGroups(shardMachine));

function init(groups: Groups, options: ProtocolOptions): ShardsState {
  const { self, durable, seed, nowMs } = options;
  const settings = readSettings(coordinatorSettings, options.settings);
  const rng = rngOf(seed, `life of ${self} at ${nowMs} after ${durable.records.length} records`);
  const draw = (): string => rng.int(0, 2 ** 32 - 1).toString(36);
  // The limit counts clients' requests. Each may need several requests to one shard at once.
  const { maxPending: _, ...ofShards } = options.settings;
  const all = groups.init({ ...options, settings: ofShards }, settings.shards);
  return {
    self,
    settings,
    groups: all,
    persists: 0,
    life: `${self}/${draw()}${draw()}`,
    numbers: 0,
    operations: new Map(),
    calls: new Map(),
    timeoutsMs: [],
    resolutions: new Map(),
    outcomesInFlight: new Set(),
    resendOutcomesAtMs: Infinity,
    timeoutScanAtMs: Infinity,
    open: all.map(() => ({ appliedIndex: -1, byId: new Map() })),
    counters: {
      transactions: 0,
      conflicts: 0,
      doubts: 0,
      partsRecovered: 0,
      blockedMs: 0,
      longestBlockedMs: 0,
    },
  };
}

function handleInput(context: StepContext, input: Input<GroupsMessage>): void {
  const { state, shards: groups } = context;
  switch (input.kind) {
    case 'request':
      startOperation(context, input.id, input.request);
      return;
    case 'cancel':
      cancelOperation(context, input.id);
      return;
    case 'message': {
      const { shard, message } = input.message;
      groups.step(state, shard, { kind: 'message', from: input.from, message }, context);
      return;
    }
    case 'persisted':
      for (const [shard, group] of state.groups.entries()) {
        const number = advancePersisted(group, input.number);
        if (number !== null) groups.step(state, shard, { kind: 'persisted', number }, context);
      }
      return;
    case 'tick':
      tickAll(context);
      handleTimeouts(context);
      // A response from one group may create work for another.
      do {
        drainResponses(context);
        tickAll(context);
      } while (context.answers.length > 0);
  }
}

function tickAll(context: StepContext): void {
  const { state, shards: groups, nowMs } = context;
  for (const [shard, group] of state.groups.entries()) {
    if (group.wakeAtMs <= nowMs) groups.step(state, shard, { kind: 'tick' }, context);
  }
}

function drainResponses(context: StepContext): void {
  const { answers } = context;
  for (let next = answers.shift(); next !== undefined; next = answers.shift())
    handleShardResponse(context, next);
}

/**
 * Reports the role in the first shard, so that faults can target its leader. There is no leader
 * until every shard has one.
 */
function combineRoles(groups: Groups, state: ShardsState): RoleInfo {
  const first = state.groups[0];
  if (first === undefined) return { role: 'other', term: 0, leader: undefined };
  const { role, term, leader } = groups.standing(first);
  const isLed = state.groups.every((each) => groups.standing(each).leader !== undefined);
  if (isLed) return { role, term, leader };
  return { role: role === 'leader' ? 'candidate' : role, term, leader: undefined };
}

function combineStatus(groups: Groups, state: ShardsState): ProtocolStatus {
  const { role, term, leader } = combineRoles(groups, state);
  // Each unresolved transaction will add another entry to some shard's log.
  let commitIndex = state.open.reduce((sum, { byId }) => sum + byId.size, state.resolutions.size);
  let appliedIndex = 0;
  for (const group of state.groups) {
    const status = groups.status(group);
    commitIndex += status.commitIndex;
    appliedIndex += status.appliedIndex;
  }
  const status = { role, term, commitIndex, appliedIndex };
  return leader === undefined ? status : { ...status, leader };
}

function sumCounters(all: readonly Counters[]): Counters {
  const sums: Record<string, number> = {};
  for (const counters of all) {
    for (const [name, count] of Object.entries(counters)) sums[name] = (sums[name] ?? 0) + count;
  }
  return sums;
}
