import type { NodeId } from '../../../core/cluster/node-id.ts';
import type { ConsensusOptions, ConsensusSnapshot } from '../consensus.ts';
import { initialMembers } from '../members.ts';
import { type Ballot, noBallot } from './ballot.ts';
import type { Leading } from './leading.ts';
import {
  type ChosenMembers,
  type Configuration,
  type Membership,
  configuration,
  noteChosen,
} from './membership.ts';
import type { Promises } from './promises.ts';
import { type DurableState, type PaxosRecord, applyRecord } from './records.ts';
import { type PaxosSettings, readPaxosSettings } from './settings.ts';
import { entryAt, createSlotLog } from './slot-log.ts';

/**
 * The state of one node, as plain data. Every node is acceptor and learner, and sometimes proposer
 * (Paxos Made Simple §2.5).
 */
export interface PaxosState extends DurableState, Membership {
  readonly self: NodeId;
  /** All other nodes, including non-members. */
  readonly peers: readonly NodeId[];
  readonly settings: PaxosSettings;
  readonly seed: number;
  readonly counters: Counters;
  /** Number of persists issued since the node started. */
  persists: number;
  /** The last slot applied to the state machine. */
  applied: number;
  snapshot: PaxosSnapshot | undefined;
  /** The configurations of all slots above the log's base. */
  configurations: readonly Configuration[];
  /** The latest announcement by a leader that slots up to `chosen` are chosen. */
  heard: { readonly ballot: Ballot; readonly chosen: number };
  catchUp: CatchUp | undefined;
  incoming: IncomingSnapshot | undefined;
  role: Role;
  leader: NodeId | undefined;
  /** The time of the last contact with the leader. */
  heardMs: number;
  /** The first slot and the time of the last incomplete promise that this acceptor sent. */
  told: { readonly from: number; readonly atMs: number };
  /** The end of the lease that this acceptor has granted to the leader. */
  grantedUntilMs: number;
  /** The lease holder's ballot. Undefined after a restart. */
  grantedTo: Ballot | undefined;
  /** The current election timeout, chosen at random for each attempt. */
  timeoutMs: number;
  deadlineMs: number;
  draws: number;
  /** The highest round seen in any ballot. */
  highestRound: number;
}

export type Role = Following | Probing | Preparing | Leading;

export interface Following {
  readonly kind: 'following';
}

/** A candidate that is checking whether a quorum would promise, before it starts phase 1. */
export interface Probing {
  readonly kind: 'probing';
  readonly ballot: Ballot;
  readonly granted: NodeId[];
  resendAtMs: number;
}

/** A candidate in phase 1. */
export interface Preparing {
  readonly kind: 'preparing';
  readonly ballot: Ballot;
  /** The number of the persist that makes the local promise durable. */
  readonly persist: number;
  readonly promises: Promises;
  /** The ballot of the leader that requested a transfer to this node, or round 0. */
  readonly released: Ballot;
  resendAtMs: number;
}

/** A pending request to another node for the chosen slots up to `target`. */
export interface CatchUp {
  readonly from: NodeId;
  readonly target: number;
  readonly retryAtMs: number;
}

/** A snapshot whose metadata is the membership of the slots after it. */
export type PaxosSnapshot = ConsensusSnapshot & { readonly meta: readonly ChosenMembers[] };

export interface IncomingSnapshot {
  readonly from: NodeId;
  readonly index: number;
  readonly total: number;
  readonly members: readonly ChosenMembers[];
  readonly parts: string[];
  received: number;
}

export type Counters = ReturnType<typeof zeroCounters>;

/** Recovers a node's state from disk. The chosen prefix is applied in its first step. */
export function initialState(options: ConsensusOptions): PaxosState {
  const { self, nodes, durable, seed, nowMs } = options;
  const settings = readPaxosSettings(options.settings);
  const snapshot = durable.snapshot as PaxosSnapshot | undefined;
  const base = snapshot?.index ?? 0;
  const members = snapshot?.meta ?? [{ slot: 0, members: initialMembers(options) }];
  const state: PaxosState = {
    self,
    peers: nodes.filter((node) => node !== self),
    settings,
    seed,
    configurations: members.map((each) => configuration(each, settings.alpha)),
    counters: zeroCounters(),
    promised: noBallot,
    log: createSlotLog(base),
    chosen: base,
    applied: base,
    persists: 0,
    snapshot,
    heard: { ballot: noBallot, chosen: 0 },
    catchUp: undefined,
    incoming: undefined,
    role: { kind: 'following' },
    leader: undefined,
    heardMs: nowMs,
    timeoutMs: 0,
    deadlineMs: 0,
    draws: 0,
    told: { from: 0, atMs: -Infinity },
    // A lease granted before the crash is forgotten, so it must be waited out (Made Live §5.2).
    grantedUntilMs: settings.reads === 'lease' ? nowMs + settings.electionMs : nowMs,
    grantedTo: undefined,
    highestRound: 0,
  };
  for (const record of durable.records) applyRecord(state, record as PaxosRecord);
  for (let slot = base + 1; slot <= state.chosen; slot++) {
    noteChosen(state, { slot, command: entryAt(state.log, slot)?.command, alpha: settings.alpha });
  }
  state.highestRound = state.promised.round;
  return state;
}

function zeroCounters(): {
  elections: number;
  messages: number;
  accepts: number;
  heartbeats: number;
  rejects: number;
  resends: number;
  noops: number;
  recovered: number;
  catchUps: number;
  snapshotsSent: number;
  snapshotsInstalled: number;
  memberChanges: number;
  handovers: number;
} {
  return {
    elections: 0,
    messages: 0,
    accepts: 0,
    heartbeats: 0,
    rejects: 0,
    resends: 0,
    noops: 0,
    recovered: 0,
    catchUps: 0,
    snapshotsSent: 0,
    snapshotsInstalled: 0,
    memberChanges: 0,
    handovers: 0,
  };
}
