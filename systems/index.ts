import type { StoreName } from '../bundled/protocols/index.ts';
import type { System } from '../core/system/system.ts';
import { balancer } from './bundled/balancer.ts';
import { chain } from './bundled/chain.ts';
import { chord } from './bundled/chord.ts';
import { databases } from './databases/index.ts';
import { etcd } from './databases/etcd/index.ts';
import { withServices } from './databases/etcd/services.ts';
import { kademlia } from './bundled/kademlia.ts';
import { paxos } from './bundled/paxos.ts';
import { primaryBackup } from './bundled/primary-backup.ts';
import { quorum } from './bundled/quorum.ts';
import { raft } from './bundled/raft.ts';
import { ring } from './bundled/ring.ts';
import { shards } from './bundled/shards.ts';
import { withLocks } from './locks/with-locks.ts';
import { redis } from './databases/redis/index.ts';

/** The systems that are implemented in dtest itself. */
export const bundledSystems: Readonly<Record<string, System>> = {
  raft: withLocks(raft),
  paxos: withLocks(paxos),
  quorum,
  'primary-backup': withLocks(primaryBackup),
  chain: withLocks(chain),
  balancer,
  shards,
  ring,
  chord,
  kademlia,
} satisfies Record<StoreName, System>;

/** All built-in systems by name. */
export const systems: Readonly<Record<string, System>> = {
  ...bundledSystems,
  etcd: withServices(withLocks(etcd)),
  redis: withLocks(redis),
  ...databases,
};
