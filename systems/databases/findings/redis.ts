import type { DatabaseFinding } from './finding.ts';

const redis = 'Redis 7.0 with Sentinels';
/**
 * Pauses the primary until it has been replaced. After resuming, it acts as primary for a few more
 * seconds.
 */
const pausedPrimary =
  '--system redis-sentinel --nemesis pause:leader --nemesis-interval 8s --time 14s';

export const redisFindings: readonly DatabaseFinding[] = [
  {
    name: 'redis-failover-loses-writes',
    product: redis,
    anomaly: 'lost writes',
    summary: 'Writes that the old primary acknowledges during a failover are discarded.',
    source: 'https://www.infoq.com/news/2014/08/flickr-sentinel-redis',
    run: `set ${pausedPrimary} --read-ratio 0 --rate 500`,
    trigger: '--set wait=0',
    cure: '--set wait=2',
  },
  {
    name: 'redis-wait-is-not-enough',
    product: redis,
    anomaly: 'no strong consistency',
    summary: 'WAIT prevents neither stale reads nor reads of writes that are later lost.',
    source: 'https://redis.io/commands/WAIT',
    run: `register ${pausedPrimary} --rate 500`,
    trigger: '--set wait=2',
  },
  {
    name: 'redis-lock-has-two-holders',
    product: redis,
    anomaly: 'no mutual exclusion',
    summary: 'The new primary is unaware of a lock that the old one granted.',
    source: 'https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/',
    run: `lock ${pausedPrimary}`,
    trigger: '--set wait=0',
    cure: '--set wait=2',
  },
  {
    name: 'redis-replicas-are-stale',
    product: redis,
    anomaly: 'stale read',
    summary: 'Reads from a replica can return stale values.',
    source: 'https://redis.io/commands/readonly',
    run: 'register --system redis-sentinel --nemesis congestion:delay --nemesis-interval 2s --rate 200 --time 10s --fail-fast',
    trigger: '--set reads=any',
    cure: '--set reads=primary',
  },
  {
    name: 'redis-forgets-on-restart',
    product: redis,
    anomaly: 'lost writes',
    summary: 'With the default settings, a killed server loses acknowledged writes.',
    source: 'https://github.com/docker-library/docs/pull/2046',
    run: 'set --system redis-sentinel --nodes 1 --nemesis kill --nemesis-interval 3s --time 8s',
    trigger: '--set appendonly=no',
    cure: '--set appendonly=yes',
  },
  {
    name: 'redis-empty-primary-wipes-replicas',
    product: redis,
    anomaly: 'lost writes',
    summary:
      'A primary that restarts before a failover is empty, and its replicas sync the empty state.',
    source: 'http://antirez.com/news/80',
    run: 'set --system redis-sentinel --nemesis kill:leader --nemesis-interval 1s --time 8s --read-ratio 0 --rate 500',
    trigger: '--set appendonly=no',
    cure: '--set appendonly=yes --set wait=2',
  },
  {
    name: 'redis-failover-loses-jobs',
    product: redis,
    anomaly: 'lost writes',
    summary: 'A queue loses jobs in a failover.',
    source: 'https://aphyr.com/posts/283',
    run: `queue ${pausedPrimary} --rate 500`,
    trigger: '--set wait=0',
  },
  {
    name: 'redis-min-replicas',
    product: redis,
    anomaly: 'lost writes',
    summary:
      'min-replicas-to-write limits the writes lost in a failover, but does not prevent the loss.',
    source: 'https://github.com/redis/redis/blob/7.0/redis.conf',
    run: 'set --system redis-sentinel --nemesis failover --nemesis-interval 6s --time 7s --read-ratio 0 --rate 100',
    trigger: '--set min-replicas-to-write=1',
    cure: '--set wait=2',
  },
  {
    name: 'redis-grant-is-not-replicated',
    product: redis,
    anomaly: 'no mutual exclusion',
    summary: 'A replica is promoted before a lock grant reaches it, and grants the lock again.',
    source: 'https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/',
    run: 'lease --system redis-sentinel --nemesis failover --nemesis-interval 6s --time 7s',
    trigger: '--set wait=0',
    cure: '--set wait=2',
  },
  {
    name: 'redis-paused-holder',
    product: redis,
    anomaly: 'write after the lease expired',
    summary:
      'A lock holder that pauses for longer than its PX overwrites the writes of the next holder.',
    source: 'https://martin.kleppmann.com/2016/02/08/how-to-do-distributed-locking.html',
    run: 'lock --system redis-sentinel --nodes 1 --nemesis none --time 5s',
    trigger: '--set fencing=no',
    cure: '--set fencing=yes',
  },
  {
    name: 'redis-release-by-del',
    product: redis,
    anomaly: 'no mutual exclusion',
    summary: 'An expired holder that releases with DEL deletes the lock of the next holder.',
    source: 'https://redis.io/docs/latest/develop/clients/patterns/distributed-locks/',
    run: 'lock --system redis-sentinel --nodes 1 --nemesis none --time 8s',
    trigger: '--set unlock=DEL',
    cure: '--set unlock=script',
  },
  {
    name: 'redis-everysec',
    product: redis,
    anomaly: 'lost writes',
    summary: 'With the default appendfsync, a power cut loses the last second of writes.',
    source: 'https://github.com/redis/redis/blob/7.0/redis.conf',
    run: 'set --system redis-sentinel --nodes 1 --rate 200 --read-ratio 0 --nemesis power:all --nemesis-interval 3s --time 3s --set appendonly=yes',
    trigger: '--set appendfsync=everysec',
    cure: '--set appendfsync=always',
  },
];
