// cspell:ignore nounixsocket dbpath rseq tunables pthread
import { defineSystem } from '../../custom/definition.ts';
import { consistency } from '../consistency.ts';
import { defineLaggingFailover } from '../lagging-failover.ts';
import { type Mongodb, replicaSet } from './connection.ts';
import { mongodbClient } from './operations.ts';
import { findPrimary, initiateReplicaSet, oplogReplication } from './replica-set.ts';

export const mongodb = defineSystem<Mongodb>({
  name: 'mongodb',
  summary: 'A MongoDB 8 replica set: documents and multi-document transactions.',
  image: 'mongo:8.3',
  packages: [],
  sharesAddresses: true,
  asksAllNodes: true,
  port: 27017,
  settings: {
    w: {
      choice: ['majority', '1'],
      description: 'The write concern: how many members must have a write or a commit.',
    },
    readConcern: {
      choice: ['linearizable', 'majority', 'local'],
      description: 'The read concern outside transactions.',
    },
    txnReadConcern: {
      choice: ['snapshot', 'majority', 'local'],
      description: 'The read concern of transactions.',
    },
    consistency: {
      ...consistency,
      // MongoDB's strongest guarantee is the default.
      choice: [
        'snapshot-isolation',
        ...consistency.choice.filter((level) => level !== 'snapshot-isolation'),
      ],
    },
  },
  command: ({ host, port, dataDir }) => [
    'mongod',
    `--replSet=${replicaSet}`,
    `--bind_ip=${host}`,
    `--port=${port}`,
    `--dbpath=${dataDir}`,
    '--nounixsocket',
    '--quiet',
    '--wiredTigerCacheSizeGB=0.25',
    '--oplogSize=256',
    '--setParameter=diagnosticDataCollectionEnabled=false',
    // The transaction of a disconnected client holds its locks this long. The default is 60 s.
    '--setParameter=transactionLifetimeLimitSeconds=5',
  ],
  // The image sets it to 0, with which mongod refuses to start on Linux 6.19 or newer.
  env: { GLIBC_TUNABLES: 'glibc.pthread.rseq=1' },
  setup: initiateReplicaSet,
  leader: findPrimary,
  nemeses: [defineLaggingFailover(oplogReplication)],
  client: mongodbClient,
});
