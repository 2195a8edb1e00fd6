/** Event counts since the node started. */
export interface Counters {
  preVotes: number;
  elections: number;
  electionsWon: number;
  stepDowns: number;
  messagesSent: number;
  messagesReceived: number;
  /** Messages that had a stale term, came from an unknown node or were invalid. */
  messagesIgnored: number;
  proposals: number;
  appendsSent: number;
  entriesSent: number;
  entriesAppended: number;
  /** Times a follower truncated entries that conflicted with the leader's (§5.3). */
  truncations: number;
  appendsRefused: number;
  heartbeatsSent: number;
  snapshotsSent: number;
  snapshotChunksSent: number;
  snapshotsInstalled: number;
  compactions: number;
  reads: number;
  leaseReads: number;
  localReads: number;
  /** Heartbeat rounds started to confirm reads. */
  readRounds: number;
  rejected: number;
  /** Membership changes that this node completed as leader. */
  memberChanges: number;
  /** TimeoutNow messages sent to transfer leadership. */
  handovers: number;
}

/** Creates a Raft node's statistics counters, all zero. */
export function zeroCounters(): Counters {
  return {
    preVotes: 0,
    elections: 0,
    electionsWon: 0,
    stepDowns: 0,
    messagesSent: 0,
    messagesReceived: 0,
    messagesIgnored: 0,
    proposals: 0,
    appendsSent: 0,
    entriesSent: 0,
    entriesAppended: 0,
    truncations: 0,
    appendsRefused: 0,
    heartbeatsSent: 0,
    snapshotsSent: 0,
    snapshotChunksSent: 0,
    snapshotsInstalled: 0,
    compactions: 0,
    reads: 0,
    leaseReads: 0,
    localReads: 0,
    readRounds: 0,
    rejected: 0,
    memberChanges: 0,
    handovers: 0,
  };
}
