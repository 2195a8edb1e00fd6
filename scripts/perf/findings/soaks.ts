const minute = '--time 60s --rate 50';

/**
 * Arguments of `dtest run` for each database with safe settings, under faults that it should
 * tolerate.
 */
export const soaks: Readonly<Record<string, string>> = {
  postgresql: `txn-list-append --system postgresql ${minute} --nemesis kill --nemesis-interval 10s`,
  patroni: `set --system patroni ${minute} --nemesis kill,switchover --nemesis-interval 20s --read-ratio 0`,
  galera: `register --system galera ${minute} --nemesis pause,bootstrap --nemesis-interval 20s`,
  zookeeper: `lock --system zookeeper ${minute} --nemesis kill,pause --nemesis-interval 15s`,
  rabbitmq: `queue --system rabbitmq ${minute} --nemesis pause,split --nemesis-interval 25s`,
  mariadb: `txn-list-append --system mariadb ${minute} --nemesis kill,pause --nemesis-interval 10s`,
  'redis-sentinel': `set --system redis-sentinel ${minute} --nemesis kill,pause --nemesis-interval 10s --read-ratio 0 --set appendonly=yes --set wait=2`,
  'redis-lock': `lock --system redis-sentinel --nodes 1 ${minute} --nemesis kill,pause --nemesis-interval 10s --set appendonly=yes`,
  redlock: `lock --system redlock ${minute} --nemesis kill,pause --set appendonly=yes`,
  etcd: `register --system etcd --nodes 3 ${minute} --nemesis kill,pause`,
  'nats-sequence': `unique-ids --system nats ${minute} --nemesis kill,pause --nemesis-interval 10s`,
  nats: `queue --system nats ${minute} --nemesis kill,pause --nemesis-interval 10s`,
};

/**
 * Soak tests that occasionally fail because of a published bug in the database, with links to the
 * explanation.
 */
export const knownToFail: Readonly<Record<string, string>> = {
  zookeeper: '../../../systems/databases/README.md#lost-commits-after-an-election',
  nats: '../../../systems/databases/README.md#lost-messages-under-kills-and-pauses',
};
