import { splitArguments } from '../../../../core/protocol/bug.ts';
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import { type Quorum, quorumsOf, votersOf } from '../membership.ts';
import { activeConfiguration } from '../log.ts';
import type { RaftState } from '../state.ts';
import { type RaftBug, type RaftInput, mutateRaft } from './mutate.ts';
import { competingChanges } from './repro-args.ts';

/** The leader is partitioned together with the new members, and asked to switch to them. */
const partitionedChange = splitArguments(
  'register -n 5 --rate 200 --time 10s --set members=n1,n2,n3 --nemesis membership:torn --nemesis-interval 1500ms',
);

/** Frequent leader changes and membership changes, some requested right after an election. */
const frequentChanges = splitArguments(
  'register -n 5 --rate 50 --time 10s --set members=n1,n2,n3,n4 --set electionMs=100 ' +
    '--set electionSpreadMs=20 --set heartbeatMs=20 --set preVote=off ' +
    '--nemesis membership:one,partition:isolate-leader --nemesis-interval 300ms',
);

/** Bugs in membership changes. */
export const memberBugs: readonly RaftBug[] = [
  {
    name: 'raft-member-direct',
    summary: 'Any number of members change in one step, without a joint phase.',
    source: 'Raft §6, figure 10',
    anomaly: 'two disjoint majorities',
    reproArgs: partitionedChange,
    plant: mutateRaft(withQuorums(({ log }) => newQuorumOnly(log))),
  },
  {
    name: 'raft-joint-union',
    summary:
      'The joint phase requires a majority of the union instead of a majority of each configuration.',
    source: 'Raft §6; arXiv 2406.17455 (CCF)',
    anomaly: 'two disjoint majorities',
    reproArgs: partitionedChange,
    plant: mutateRaft(
      withQuorums(({ log }) => [majorityOf(votersOf(activeConfiguration(log).configuration))]),
    ),
  },
  {
    name: 'raft-learner-counted',
    summary: 'Learners that are still catching up count towards the majority.',
    source: "Ongaro's dissertation §4.2.1; Mininglamp-OSS/octo-im#43",
    anomaly: 'an acknowledged write is lost',
    reproArgs: partitionedChange,
    plant: mutateRaft(withQuorums(withLearners)),
  },
  {
    name: 'raft-member-two-pending',
    summary: 'A second single-server change begins while the first is not yet committed.',
    source: "Ongaro's dissertation §4.1; redpanda-data/redpanda#17675",
    anomaly: 'two disjoint majorities',
    reproArgs: partitionedChange,
    plant: mutateRaft(singleServerChanges({ before: forgetPending })),
  },
  {
    name: 'raft-member-before-noop',
    summary: "A single-server change begins before an entry of the leader's term is committed.",
    source:
      'Ongaro 2015 (raft-dev, bug in single-server membership changes); atomix/copycat#23, baidu/braft#182, databendlabs/openraft#2051',
    anomaly: 'two disjoint majorities',
    reproArgs: frequentChanges,
    blackBoxReproArgs: competingChanges,
    plant: mutateRaft(singleServerChanges({ before: skipNoOp })),
  },
];

type RaftMutation = Parameters<typeof mutateRaft>[0];

/** Overrides the quorums initially and after every step. */
function withQuorums(quorumsFor: (state: RaftState) => readonly Quorum[]): RaftMutation {
  const overrideQuorums = (state: RaftState): void => {
    activeConfiguration(state.log).quorums = quorumsFor(state);
  };
  return {
    init: (state) => (overrideQuorums(state), state),
    after: (state, effects) => (overrideQuorums(state), effects),
  };
}

function newQuorumOnly(log: RaftState['log']): readonly Quorum[] {
  return quorumsOf({ members: activeConfiguration(log).configuration.members });
}

function majorityOf(voters: readonly NodeId[]): Quorum {
  return { voters, count: Math.floor(voters.length / 2) + 1 };
}

function withLearners({ log, leading }: RaftState): readonly Quorum[] {
  const { configuration } = activeConfiguration(log);
  if (leading?.change?.phase !== 'catching-up') return quorumsOf(configuration);
  const counted = [...new Set([...configuration.members, ...leading.change.members])];
  return [{ ...majorityOf(configuration.members), voters: counted }];
}

/**
 * Creates a Raft variant with single-server membership changes, which need no joint phase because
 * majorities of sets that differ by one node always intersect (dissertation §4.1). This is correct
 * in itself.
 */
export function singleServerChanges({ before }: Pick<RaftMutation, 'before'> = {}): RaftMutation {
  return {
    ...withQuorums(({ log }) => newQuorumOnly(log)),
    before(state, input, nowMs) {
      const given = toSingleServerChange(state, input);
      return before?.(state, given, nowMs) ?? given;
    },
  };
}

/** Reduces a membership change to one step: add one node, or else remove one. */
function toSingleServerChange({ log }: RaftState, input: RaftInput): RaftInput {
  if (input.kind !== 'administer' || input.request.op !== 'members') return input;
  const { members } = activeConfiguration(log).configuration;
  const { nodes: wanted } = input.request;
  const added = wanted.find((node) => !members.includes(node));
  const removed = members.find((node) => !wanted.includes(node));
  const nodes =
    added === undefined ? members.filter((node) => node !== removed) : [...members, added];
  return { ...input, request: { op: 'members', nodes } };
}

function forgetPending({ leading }: RaftState, input: RaftInput): RaftInput {
  const isInFlight = leading?.change !== undefined && leading.change.phase !== 'catching-up';
  if (input.kind === 'administer' && isInFlight) leading.change = undefined;
  return input;
}

function skipNoOp({ leading }: RaftState, input: RaftInput): RaftInput {
  if (leading !== undefined) leading.firstIndex = 0;
  return input;
}
