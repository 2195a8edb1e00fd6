import { splitArguments } from '../../../../core/protocol/bug.ts';
import { writeOnlyArgs } from '../../write-only-args.ts';

/** Arguments of `dtest run` that reproduce planted bugs, shared between several bugs. */

/** Leaders fail repeatedly with new entries in their logs. */
export const lostLeaders = splitArguments(
  'register -n 3 --rate 100 --time 10s --nemesis partition:isolate-leader,kill:leader --nemesis-interval 1s',
);

/** Simultaneous elections over links that are sometimes slow. */
const contentionArgs = '--set electionMs=100 --set electionSpreadMs=20 --set preVote=off';

export const contendedElections = splitArguments(
  `register -n 3 --rate 50 --time 10s ${contentionArgs} --nemesis partition:isolate-leader,flaky:slow,power --nemesis-interval 300ms`,
);

/**
 * The same with five nodes, so that duplicated votes can add up to three, and duplicated messages.
 */
export const duplicatedVotes = splitArguments(
  `register -n 5 --rate 50 --time 10s ${contentionArgs} --nemesis partition:isolate-leader,flaky:duplication,kill:leader --nemesis-interval 300ms`,
);

/**
 * Low load and frequent elections, with power loss after a vote is sent but before it is synced.
 */
export const unsyncedVotes = splitArguments(
  'register -n 3 -c 3 --rate 10 --time 10s --set electionMs=60 --set electionSpreadMs=60 --set preVote=off --set checkQuorum=off --nemesis power:after-sending,flaky:loss --nemesis-interval 500ms',
);

/** An isolated leader keeps serving the clients on its side of the partition. */
export const isolatedLeaders = splitArguments(
  'register -n 3 --rate 100 --time 10s --nemesis partition:isolate-leader --nemesis-interval 2s',
);

/** An even number of nodes, repeatedly partitioned into halves. */
export const evenHalves = splitArguments(
  'register -n 4 -c 20 --rate 200 --time 10s --nemesis partition:majority,partition:bridge --nemesis-interval 700ms',
);

/**
 * A leader receives messages late, and its messages are lost. There are enough clients, with a
 * short timeout, that some can read from it while others are blocked on writes.
 */
export const laggingLeaders = splitArguments(
  'register -n 3 -c 60 --rate 200 --time 10s --timeout 500ms --read-ratio 0.7 ' +
    '--set electionMs=100 --set electionSpreadMs=20 --set heartbeatMs=20 --set preVote=off ' +
    '--nemesis flaky:lag --nemesis-interval 1s',
);

/** One entry per message, which exposes the intermediate states that large batches skip. */
export const smallBatches = splitArguments(
  'register -n 3 --rate 200 --time 10s --set maxBatch=1 --nemesis partition,kill:leader,flaky --nemesis-interval 1s',
);

/** Leaders change before replicating much, and their entries are replicated one at a time. */
export const leaderChurn = splitArguments(
  'register -n 3 --rate 300 --time 10s --set maxBatch=1 --set maxInflight=1 ' +
    '--set heartbeatMs=20 --set electionMs=60 --set electionSpreadMs=60 --set preVote=off ' +
    '--set checkQuorum=off --nemesis ' +
    'partition:isolate-leader,partition:isolate-one,kill:leader --nemesis-interval 200ms',
);

/** Power fails after a node has sent a message that depends on unsynced data. */
export const unsyncedSends = splitArguments(
  'register -n 3 --rate 100 --time 10s --nemesis disk:slow,power:after-sending,partition:isolate-one --nemesis-interval 500ms',
);

/**
 * Voters lose their votes, the winner is isolated with unreplicated writes, and another node
 * campaigns in the same term.
 */
export const secondElections = splitArguments(
  'register -n 3 -c 20 --rate 100 --time 5s --read-ratio 0.3 --timeout 500ms --set electionMs=100 --set heartbeatMs=20 --nemesis ambush:second-election --nemesis-interval 500ms',
);

/** The only voter adds new members while its disk is stalled. */
export const hungVoters = splitArguments(
  `${writeOnlyArgs} -n 3 --rate 60 --set members=n2 --set heartbeatMs=20 --set preVote=off --nemesis membership:churn,ambush:hung-disk`,
);

/** Each new leader is isolated and gets a different membership change than its predecessor. */
export const competingChanges = splitArguments(
  `${writeOnlyArgs} -n 4 -c 8 --rate 30 --set heartbeatMs=20 --nemesis membership:churn,ambush:new-leader`,
);
