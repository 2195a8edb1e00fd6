import type { BehaviorInvariant, DiskWrite } from '../../../core/protocol/behavior-invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusSnapshot } from '../consensus.ts';
import { initialMembers } from '../members.ts';
import type { RaftMessage, Vote } from '../raft/messages.ts';
import type { RaftRecord, SnapshotMeta } from '../raft/records.ts';
import { StoredLog } from './stored-log.ts';

/** What all nodes of a cluster have sent. */
interface Cluster {
  readonly leaders: Map<number, NodeId>;
  /** The last vote of each node, which survives its restarts. */
  readonly votes: Map<NodeId, { readonly term: number; readonly candidate: NodeId }>;
  /** After a membership change, this monitor does not know the size of a majority. */
  mayChangeMembers: boolean;
}

/** What one process has stored and received. */
interface Node {
  readonly self: NodeId;
  readonly members: readonly NodeId[];
  readonly log: StoredLog;
  term: number;
  vote: NodeId | null;
  /** The last vote request of each candidate with the highest term. */
  readonly requests: Map<NodeId, Vote>;
  /** The highest index that each follower has acknowledged in its latest term. */
  readonly acknowledged: Map<NodeId, { readonly term: number; readonly matchIndex: number }>;
  /** The highest commit index that it has announced. */
  announced: number;
}

export const raftMessageRules: BehaviorInvariant<RaftMessage> = {
  name: 'justified messages',
  summary:
    'A node votes once per term, for a log that is up to date; ' +
    'its disk has what it grants or acknowledges; and the one leader of a term commits only ' +
    'what a majority has acknowledged (Raft, figure 2).',
  watch() {
    const cluster: Cluster = { leaders: new Map(), votes: new Map(), mayChangeMembers: false };
    return (started) => {
      const node: Node = {
        self: started.self,
        members: initialMembers(started),
        log: new StoredLog(),
        term: 0,
        vote: null,
        requests: new Map(),
        acknowledged: new Map(),
        announced: 0,
      };
      return {
        requested: (_, { op }) => void (cluster.mayChangeMembers ||= op === 'members'),
        received: (from, message) => recordMessage(node, from, message),
        stored: (write) => recordWrite(node, write),
        sent: (to, message) => checkMessage(cluster, node, to, message),
      };
    };
  },
};

function recordMessage({ requests, acknowledged }: Node, from: NodeId, message: RaftMessage): null {
  if (message.kind === 'vote') {
    if (message.term >= (requests.get(from)?.term ?? 0)) requests.set(from, message);
  } else if (message.kind === 'append-reply') {
    const { term = 0, matchIndex = 0 } = acknowledged.get(from) ?? {};
    const isNewer = message.term === term ? message.matchIndex > matchIndex : message.term > term;
    if (isNewer) acknowledged.set(from, message);
  }
  return null;
}

function recordWrite(node: Node, { snapshot, records, replacesAll }: DiskWrite): null {
  if (replacesAll) {
    const { index = 0, meta } = (snapshot ?? {}) as Partial<ConsensusSnapshot>;
    node.term = (meta as SnapshotMeta | undefined)?.term ?? 0;
    node.vote = null;
    node.log.reset(index, node.term);
  }
  for (const record of records as readonly RaftRecord[]) {
    if (record.kind === 'hard') {
      node.term = record.term;
      node.vote = record.vote;
    } else {
      const terms = record.entries.map(({ term }) => term);
      node.log.write(record.index, terms);
    }
  }
  return null;
}

function checkMessage(
  cluster: Cluster,
  node: Node,
  to: NodeId,
  message: RaftMessage,
): string | null {
  const { self, log } = node;
  const { term } = message;
  switch (message.kind) {
    case 'vote':
      return checkVote(cluster, node, term, self);
    case 'vote-reply':
      if (!message.granted) return null;
      return checkVote(cluster, node, term, to) ?? checkCandidateLog(node, term, to);
    case 'append-reply':
      if (node.term >= term && log.lastIndex() >= message.matchIndex) return null;
      return `${self} acknowledged entry ${message.matchIndex} in term ${term}, but its disk has term ${node.term} and ends at entry ${log.lastIndex()}`;
    case 'append':
    case 'heartbeat':
      return checkLeader(cluster, node, term, message.commitIndex);
    case 'commit':
      return checkLeader(cluster, node, term, message.index);
    default:
      return null;
  }
}

function checkVote({ votes }: Cluster, node: Node, term: number, candidate: NodeId): string | null {
  const { self } = node;
  if (node.term !== term || node.vote !== candidate) {
    return `${self} voted for ${candidate} in term ${term}, but its disk has a vote for ${node.vote ?? 'no candidate'} in term ${node.term}`;
  }
  const last = votes.get(self);
  votes.set(self, { term, candidate });
  if (last?.term !== term || last.candidate === candidate) return null;
  return `${self} voted for both ${last.candidate} and ${candidate} in term ${term}`;
}

function checkCandidateLog({ self, log, requests }: Node, term: number, to: NodeId): string | null {
  const request = requests.get(to);
  if (request?.term !== term) return null;
  const lastIndex = log.lastIndex();
  const lastTerm = log.termAt(lastIndex) ?? 0;
  if ((request.lastTerm - lastTerm || request.lastIndex - lastIndex) >= 0) return null;
  return `${self} voted for ${to}, whose log ends at ${request.lastIndex}/${request.lastTerm}, although its own ends at ${lastIndex}/${lastTerm}`;
}

function checkLeader(cluster: Cluster, node: Node, term: number, committed: number): string | null {
  const { self, members, log, acknowledged } = node;
  const leader = cluster.leaders.get(term);
  if (leader === undefined) cluster.leaders.set(term, self);
  else if (leader !== self)
    return `both ${leader} and ${self} sent messages as leader of term ${term}`;
  if (committed <= node.announced || cluster.mayChangeMembers) return null;
  node.announced = committed;
  // An entry of an earlier term may have been committed by an earlier leader.
  if (log.termAt(committed) !== term) return null;
  const holders = members.filter((member) => {
    const ack = acknowledged.get(member);
    return (
      member === self || (ack !== undefined && (ack.term - term || ack.matchIndex - committed) >= 0)
    );
  });
  if (2 * holders.length > members.length) return null;
  return `${self} announced that entry ${committed}/${term} is committed, but only ${holders.join(', ')} acknowledged it`;
}
