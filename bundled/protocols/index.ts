import { balancerStore } from './balancer/store.ts';
import { chainStore } from './chain/store.ts';
import { chordStore } from './chord/store.ts';
import { kademliaStore } from './kademlia/store.ts';
import { paxosStore } from './paxos/store.ts';
import { primaryBackupStore } from './primary-backup/store.ts';
import { quorumStore } from './quorum/store.ts';
import { raftStore } from './raft/store.ts';
import { ringStore } from './ring/store.ts';
import { shardsStore } from './shards/store.ts';
import type { Store } from './store.ts';

/** The bundled stores, by name. Every other table of stores has all these keys, so the compiler names what a new one lacks. */
export const stores = {
  raft: raftStore,
  paxos: paxosStore,
  quorum: quorumStore,
  'primary-backup': primaryBackupStore,
  chain: chainStore,
  balancer: balancerStore,
  shards: shardsStore,
  ring: ringStore,
  chord: chordStore,
  kademlia: kademliaStore,
} as const satisfies Readonly<Record<string, Store>>;

export type StoreName = keyof typeof stores;
