import type { BehaviorInvariant } from '../../../core/protocol/behavior-invariant.ts';
import type { StoreName } from '../index.ts';
import type { ReplicaMessage } from '../replica/message.ts';
import { balancerBehavior } from './balancer.ts';
import { chordBehavior, kademliaBehavior } from './dht.ts';
import { paxosMessageRules } from './paxos.ts';
import { quorumBehavior } from './quorum.ts';
import { raftMessageRules } from './raft.ts';
import { ringBehavior } from './ring.ts';
import { commitOrder, inEachShard } from './shards.ts';
import { viewMessageRules } from './views.ts';

/** The behavior invariants of each bundled store. */
export const storeBehaviorInvariants: Readonly<Record<StoreName, readonly BehaviorInvariant[]>> = {
  raft: [inReplica(raftMessageRules)],
  paxos: [inReplica(paxosMessageRules)],
  quorum: quorumBehavior,
  'primary-backup': [inReplica(viewMessageRules)],
  chain: [inReplica(viewMessageRules)],
  balancer: balancerBehavior,
  shards: [inEachShard(inReplica(raftMessageRules)), commitOrder],
  ring: ringBehavior,
  chord: chordBehavior,
  kademlia: kademliaBehavior,
};

/** Adapts an invariant of a consensus protocol to the replica that wraps its messages. */
function inReplica<Message>(
  invariant: BehaviorInvariant<Message>,
): BehaviorInvariant<ReplicaMessage<Message>> {
  return {
    ...invariant,
    watch() {
      const start = invariant.watch();
      return (node) => {
        const inner = start(node);
        return {
          ...inner,
          received: (from, outer) =>
            outer.kind === 'agree' ? (inner.received?.(from, outer.message) ?? null) : null,
          sent: (to, outer) =>
            outer.kind === 'agree' ? (inner.sent?.(to, outer.message) ?? null) : null,
        };
      };
    },
  };
}
