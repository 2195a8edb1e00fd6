import type { DatabaseFinding } from './finding.ts';

const server = 'MariaDB 10.11';
const cluster = 'MariaDB 10.11 with Galera';
const report = 'https://jepsen.io/blog/2026-03-16-mariadb-galera-cluster-12.1.2';
const atSnapshots =
  '--nemesis none --ops 400 --set isolation=repeatable-read --set consistency=snapshot-isolation';

export const mariadbFindings: readonly DatabaseFinding[] = [
  {
    name: 'mariadb-lost-updates',
    product: server,
    anomaly: 'lost update, G-single',
    summary:
      'At repeatable read, the default, a transaction overwrites changes that are not in its snapshot.',
    source: 'https://jepsen.io/analyses/mysql-8.0.34',
    run: `txn-list-append --system mariadb ${atSnapshots}`,
    trigger: '--set innodb_snapshot_isolation=OFF',
    cure: '--set innodb_snapshot_isolation=ON',
  },
  {
    name: 'mariadb-write-skew',
    product: server,
    anomaly: 'G2-item',
    summary:
      'Even with snapshot isolation, each of two transactions can miss the writes of the other.',
    source: 'https://jepsen.io/analyses/mysql-8.0.34',
    run: 'txn-list-append --system mariadb --nemesis none --ops 400 --set innodb_snapshot_isolation=ON',
    trigger: '--set isolation=repeatable-read',
    cure: '--set isolation=serializable',
  },
  {
    name: 'mariadb-read-committed',
    product: server,
    anomaly: 'lost update',
    summary: 'At read committed, money appears: an update overwrites a concurrent one.',
    source: 'https://mariadb.com/docs/server/reference/sql-statements/transactions/set-transaction',
    run: 'bank --system mariadb --nemesis none --ops 400',
    trigger: '--set isolation=read-committed',
    cure: '--set isolation=serializable',
  },
  {
    name: 'mariadb-forgets-on-restart',
    product: server,
    anomaly: 'lost writes',
    summary:
      'A killed server loses the last second of commits if the log is not written on commit.',
    source:
      'https://mariadb.com/docs/server/ref/mdb/system-variables/innodb_flush_log_at_trx_commit',
    run: 'set --system mariadb --read-ratio 0 --rate 100 --nemesis kill --nemesis-interval 3s --time 4s',
    trigger: '--set innodb_flush_log_at_trx_commit=0',
    cure: '--set innodb_flush_log_at_trx_commit=1',
  },
  {
    name: 'galera-lost-updates',
    product: cluster,
    anomaly: 'lost update',
    summary:
      'Money appears in a healthy cluster at repeatable read: a transfer overwrites another.',
    source: report,
    run: 'bank --system galera --nemesis none --ops 400',
    trigger: '--set isolation=repeatable-read',
    cure: '--set isolation=serializable',
  },
  {
    name: 'galera-no-snapshots',
    product: cluster,
    anomaly: 'G-single',
    summary: 'Other transactions can change a row between a read and a write of one transaction.',
    source: 'https://jira.mariadb.org/browse/MDEV-38977',
    run: `txn-list-append --system galera ${atSnapshots}`,
    trigger: '--set innodb_snapshot_isolation=OFF',
    cure: '--set innodb_snapshot_isolation=ON',
  },
  {
    name: 'galera-write-skew',
    product: cluster,
    anomaly: 'G2-item',
    summary:
      'Serializable transactions on two nodes both commit, although each misses the writes of the other.',
    source: report,
    run: 'write-skew --system galera --nemesis none --ops 400',
    trigger: '--set clients=all',
    cure: '--set clients=first',
  },
  {
    name: 'galera-stale-reads',
    product: cluster,
    anomaly: 'stale read',
    summary: 'By default, a node serves reads before it has applied the commits of other nodes.',
    source: 'https://mariadb.com/docs/xpand/ref/mdb/system-variables/wsrep_sync_wait/',
    run: 'register --system galera --nemesis none --ops 4000 --keys 2 --concurrency 12 --read-ratio 0.8',
    trigger: '--set wsrep_sync_wait=0',
    cure: '--set wsrep_sync_wait=7',
  },
  {
    name: 'mariadb-non-repeatable-read',
    product: server,
    anomaly: 'non-repeatable read',
    summary:
      'At repeatable read, a transaction that writes a row then sees changes made to it after its snapshot.',
    source: 'https://jepsen.io/analyses/mysql-8.0.34',
    run: 'txn-list-append --system mariadb --nemesis none --ops 400 --keys 1 --set isolation=repeatable-read --set consistency=read-atomic',
    trigger: '--set innodb_snapshot_isolation=OFF',
    cure: '--set innodb_snapshot_isolation=ON',
  },
  {
    name: 'mariadb-power-cut',
    product: server,
    anomaly: 'lost writes',
    summary: 'Commits that are written but not synced survive a kill, but not a power loss.',
    source:
      'https://mariadb.com/docs/server/ref/mdb/system-variables/innodb_flush_log_at_trx_commit',
    run: 'set --system mariadb --rate 200 --read-ratio 0 --nemesis power:all --nemesis-interval 3s --time 3s --set log_bin=OFF',
    trigger: '--set innodb_flush_log_at_trx_commit=2',
    cure: '--set innodb_flush_log_at_trx_commit=1',
  },
];
