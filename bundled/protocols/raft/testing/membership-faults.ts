import type { NodeId } from '../../../../core/node-id.ts';
import { type Rng, rngOf } from '../../../../core/rng.ts';
import type { ClusterOptions, SentMessage, TestCluster } from '../../testing/cluster-types.ts';
import type { Configuration } from '../membership.ts';
import { activeConfiguration } from '../log.ts';
import type { Append, RaftMessage } from '../messages.ts';
import type { RaftState } from '../state.ts';

type Cluster = TestCluster<RaftState, RaftMessage>;
type ActiveFault = NonNullable<ClusterOptions<RaftState, RaftMessage>['onSend']>;

/** The situation when a leader sends entries, from which a fault chooses its timing and targets. */
interface AppendContext {
  readonly leader: NodeId;
  readonly append: Append;
  readonly state: RaftState;
  readonly cluster: Cluster;
  /** Depends only on the time, so that runs are reproducible. */
  readonly rng: Rng;
  readonly others: readonly NodeId[];
}

function injectOnAppend(untilMs: number, act: (context: AppendContext) => void): ActiveFault {
  return ({ from: leader, message }: SentMessage<RaftMessage>, cluster) => {
    const { state } = cluster.node(leader);
    if (cluster.nowMs() > untilMs || message.kind !== 'append' || state === undefined) return;
    const rng = rngOf(Math.floor(cluster.nowMs() * 1000), 'strike');
    const others = rng.shuffle(cluster.ids.filter((id) => id !== leader));
    act({ leader, append: message, state, cluster, rng, others });
  };
}

/**
 * Creates a test fault that partitions the network when a configuration is sent or while learners
 * catch up, leaving the leader with the new members or with random nodes. New leaders immediately
 * get a change request.
 */
export function splitAtChanges(untilMs: number): ActiveFault {
  return injectOnAppend(untilMs, (context) => {
    const { leader, append, state, cluster, rng, others } = context;
    const some = others.slice(0, rng.int(1, 2));
    const joint = findJointConfiguration(append);
    if (joint !== undefined && rng.float() < 0.3) {
      splitOff(context, rng.float() < 0.7 ? addedMembers(joint) : some, rng.int(100, 600));
      if (rng.float() < 0.5) requestChange(context, cluster.ids, rng.int(5, 60));
    }
    const areLearning = state.leading?.change?.phase === 'catching-up';
    if (areLearning && rng.float() < 0.1) splitOff(context, some, rng.int(100, 800));
    if (!isNoOp(append) || rng.float() < 0.5) return;
    const members = rng.shuffle(activeConfiguration(state.log).configuration.members);
    const outside = cluster.ids.filter((id) => !members.includes(id));
    const wanted = [members.slice(1), [...members, ...outside.slice(1)], [leader, ...outside]];
    requestChange(context, rng.pick(wanted), 0);
    if (rng.float() < 0.5) splitOff(context, some, rng.int(50, 400));
  });
}

/**
 * Creates a test fault that makes two successive leaders start different single-server changes: the
 * first replicates only to the added node, and the second removes a node and replicates to only one
 * other (Ongaro 2015).
 */
export function conflictingChanges(untilMs: number): ActiveFault {
  return injectOnAppend(untilMs, (context) => {
    const { leader, append, state, cluster, rng } = context;
    const joint = findJointConfiguration(append);
    if (joint !== undefined && addedMembers(joint).length > 0 && rng.float() < 0.5) {
      splitOff(context, addedMembers(joint), rng.int(150, 500));
    }
    const { members } = activeConfiguration(state.log).configuration;
    const [first = leader, second = leader] = rng.shuffle(members.filter((id) => id !== leader));
    if (isNoOp(append) && rng.float() < 0.5) {
      requestChange(context, without(members, first), 0);
      splitOff(context, [second], rng.int(150, 600));
    } else if (rng.float() < 0.1) {
      requestChange(
        context,
        members.length < cluster.ids.length ? cluster.ids : without(members, first),
        0,
      );
    }
  });
}

function findJointConfiguration({ entries }: Append): Configuration | undefined {
  return entries.find(({ configuration }) => configuration?.former !== undefined)?.configuration;
}

function addedMembers({ members, former = [] }: Configuration): readonly NodeId[] {
  return members.filter((id) => !former.includes(id));
}

function isNoOp({ entries }: Append): boolean {
  const [first, ...more] = entries;
  return first?.command === null && first.configuration === undefined && more.length === 0;
}

function requestChange(
  { cluster, leader }: AppendContext,
  nodes: readonly NodeId[],
  delayMs: number,
): void {
  cluster.after(delayMs, () => void cluster.administer(leader, { op: 'members', nodes }));
}

/** Temporarily partitions the leader and the given nodes from the rest. */
function splitOff(
  { cluster, leader }: AppendContext,
  those: readonly NodeId[],
  lastsMs: number,
): void {
  const side = [...new Set([leader, ...those])];
  const rest = cluster.ids.filter((id) => !side.includes(id));
  cluster.soon(() => cluster.split(side, rest));
  cluster.after(lastsMs, () => {
    for (const one of side) {
      for (const other of rest) {
        cluster.links.heal(one, other);
        cluster.links.heal(other, one);
      }
    }
  });
}

function without(nodes: readonly NodeId[], one: NodeId): readonly NodeId[] {
  return nodes.filter((id) => id !== one);
}
