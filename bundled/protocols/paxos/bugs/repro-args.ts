import { splitArguments } from '../../../../core/protocol/bug.ts';
import { writeOnlyArgs } from '../../write-only-args.ts';

/** Arguments of `dtest run` that reproduce planted bugs, shared between several bugs. */

/** Leaders fail repeatedly, with one entry per message. */
export const lostLeaders = splitArguments(
  'register -n 3 --rate 100 --time 10s --set maxBatch=1 --nemesis partition:isolate-leader,kill:leader,pause:leader --nemesis-interval 1s',
);

/** Timeouts close to the network delay, so that leaders are constantly suspected. */
export const suspectedLeaders = splitArguments(
  'register -n 3 --rate 100 --time 10s --set maxBatch=1 --set heartbeatMs=20 --set electionMs=100 --nemesis partition,kill,pause,flaky --nemesis-interval 300ms',
);

/** The same with five nodes and slow, lossy links, so that responses arrive when they are stale. */
export const lateResponses = splitArguments(
  'register -n 5 --rate 100 --time 10s --set maxBatch=1 --set heartbeatMs=20 --set electionMs=60 --nemesis partition:isolate-leader,flaky:slow,flaky:loss --nemesis-interval 200ms',
);

/**
 * Timeouts close to the network delay, and power loss with slow disks, so that sent messages often
 * depend on unsynced data.
 */
export const slowDisks = splitArguments(
  'register -n 3 --rate 100 --time 10s --set maxBatch=1 --set heartbeatMs=20 --set electionMs=100 --nemesis partition:isolate-leader,disk:slow,flaky,power:after-sending --nemesis-interval 300ms',
);

/** Logs are so short that a lagging node needs a snapshot. */
export const compactedLogs = splitArguments(
  'register -n 3 --rate 100 --time 10s --set maxBatch=1 --set snapshotEntries=10 --set heartbeatMs=20 --set electionMs=100 --nemesis partition,kill,pause --nemesis-interval 500ms',
);

/** An isolated leader keeps serving the clients on its side of the partition. */
export const isolatedLeaders = splitArguments(
  'register -n 3 --rate 100 --time 10s --nemesis partition:isolate-leader --nemesis-interval 2s',
);

/** Enough clients that some can read from a leader while others are blocked on writes. */
const readers =
  'register -n 3 -c 60 --rate 200 --time 10s --timeout 500ms --read-ratio 0.7 --reads lease --set electionMs=100';

/** A lease holder receives messages late, and its messages are lost. */
export const laggingLeaders = splitArguments(
  `${readers} --set heartbeatMs=20 --nemesis flaky:lag --nemesis-interval 1s`,
);

/** A node that cannot reach the leader can still reach an acceptor that does. */
export const bridgedPartitions = splitArguments(
  `${readers} --set heartbeatMs=50 --nemesis partition:bridge --nemesis-interval 500ms`,
);

/**
 * Leaders fail in quick succession with many open slots, which leaves values of old ballots behind.
 */
export const leaderChurn = splitArguments(
  'register -n 5 -c 60 --rate 200 --read-ratio 0.3 --time 10s --set pipeline=100 ' +
    '--set heartbeatMs=20 --set electionMs=100 --nemesis ' +
    'partition:isolate-leader,kill:leader,pause:leader --nemesis-interval 300ms',
);

/** Long, stable faults during which the cluster should make progress. */
export const duels = splitArguments(
  'register -n 3 --rate 20 --time 30s --mode liveness --nemesis partition,kill --nemesis-interval 10s',
);

/** Lagging nodes return while there is no leader, and receive promises one entry per message. */
export const longTails = splitArguments(
  'register -n 7 --rate 50 --read-ratio 0 --time 5s --set heartbeatMs=30 --set electionMs=100 --set maxBatch=1 --set pipeline=1 --nemesis ' +
    '[{"fault":"kill","nodes":["n1","n2","n3"],"at":"0s","for":"4s"},' +
    '{"fault":"kill","nodes":["n4","n5","n6","n7"],"at":"3900ms","for":"500ms"}]',
);

/** Each new leader is isolated, and only then do its predecessor's messages arrive. */
export const returningLeaders = splitArguments(
  'register -n 3 -c 20 --rate 100 --time 5s --read-ratio 0.3 --timeout 500ms ' +
    '--set electionMs=100 --set heartbeatMs=20 --nemesis ' +
    'ambush:new-leader,ambush:second-election,flaky:slow --nemesis-interval 500ms',
);

/** No reads until the end, so that leaders send few heartbeats and learn of each other late. */
export const competingWriters = splitArguments(
  'set -n 5 -c 60 --rate 150 --time 4s --read-ratio 0 --timeout 500ms --set pipeline=100 ' +
    '--set electionMs=60 --set heartbeatMs=30 --nemesis ' +
    'flaky:loss,flaky:slow,ambush:new-leader --nemesis-interval 300ms',
);

/** Quorums intersect in one acceptor, which receives earlier leaders' messages late. */
export const bareMajorities = splitArguments(
  `${writeOnlyArgs} -n 5 -c 40 --rate 100 --set pipeline=100 --set heartbeatMs=30 --nemesis ambush:bare-majority`,
);

/** New members become active immediately, and the old ones are isolated before they learn of it. */
export const suddenChanges = splitArguments(
  `${writeOnlyArgs} -n 4 -c 12 --rate 60 --set members=n1,n2,n3 --set alpha=1 --set heartbeatMs=30 --nemesis membership:halfway`,
);

/** The leader fails while the old members are still deciding writes that the new ones lack. */
export const slowChanges = splitArguments(
  `${writeOnlyArgs} -n 5 -c 60 --rate 250 --set members=n1,n2,n3 --set alpha=100 --set maxBatch=1 --set heartbeatMs=30 --nemesis membership:halfway`,
);
