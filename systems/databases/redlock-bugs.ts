import { type PlantedBugEntry, splitArguments } from '../../core/protocol/bug.ts';

export const redlockBugs: readonly PlantedBugEntry[] = [
  {
    name: 'redlock-release-any',
    summary: 'A release deletes the lock even if another client now holds it.',
    source:
      'redis.io, Distributed Locks with Redis; nexspence/nexspence#223, kent8192/reinhardt-web#2714',
    anomaly: 'two clients hold a lock at once',
    reproArgs: splitArguments('lock --nemesis none --time 8s --set fencing=yes'),
  },
];
