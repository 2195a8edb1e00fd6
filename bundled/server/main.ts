import type { StoreName } from '../protocols/index.ts';
import { type Store, selectProtocol } from '../protocols/store.ts';
import { runProgram } from './program.ts';

/** A node loads only its own store, because loading all of them takes much of its start. */
const loaders: Readonly<Record<StoreName, () => Promise<Store>>> = {
  raft: async () => (await import('../protocols/raft/store.ts')).raftStore,
  paxos: async () => (await import('../protocols/paxos/store.ts')).paxosStore,
  quorum: async () => (await import('../protocols/quorum/store.ts')).quorumStore,
  'primary-backup': async () =>
    (await import('../protocols/primary-backup/store.ts')).primaryBackupStore,
  chain: async () => (await import('../protocols/chain/store.ts')).chainStore,
  balancer: async () => (await import('../protocols/balancer/store.ts')).balancerStore,
  shards: async () => (await import('../protocols/shards/store.ts')).shardsStore,
  ring: async () => (await import('../protocols/ring/store.ts')).ringStore,
  chord: async () => (await import('../protocols/chord/store.ts')).chordStore,
  kademlia: async () => (await import('../protocols/kademlia/store.ts')).kademliaStore,
};

/** Entry point of the bundled server: `node bundled/server/main.ts '<HostConfig as JSON>'`. */
await runProgram(
  process.argv[2],
  Object.fromEntries(
    Object.entries(loaders).map(([name, load]) => [
      name,
      async (settings) => selectProtocol(await load(), settings),
    ]),
  ),
);
