import { splitArguments } from '../../../../core/protocol/bug.ts';
import type { Reply } from '../../../../core/protocol/protocol.ts';
import type { ReplicaBug } from '../../bug.ts';
import type { Consensus } from '../../consensus.ts';
import { leaveStage, notLeader, completeRequest } from '../complete-request.ts';
import type { PendingRequest, ReplicaState } from '../state.ts';
import { withStepHooks } from './step-hooks.ts';

const done: Reply = { kind: 'ok', value: null };

/** Returns the requests that wait for their proposal to be applied. */
function proposals<Inner>({ proposed }: ReplicaState<Inner>): readonly PendingRequest[] {
  return [...proposed.values()].flat();
}

/** Bugs in which a leader sends wrong replies to pending writes. */
export const replyBugs: readonly ReplicaBug[] = [
  {
    name: 'raft-ack-on-append',
    summary: 'The leader acknowledges a write as soon as it is in its log.',
    source: 'Raft §5.3',
    anomaly: 'an acknowledged write is lost',
    reproArgs: splitArguments(
      'register -n 3 --rate 100 --time 10s --nemesis partition:isolate-leader,kill:leader --nemesis-interval 1s',
    ),
    plant: (consensus) =>
      withStepHooks(consensus, () => (context) => {
        for (const pending of proposals(context.state)) {
          if (pending.request.op === 'set') completeRequest(context, pending, done);
        }
      }),
  },
  {
    name: 'raft-ack-by-index',
    summary: 'A write is acknowledged when its index is committed, even with a different command.',
    source: 'kurrent-io/KurrentDB#3472, Hoverbear/old-raft-rs#115',
    anomaly: 'an acknowledged write is lost',
    reproArgs: splitArguments(
      'register -n 3 -c 20 --rate 200 --time 10s --timeout 5s --set requestTimeoutMs=5000 --nemesis partition:isolate-leader --nemesis-interval 1s',
    ),
    plant: ackByIndex,
  },
  {
    name: 'raft-stepdown-as-fail',
    summary: 'A leader that steps down reports its pending writes as failed.',
    source: 'databendlabs/openraft#2095, tidwall/summitdb#5',
    anomaly: 'a write that failed is read',
    reproArgs: splitArguments(
      'register -n 5 -c 20 --rate 200 --time 10s --nemesis partition:isolate-leader,pause:leader,flaky --nemesis-interval 1s',
    ),
    plant: (consensus) =>
      withStepHooks(consensus, ({ view }) => (context) => {
        const { state } = context;
        if (!view.leading || state.view.leading) return;
        for (const pending of proposals(state))
          completeRequest(context, pending, notLeader(state.view.leader));
      }),
  },
];

/** Removes pending writes before the store can notice that another command is at their index. */
function ackByIndex<Inner, Message>(
  consensus: Consensus<Inner, Message>,
): ReturnType<typeof withStepHooks<Inner, Message>> {
  let current: ReplicaState<Inner> | undefined;
  let passed: PendingRequest[] = [];
  const watched: Consensus<Inner, Message> = {
    ...consensus,
    step(agreement, input, nowMs) {
      const effects = consensus.step(agreement, input, nowMs);
      for (const effect of effects) {
        if (effect.kind !== 'apply' || current === undefined) continue;
        for (const { index } of effect.entries) {
          for (const pending of current.proposed.get(index) ?? []) {
            if (pending.request.op !== 'set') continue;
            leaveStage(current, pending);
            passed.push(pending);
          }
        }
      }
      return effects;
    },
  };
  return withStepHooks(watched, (state) => {
    current = state;
    passed = [];
    return (context) => {
      for (const pending of passed) completeRequest(context, pending, done);
    };
  });
}
