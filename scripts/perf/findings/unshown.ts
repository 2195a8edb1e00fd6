/** A known problem of these database versions that no dtest command reproduces reliably. */
export interface UnshownFinding {
  readonly name: string;
  readonly product: string;
  readonly summary: string;
  readonly source?: string;
  /** A sentence that explains why it is not reproduced. */
  readonly why: string;
  /** The `dtest run` arguments that were tried. */
  readonly run?: string;
}

export const unshownFindings: readonly UnshownFinding[] = [
  {
    name: 'etcd-old-leader-revokes',
    product: 'etcd 3.4',
    summary: 'A leader that was stuck revokes leases which are being renewed.',
    source: 'https://github.com/etcd-io/etcd/issues/15247',
    why: 'The report stalls the fsync of the leader alone; a pause stops all of it, and shows two holders only in some runs.',
    run: 'lease --system etcd --nodes 3 --set locks=service --set electionMs=600 --concurrency 20 --keys 6 --nemesis pause:leader --nemesis-interval 4s --time 20s',
  },
  {
    name: 'etcd-watches',
    product: 'etcd 3.4',
    summary: 'Watches repeat or lose events around compactions and snapshots.',
    source: 'https://github.com/etcd-io/etcd/issues/15271',
    why: 'Runs this short reach neither. [The simulator finds](../../../docs/evidence.md#published-bugs) a watch that goes back in etcd 3.5.4.',
    run: 'watch --system etcd --nodes 3 --rate 50 --nemesis kill,pause --nemesis-interval 3s --time 12s',
  },
  {
    name: 'etcd-read-index',
    product: 'etcd 3.4',
    summary: 'A linearizable read is stale after a pause of the leader.',
    source: 'https://github.com/etcd-io/etcd/issues/20418',
    why: 'It needs a rare schedule, which [the simulator finds](../../../docs/evidence.md#published-bugs).',
    run: 'register --system etcd --nodes 3 --rate 100 --nemesis pause:leader --nemesis-interval 2s --time 15s',
  },
  {
    name: 'etcd-others',
    product: 'etcd 3.4',
    summary:
      'Endless elections without PreVote; revisions that go back after a crash in a compaction.',
    why: 'A real run reports an outage only as a doubt, and cannot aim [a crash at a compaction](https://github.com/etcd-io/etcd/issues/17780).',
  },
  {
    name: 'zookeeper-sync',
    product: 'ZooKeeper 3.8',
    summary: 'A read after sync is stale, because sync asks no quorum.',
    source: 'https://zookeeper.apache.org/doc/current/zookeeperInternals.html#sc_consistency',
    why: 'The window is short.',
    run: 'register --system zookeeper --nemesis none --ops 6000 --keys 1 --concurrency 16 --read-ratio 0.8 --set reads=synced',
  },
  {
    name: 'zookeeper-others',
    product: 'ZooKeeper 3.8',
    summary: 'Commits are lost when a follower crashes while it catches up, or after a disk error.',
    why: 'On real processes, dtest cannot aim a fault at that moment. One of the runs in safe settings met it by chance.',
  },
  {
    name: 'postgresql-others',
    product: 'PostgreSQL 15',
    summary:
      'A canceled wait for the standby leaves the commit visible; prepared transactions keep their locks.',
    why: 'The client neither cancels nor prepares.',
  },
  {
    name: 'patroni-partition',
    product: 'Patroni 3.0',
    summary: 'By default, the commits of an isolated primary are discarded.',
    source: 'https://access.crunchydata.com/documentation/patroni/latest/replication_modes',
    why: 'It needs a partition, and has not been measured.',
    run: 'set --system patroni --world docker --rate 30 --read-ratio 0 --nemesis partition:isolate-leader --nemesis-interval 32s --time 41s --set synchronous_mode=off',
  },
  {
    name: 'patroni-takes-the-lock-back',
    product: 'Patroni 3.0',
    summary:
      'A Patroni that was paused overwrites the leader key of its successor, whose synchronous commits are lost.',
    source: 'https://github.com/patroni/patroni/pull/2689',
    why: 'It has to act on its old view before it hears of the successor.',
    run: 'set --system patroni --time 60s --rate 50 --nemesis kill,hang,switchover --nemesis-interval 15s --read-ratio 0',
  },
  {
    name: 'mariadb-reads-what-is-lost',
    product: 'MariaDB 10.11',
    summary: 'Others see a commit before it is on disk, and it is gone after a kill.',
    source: 'https://bugs.mysql.com/bug.php?id=119759',
    why: 'The kill has to come within the write of the log.',
    run: 'set --system mariadb --keys 1 --concurrency 20 --nemesis restart --nemesis-interval 4s --time 24s --set log_bin=OFF',
  },
  {
    name: 'galera-stall',
    product: 'MariaDB 10.11 with Galera',
    summary: 'At serializable, all nodes stall until a lock wait times out (not published).',
    why: 'No response is incorrect, and the stall could not be reproduced.',
  },
  {
    name: 'rabbitmq-others',
    product: 'RabbitMQ 3.10',
    summary:
      'A queue of one message is no mutex; dead letters get lost; a recreated quorum queue replays old messages.',
    why: 'The client has only enqueue and dequeue.',
  },
  {
    name: 'nats-damaged-files',
    product: 'NATS 2.9',
    summary: 'Damaged files on a minority lose messages or whole streams.',
    source: 'https://jepsen.io/analyses/nats-2.12.1',
    why: 'It needs [damage to chosen files](https://github.com/nats-io/nats-server/issues/7549).',
  },
];
