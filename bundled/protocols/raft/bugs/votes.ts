import { quorumsOf, votersOf } from '../membership.ts';
import { activeConfiguration } from '../log.ts';
import { splitArguments } from '../../../../core/protocol/bug.ts';
import type { RaftMessage } from '../messages.ts';
import type { raft } from '../raft.ts';
import type { RaftState } from '../state.ts';
import type { RaftEffect } from '../step-context.ts';
import { type RaftBug, type RaftInput, mutateRaft, sendBeforeSync, onMessage } from './mutate.ts';
import {
  contendedElections,
  duplicatedVotes,
  evenHalves,
  unsyncedVotes,
  hungVoters,
  isolatedLeaders,
  lostLeaders,
  secondElections,
} from './repro-args.ts';
import { tornVote } from './torn-votes.ts';

/** Bugs in leader election. */
export const voteBugs: readonly RaftBug[] = [
  {
    name: 'raft-vote-ignores-log',
    summary: 'Votes go to candidates whose logs lack entries.',
    source: 'Raft §5.4.1',
    anomaly: 'an acknowledged write is lost',
    reproArgs: lostLeaders,
    plant: mutateRaft({
      before: onMessage((message) =>
        message.kind === 'vote' || message.kind === 'pre-vote'
          ? { ...message, lastTerm: 2 ** 40 }
          : message,
      ),
    }),
  },
  {
    name: 'raft-quorum-half',
    summary: 'Half of the nodes count as a majority.',
    source: 'Raft §5.1',
    anomaly: 'both sides of a partition make progress',
    reproArgs: isolatedLeaders,
    plant: withQuorums((voters) => Math.max(1, Math.floor(voters / 2))),
  },
  {
    name: 'raft-quorum-even',
    summary: 'The quorum is half the nodes rounded up, which is not a majority of an even number.',
    source: 'Raft §5.1',
    anomaly: 'both sides of a partition make progress',
    reproArgs: evenHalves,
    plant: withQuorums((voters) => Math.ceil(voters / 2)),
  },
  {
    name: 'raft-vote-not-durable',
    summary: 'A vote is sent before it is durable, so a restarted node can vote again.',
    source: 'Raft §5.2; valkey-io/valkey#3887',
    anomaly: 'one term has two leaders',
    reproArgs: unsyncedVotes,
    blackBoxReproArgs: secondElections,
    plant: mutateRaft({ after: sendBeforeSync((message) => message.kind === 'vote-reply') }),
  },
  {
    name: 'raft-own-vote-not-durable',
    summary:
      'A candidate counts its vote before it is durable, so a sole voter leads a term that it may forget.',
    source: 'found by a campaign in an earlier version of this implementation',
    anomaly: 'one term has two leaders',
    reproArgs: hungVoters,
    plant: (base) => ({
      ...base,
      step(state, input, nowMs) {
        const effects = base.step(state, input, nowMs);
        return [...effects, ...countOwnVote(base, state, nowMs)];
      },
    }),
  },
  tornVote,
  {
    name: 'raft-vote-reset-same-term',
    summary: 'The vote is forgotten when a leader of the same term is first heard.',
    source: 'camunda/camunda#5368, eliben/raft#27, microsoft/CCF#8094',
    anomaly: 'one term has two leaders',
    reproArgs: contendedElections,
    plant: mutateRaft({ before: forgetVote }),
  },
  {
    name: 'raft-stale-vote-counted',
    summary: 'Votes of earlier terms count for the current one.',
    source: 'Raft §5.1; andreev-io/little-raft#44',
    anomaly: 'one term has two leaders',
    reproArgs: contendedElections,
    plant: mutateRaft({
      before: onMessage((message, state) =>
        message.kind === 'vote-reply' && message.granted
          ? { ...message, term: state.term }
          : message,
      ),
    }),
  },
  {
    name: 'raft-duplicate-vote-counted',
    summary: 'Votes are counted as messages, not as voters.',
    source: 'ktoso/akka-raft#45',
    anomaly: 'a leader without a majority',
    reproArgs: duplicatedVotes,
    plant: mutateRaft({ before: countDuplicateVote }),
  },
  {
    name: 'raft-no-prevote',
    summary:
      'Nodes that hear no leader campaign at once, and depose the one that others still hear.',
    source: "Cloudflare's outage of November 2020; decentralizedthoughts.github.io, 2020-12-12",
    anomaly: 'leaders keep changing although a majority is healthy',
    reproArgs: splitArguments(
      'register -n 5 --rate 20 --time 30s --mode liveness --nemesis partition:bridge,partition:one-way --nemesis-interval 10s',
    ),
    plant: mutateRaft({
      init: (state) => ({
        ...state,
        settings: { ...state.settings, preVote: false, checkQuorum: false },
      }),
    }),
  },
];

/** Overrides the quorum size. */
function withQuorums(countOf: (voters: number) => number): RaftBug['plant'] {
  const recount = ({ log }: RaftState): void => {
    const present = activeConfiguration(log);
    present.quorums = quorumsOf(present.configuration).map(({ voters }) => ({
      voters,
      count: countOf(voters.length),
    }));
  };
  return mutateRaft({
    init: (state) => (recount(state), state),
    after: (state, effects) => (recount(state), effects),
  });
}

/** Temporarily pretends that the vote, and nothing else, is durable. */
function countOwnVote(base: typeof raft, state: RaftState, nowMs: number): RaftEffect[] {
  const { disk } = state;
  const { synced } = disk;
  if (state.role !== 'candidate' || state.votes[state.self] === true) return [];
  disk.synced = disk.hardNumber;
  const effects = base.step(state, { kind: 'persisted', number: 0 }, nowMs);
  disk.synced = synced;
  return effects;
}

function forgetVote(state: RaftState, input: RaftInput): RaftInput {
  if (input.kind !== 'message' || input.message.term !== state.term) return input;
  const isNews = state.leader === undefined && state.role !== 'leader';
  if (isNews && isFromLeader(input.message)) state.vote = null;
  if (input.message.kind === 'vote' && state.vote === null) state.leader = undefined;
  return input;
}

function isFromLeader({ kind }: RaftMessage): boolean {
  return kind === 'append' || kind === 'heartbeat';
}

function countDuplicateVote(state: RaftState, input: RaftInput): RaftInput {
  if (input.kind !== 'message' || input.message.kind !== 'vote-reply') return input;
  const { from, message } = input;
  const counts = message.granted && message.term === state.term;
  if (!counts || state.votes[from] !== true) return input;
  const { configuration } = activeConfiguration(state.log);
  const silent = votersOf(configuration).find((id) => state.votes[id] !== true);
  if (silent !== undefined) state.votes[silent] = true;
  return input;
}
