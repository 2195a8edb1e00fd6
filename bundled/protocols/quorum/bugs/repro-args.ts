import { splitArguments } from '../../../../core/protocol/bug.ts';

/** Concurrent writers without faults. */
export const quietWriters = splitArguments(
  'rw -n 3 -c 20 --rate 200 --time 5s --read-ratio 0.5 --nemesis none',
);

/** Delayed messages make replicas diverge, while many clients read few keys. */
export const laggingNodes = splitArguments(
  'rw -n 3 -c 30 --rate 300 --time 10s --keys 2 --read-ratio 0.7 --nemesis flaky:lag,flaky:slow,partition:isolate-one --nemesis-interval 700ms',
);

/** Nodes lose unsynced data, one at a time. */
export const failingPower = splitArguments(
  'rw -n 3 --rate 200 --time 10s --nemesis power:one,power:after-sending,partition:isolate-one --nemesis-interval 500ms',
);

/** Power fails after a node has acknowledged data that is not yet synced. */
export const slowDisks = splitArguments(
  'rw -n 3 --rate 200 --time 10s --nemesis disk:slow,power:after-sending,partition:isolate-one --nemesis-interval 500ms',
);

/** Keys are deleted while a node is unreachable. */
export const missedDeletions = splitArguments(
  'kv -n 3 --rate 200 --time 10s --nemesis partition:isolate-one,kill:one --nemesis-interval 700ms',
);

/** Clock faults only. */
export const wrongClocks = splitArguments(
  'rw -n 3 --rate 100 --time 5s --nemesis clock:jump --nemesis-interval 1s',
);
