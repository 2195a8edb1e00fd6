import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isVoter, jointQuorumValue, votersOf } from './membership.ts';
import { activeConfiguration, lastIndexOf, lastTermOf } from './log.ts';
import type { PreVote, PreVoteReply, Vote, VoteReply } from './messages.ts';
import { becomeLeader } from './leadership.ts';
import { resetElectionTimer, randomizeElectionTimeout } from './election-timeout.ts';
import type { RaftState } from './state.ts';
import { type StepContext, send, sendEarly } from './step-context.ts';

/** Starts an election after a full election timeout without contact from a leader (§5.2). */
export function startElection(context: StepContext): void {
  randomizeElectionTimeout(context.state);
  resetElectionTimer(context);
  context.state.leader = undefined;
  if (context.state.settings.preVote) startPreVote(context);
  else campaign(context);
}

/**
 * Starts a pre-vote (dissertation §9.6). A node that cannot win does not increment its term, so it
 * does not depose a working leader when it rejoins after a partition.
 */
function startPreVote(context: StepContext): void {
  const { state } = context;
  state.role = 'pre-candidate';
  state.votes = { [state.self]: true };
  state.counters.preVotes += 1;
  if (hasQuorum(state)) {
    campaign(context);
    return;
  }
  const { log } = state;
  const request = { term: state.term + 1, lastIndex: lastIndexOf(log), lastTerm: lastTermOf(log) };
  for (const voter of otherVoters(state))
    sendEarly(context, voter, { kind: 'pre-vote', ...request });
}

/** Handles TimeoutNow: the leader is transferring leadership to this node (dissertation §3.10). */
export function onTimeoutNow(context: StepContext): void {
  if (mayBeElected(context.state)) campaign(context, true);
}

/**
 * Returns whether this node may campaign. Members may, and so may removed members until they know
 * that their removal is committed: they may be the only nodes that have the configuration entry,
 * and then lead on the votes of others (dissertation §4.2.2).
 */
export function mayBeElected({ log, self, commitIndex }: RaftState): boolean {
  const { configurations } = log;
  return configurations.some(
    ({ configuration }, at) =>
      isVoter(configuration, self) && (configurations[at + 1]?.index ?? Infinity) > commitIndex,
  );
}

/** Votes for itself, and requests votes once that is durable: a node votes once per term (§5.2). */
function campaign(context: StepContext, handover = false): void {
  const { state } = context;
  state.role = 'candidate';
  state.term += 1;
  state.vote = state.self;
  state.votes = {};
  state.counters.elections += 1;
  context.hardChanged = true;
  const { log, term } = state;
  const request = { term, lastIndex: lastIndexOf(log), lastTerm: lastTermOf(log), handover };
  for (const voter of otherVoters(state)) send(context, voter, { kind: 'vote', ...request });
}

/**
 * Counts the candidate's vote for itself once it is durable. Otherwise the only member of a cluster
 * could lead a term that it forgets in a crash.
 */
export function onPersistedVote(context: StepContext): void {
  const { state } = context;
  const { role, self, disk, votes } = state;
  if (role !== 'candidate' || votes[self] === true || disk.hardNumber > disk.synced) return;
  votes[self] = true;
  if (hasQuorum(state)) becomeLeader(context);
}

function otherVoters({ log, self }: RaftState): NodeId[] {
  return votersOf(activeConfiguration(log).configuration).filter((voter) => voter !== self);
}

/**
 * Handles a pre-vote request. A pre-vote is not binding, so it may be granted to several
 * candidates.
 */
export function onPreVote(context: StepContext, from: NodeId, request: PreVote): void {
  const { state } = context;
  const granted = request.term > state.term && isUpToDate(state, request);
  const term = granted ? request.term : state.term;
  send(context, from, { kind: 'pre-vote-reply', term, granted });
}

/** Counts a granted pre-vote, and starts the election once a quorum has granted one. */
export function onPreVoteReply(context: StepContext, from: NodeId, reply: PreVoteReply): void {
  const { state } = context;
  if (state.role !== 'pre-candidate' || !reply.granted || reply.term !== state.term + 1) return;
  state.votes[from] = true;
  if (hasQuorum(state)) campaign(context);
}

/**
 * Handles RequestVote. Grants one vote per term, to the first candidate whose log is up to date
 * (§5.4.1).
 */
export function onVote(context: StepContext, from: NodeId, request: Vote): void {
  const { state } = context;
  const canVote = state.vote === from || (state.vote === null && state.leader === undefined);
  const granted = canVote && isUpToDate(state, request);
  if (granted) {
    context.hardChanged ||= state.vote !== from;
    state.vote = from;
    resetElectionTimer(context);
  }
  send(context, from, { kind: 'vote-reply', term: state.term, granted });
}

/**
 * Counts a granted vote, and becomes leader once a quorum has voted. Votes are recorded per voter,
 * because messages may be duplicated.
 */
export function onVoteReply(context: StepContext, from: NodeId, reply: VoteReply): void {
  const { state } = context;
  if (state.role !== 'candidate' || !reply.granted) return;
  state.votes[from] = true;
  if (hasQuorum(state)) becomeLeader(context);
}

function hasQuorum({ votes, log }: RaftState): boolean {
  return (
    jointQuorumValue(activeConfiguration(log).quorums, (id) => (votes[id] === true ? 1 : 0)) === 1
  );
}

/**
 * The log with the later last term is more up to date; for equal terms, the longer one (§5.4.1).
 */
function isUpToDate({ log }: RaftState, request: PreVote | Vote): boolean {
  const lastTerm = lastTermOf(log);
  if (request.lastTerm !== lastTerm) return request.lastTerm > lastTerm;
  return request.lastIndex >= lastIndexOf(log);
}
