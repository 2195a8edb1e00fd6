import type { DatabaseFinding } from './finding.ts';

const product = 'MongoDB 8.3';
const failover =
  '--system mongodb --concurrency 4 --nemesis failover --nemesis-interval 3s --time 4s';

export const mongodbFindings: readonly DatabaseFinding[] = [
  {
    name: 'mongodb-rollback-loses-writes',
    product,
    anomaly: 'lost writes',
    summary: 'Writes that only the primary has acknowledged are rolled back after a failover.',
    source: 'https://www.mongodb.com/docs/manual/core/replica-set-rollbacks/',
    run: `set ${failover} --read-ratio 0 --rate 30`,
    trigger: '--set w=1',
    cure: '--set w=majority',
  },
  {
    name: 'mongodb-weak-transactions',
    product,
    anomaly: 'incompatible order',
    summary:
      'With weak read and write concerns, transactions read committed transactions that a failover then undoes.',
    source: 'https://jepsen.io/analyses/mongodb-4.2.6',
    run: `txn-list-append ${failover} --keys 3 --rate 30`,
    trigger: '--set w=1 --set txnReadConcern=local',
    cure: '--set w=majority --set txnReadConcern=snapshot',
  },
];
