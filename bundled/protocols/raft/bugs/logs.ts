import { jointQuorumValue } from '../membership.ts';
import { activeConfiguration, lastIndexOf, termAt } from '../log.ts';
import type { RaftMessage } from '../messages.ts';
import type { RaftState } from '../state.ts';
import type { RaftEffect } from '../step-context.ts';
import {
  type RaftBug,
  type RaftInput,
  mutateRaft,
  commitThrough,
  sendBeforeSync,
  onMessage,
  onSend,
} from './mutate.ts';
import { unsyncedSends, lostLeaders, leaderChurn, smallBatches } from './repro-args.ts';

/** Bugs in log replication. */
export const logBugs: readonly RaftBug[] = [
  {
    name: 'raft-commit-old-term',
    summary: 'The leader commits entries of earlier terms by counting replicas.',
    source: 'Raft §5.4.2, figure 8; logcabin/logcabin#44',
    anomaly: 'a write is read and then lost',
    whyHidden: 'It is externally visible, but rarely: first at seed 36.',
    reproArgs: leaderChurn,
    plant: mutateRaft({ after: commitAnyTerm }),
  },
  {
    name: 'raft-commit-past-match',
    summary: 'A follower commits up to the end of its log instead of the last matched entry.',
    source: 'Raft §5.3; atomix/copycat#265, databendlabs/databend#3914',
    anomaly: 'a replica applies an entry that no majority has',
    reproArgs: leaderChurn,
    plant: mutateRaft({ after: commitPastMatch }),
  },
  {
    name: 'raft-ack-last-index',
    summary:
      'A follower acknowledges its whole log instead of the entries received, and requests everything after its commit index.',
    source: 'arXiv 2406.17455 (CCF)',
    anomaly: 'an entry is committed that no majority has',
    reproArgs: leaderChurn,
    plant: mutateRaft({
      after: onSend((message, { log, commitIndex }) => {
        if (message.kind === 'append-reply') return { ...message, matchIndex: lastIndexOf(log) };
        if (message.kind !== 'append-refusal') return message;
        // Correct in itself, but needed to expose the bug: with a precise hint, the follower is
        // rarely ahead of the entries that it receives.
        const hintIndex = Math.min(commitIndex, message.hintIndex);
        return { ...message, hintIndex, hintTerm: termAt(log, hintIndex) ?? 0 };
      }),
    }),
  },
  {
    name: 'raft-gap-accepted',
    summary: 'A follower appends entries without the consistency check.',
    source: 'Raft §5.3; oxia-db/oxia#1239',
    anomaly: 'an acknowledged write is lost, and replicas diverge',
    reproArgs: lostLeaders,
    plant: mutateRaft({ before: onMessage(withoutGap) }),
  },
  {
    name: 'raft-ae-truncates-matching',
    summary: "A follower truncates its log after a message's entries, even if they match.",
    source: 'Raft §5.3; ktoso/akka-raft#66, willemt/raft#37, databendlabs/databend#3914',
    anomaly: 'an acknowledged write is lost',
    reproArgs: smallBatches,
    plant: mutateRaft({ before: onMessage(truncateAlways) }),
  },
  {
    name: 'raft-ack-not-durable',
    summary: 'Followers acknowledge entries before they are durable.',
    source: 'Raft §5.3; tikv/tikv#994',
    anomaly: 'an acknowledged write is lost',
    reproArgs: unsyncedSends,
    plant: mutateRaft({ after: sendBeforeSync((message) => message.kind === 'append-reply') }),
  },
  {
    name: 'raft-leader-not-durable',
    summary: 'The leader counts itself before its own disk has the entry.',
    source: "Ongaro's dissertation §10.2.1",
    anomaly: 'an acknowledged write is lost',
    reproArgs: unsyncedSends,
    plant: mutateRaft({
      before(state, input) {
        state.disk.durableIndex = lastIndexOf(state.log);
        return input;
      },
    }),
  },
];

function commitAnyTerm(state: RaftState, effects: RaftEffect[]): RaftEffect[] {
  const { leading, disk, log, self } = state;
  if (leading === undefined) return effects;
  const index = jointQuorumValue(activeConfiguration(log).quorums, (node) =>
    node === self ? disk.durableIndex : (leading.progress[node]?.matchIndex ?? 0),
  );
  return [...effects, ...commitThrough(state, index)];
}

function commitPastMatch(state: RaftState, effects: RaftEffect[], input: RaftInput): RaftEffect[] {
  if (input.kind !== 'message' || input.message.kind !== 'append') return effects;
  if (input.message.term < state.term) return effects;
  return [...effects, ...commitThrough(state, input.message.commitIndex)];
}

function withoutGap(message: RaftMessage, { log }: RaftState): RaftMessage {
  if (message.kind !== 'append') return message;
  const previousIndex = Math.min(message.previousIndex, lastIndexOf(log));
  return { ...message, previousIndex, previousTerm: termAt(log, previousIndex) ?? 0 };
}

function truncateAlways(message: RaftMessage, state: RaftState): RaftMessage {
  if (message.kind !== 'append' || message.term < state.term) return message;
  const { log, commitIndex } = state;
  const { previousIndex, previousTerm } = message;
  if (termAt(log, previousIndex) !== previousTerm) return message;
  const keep = Math.max(previousIndex, commitIndex);
  log.entries.length = Math.min(log.entries.length, Math.max(0, keep - log.baseIndex));
  return message;
}
