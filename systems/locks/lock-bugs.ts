import { type PlantedBugEntry, splitArguments } from '../../core/protocol/bug.ts';
import { type LockRules, lockRules } from './lock-client.ts';

/** A planted bug in the lock protocol. */
export interface LockBug extends PlantedBugEntry {
  readonly rules: LockRules;
}

const reproArgs = splitArguments(
  'lock -n 3 --time 10s --nemesis partition,kill:leader --nemesis-interval 1s',
);

export const lockBugs: readonly LockBug[] = [
  {
    name: 'lock-release-any',
    summary: 'A release frees the lock even if another client now holds it.',
    source:
      'redis.io, Distributed Locks with Redis; nexspence/nexspence#223, kent8192/reinhardt-web#2714',
    anomaly: 'two clients hold a lock at once',
    reproArgs,
    rules: {
      ...lockRules,
      async expectedRecord(client, key, token) {
        const found = await client.invoke({ op: 'read', key, value: null });
        return found.phase === 'ok'
          ? Number(found.value)
          : lockRules.expectedRecord(client, key, token);
      },
    },
  },
  {
    name: 'lock-early-takeover',
    summary:
      'The lease is timed from when the lock was first seen held, not from when the current holder acquired it.',
    source: 'etcd-io/etcd#11456',
    anomaly: 'two clients hold a lock at once',
    reproArgs,
    rules: { ...lockRules, restartsLease: () => false },
  },
  {
    name: 'lock-local-expiry',
    summary: 'Each client expires a lease by its local clock, without recording that in the log.',
    source: "Ongaro's dissertation, §6.3",
    anomaly: 'two clients hold a lock at once',
    reproArgs,
    rules: {
      ...lockRules,
      takeOver: (_client, _key, value) => Promise.resolve({ phase: 'ok', value }),
    },
  },
  {
    name: 'lock-old-revoker',
    summary: 'An expired lease is revoked even if the lock has since passed to a new holder.',
    source: 'etcd-io/etcd#15247',
    anomaly: 'two clients hold a lock at once',
    reproArgs: splitArguments(
      'lock -n 3 --time 10s --keys 1 --rate 200 --nemesis flaky:slow,pause --nemesis-interval 1s',
    ),
    rules: {
      ...lockRules,
      takeOver: (client, key, [, value]) => client.invoke({ op: 'write', key, value }),
    },
  },
  {
    name: 'lock-never-expires',
    summary: 'A lock never expires, even if its holder has crashed.',
    source: 'redis.io, Distributed Locks with Redis; apache/accumulo#1086, zk-ruby/zk#54',
    anomaly: 'a lock is lost with its holder',
    reproArgs,
    rules: { ...lockRules, isExpired: () => false },
  },
  {
    name: 'lock-token-resets',
    summary: 'A release resets the token counter, so fencing tokens are reused.',
    source: 'Kleppmann, How to do distributed locking (2016)',
    anomaly: 'a later holder has a token that is not greater',
    reproArgs,
    rules: { ...lockRules, freedBy: () => lockRules.freedBy(1) },
  },
  {
    name: 'lock-no-fencing',
    summary: 'The protected resource accepts writes with stale fencing tokens.',
    source: 'Kleppmann, How to do distributed locking (2016); HBASE-2238',
    anomaly: 'a holder that was away for too long writes after the next one',
    reproArgs,
    rules: { ...lockRules, mayWrite: () => true },
  },
];
