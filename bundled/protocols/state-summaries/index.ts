import { takeFirst } from '../../../core/collections/first-of.ts';
import {
  type StateSummary,
  type SummarizeState,
  formatBriefly,
} from '../../../core/protocol/state-summary.ts';
import type { BalancerState } from '../balancer/state.ts';
import type { Cell } from '../cell.ts';
import type { ChordState } from '../chord/state.ts';
import type { DhtState } from '../dht/state.ts';
import type { StoreName } from '../index.ts';
import type { KademliaState } from '../kademlia/state.ts';
import type { ReplicaState } from '../replica/state.ts';
import type { RingState } from '../ring/state.ts';
import type { ShardMachine } from '../shards/shard.ts';
import type { ShardsState } from '../shards/state.ts';
import { summarizePaxosState, summarizeRaftState, summarizeViewState } from './logs.ts';

/** Per-store summaries of a node's state, shown in explanations. */
export const summarizeStoreState: Readonly<Record<StoreName, SummarizeState>> = {
  raft: summarizeReplica(summarizeRaftState),
  paxos: summarizeReplica(summarizePaxosState),
  'primary-backup': summarizeReplica(summarizeViewState),
  chain: summarizeReplica(summarizeViewState),
  quorum: summarizeCells,
  shards: summarizeShards,
  ring: summarizeRing,
  balancer: summarizeBalancer,
  chord: summarizeDht(({ place, predecessor, successors }: ChordState) => ({
    place,
    predecessor: formatBriefly(predecessor),
    successors: formatBriefly(successors),
  })),
  kademlia: summarizeDht(({ place, buckets }: KademliaState) => ({
    place,
    contacts: formatBriefly(
      buckets
        .flat()
        .map(({ node }) => node)
        .sort(),
    ),
  })),
};

function summarizeReplica<Inner>(
  summarizeInner: SummarizeState<Inner>,
): SummarizeState<ReplicaState<Inner>> {
  return ({ agreement, machine: { values, sessions } }, keys) => ({
    ...summarizeInner(agreement, keys),
    ...summarizeKeys(values, keys, formatBriefly),
    ...Object.fromEntries(
      [...sessions.byId]
        .sort(([one], [other]) => one - other)
        .slice(0, maxKeys)
        .map(([id, last]) => [`session ${id}`, formatBriefly(last)]),
    ),
  });
}

function summarizeDht<Inner>(
  summarizeInner: (state: Inner) => StateSummary,
): SummarizeState<DhtState<Inner>> {
  return (state, keys) => ({ ...summarizeInner(state.overlay), ...summarizeCells(state, keys) });
}

function summarizeCells(
  { held }: { readonly held: ReadonlyMap<string, { readonly cell: Cell }> },
  keys: readonly string[],
): StateSummary {
  return summarizeKeys(
    held,
    keys,
    ({ cell }) =>
      `${formatBriefly(cell.value)} with stamp ${cell.count}/${formatBriefly(cell.writer)}`,
  );
}

function summarizeShards(
  { groups, resolutions }: ShardsState,
  keys: readonly string[],
): StateSummary {
  const shards = groups.flatMap(({ replica }, shard) => {
    const { values, prepared, committed, locks } = replica.machine as ShardMachine;
    const own = {
      leader: formatBriefly(replica.view.leader),
      ...summarizeKeys(values, keys, formatBriefly),
      ...summarizeEach(prepared, 'transaction', ({ id, steps }) => {
        const locked = [...locks].filter(([, { holders }]) => holders.includes(id));
        const held =
          locked.length === 0 ? 'no lock' : `locks on ${formatBriefly(locked.map(([key]) => key))}`;
        return `prepared ${formatBriefly(steps)} with ${held}`;
      }),
      ...summarizeEach(committed, 'record of transaction', () => 'committed'),
    };
    return Object.entries(own).map(([name, text]) => [`shard ${shard} ${name}`, text] as const);
  });
  const outcomes = [...resolutions.values()].map(({ id, outcome }) => `${id} ${outcome}`);
  return { ...Object.fromEntries(shards), 'outcomes to tell': formatBriefly(outcomes) };
}

function summarizeEach<Value>(
  values: ReadonlyMap<string, Value>,
  noun: string,
  format: (value: Value) => string,
): StateSummary {
  return Object.fromEntries(
    [...values].map(([name, value]) => [`${noun} ${formatBriefly(name)}`, format(value)]),
  );
}

function summarizeRing({ roster, slots }: RingState, keys: readonly string[]): StateSummary {
  const places = slots.flatMap(({ keys: machine, epoch, heir }, slot) => {
    if (machine === null || machine.values.size === 0) return [];
    const place = `in slot ${slot} of epoch ${epoch}${heir === null ? '' : `, given to ${heir}`}`;
    return Object.entries(
      summarizeKeys(machine.values, keys, (value) => `${formatBriefly(value)} ${place}`),
    );
  });
  const wanted = places.filter(
    ([name]) => keys.length === 0 || keys.some((key) => name === `key ${key}`),
  );
  return {
    members: `${formatBriefly(roster.members)} of version ${roster.version}`,
    'slots held': String(slots.filter((slot) => slot.keys !== null).length),
    ...Object.fromEntries(
      keys
        .filter((key) => key.startsWith('#'))
        .map((key) => [`slot ${key.slice(1)}`, formatBriefly(slots[Number(key.slice(1))])]),
    ),
    ...Object.fromEntries(wanted.slice(0, maxKeys)),
  };
}

function summarizeBalancer({ pool, work }: BalancerState, keys: readonly string[]): StateSummary {
  const up = pool.backends.filter(({ health }) => health.isUp).map(({ id }) => id);
  return { 'backends up': formatBriefly(up), ...summarizeKeys(work.held, keys, formatBriefly) };
}

const maxKeys = 8;

/** Summarizes the requested keys and, unless log indexes were requested, the first few keys. */
function summarizeKeys<Value>(
  values: ReadonlyMap<string, Value>,
  keys: readonly string[],
  format: (value: Value) => string,
): StateSummary {
  const wanted = keys.filter((key) => values.has(key));
  const isAboutLog = keys.some((key) => key.startsWith('#'));
  const shown = new Set([...wanted, ...takeFirst(values.keys(), isAboutLog ? 0 : maxKeys)]);
  return Object.fromEntries(
    [...shown].map((key) => [`key ${key}`, format(values.get(key) as Value)]),
  );
}
