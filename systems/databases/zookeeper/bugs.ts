import { type PlantedBugEntry, splitArguments } from '../../../core/protocol/bug.ts';

const reproArgs = splitArguments('lock --nemesis none --time 8s');

export const zookeeperBugs: readonly PlantedBugEntry[] = [
  {
    name: 'zookeeper-lock-name-order',
    summary: 'Waiters are ordered by node name instead of by sequence number.',
    source: 'ZooKeeper Recipes and Solutions, Locks',
    anomaly: 'two clients hold a lock at once',
    reproArgs,
  },
  {
    name: 'zookeeper-lock-no-second-look',
    summary:
      'A waiter takes the lock when its predecessor leaves the queue, without checking that it is now first.',
    source: 'ZooKeeper Recipes and Solutions, Locks',
    anomaly: 'two clients hold a lock at once',
    reproArgs,
  },
  {
    name: 'zookeeper-lock-old-ephemeral',
    summary:
      'A client with a new session reuses the ephemeral node of its previous session, which is about to expire.',
    source: 'CURATOR-604',
    anomaly: 'two clients hold a lock at once',
    reproArgs,
  },
];
