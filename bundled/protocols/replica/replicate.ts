import { isMapRenewalDue } from '../../../core/collections/map-renewal.ts';
import {
  type Counters,
  type Input,
  type Protocol,
  type ProtocolOptions,
  type RoleInfo,
  getRoleInfo,
} from '../../../core/protocol/protocol.ts';
import { rngOf } from '../../../core/math/rng.ts';
import { readSettings } from '../../../core/options/settings.ts';
import type { Consensus, ConsensusSnapshot } from '../consensus.ts';
import { type StateMachine, kvStateMachine } from '../kv/index.ts';
import { onForward, admit, cancel, onForwardReply } from './admit.ts';
import { stepConsensus } from './step-consensus.ts';
import { isSnapshotDue, takeMachineSnapshot } from './apply.ts';
import { expire } from './expire.ts';
import { dispatchQueued } from './dispatch.ts';
import { type ReplicaMessage, isReplicaMessage } from './message.ts';
import { flushOutbox } from './outbox.ts';
import { onLeaderChange } from './route.ts';
import { replicaSettings } from './settings.ts';
import { sendReply } from './complete-request.ts';
import type { ReplicaState, StepContext, View } from './state.ts';

/**
 * Builds a replicated key-value store on any consensus protocol: state machine replication
 * (Schneider 1990) with client sessions (Ongaro, dissertation §6.3).
 *
 * A request that is definitely in no log is retried until its deadline, and then rejected. One that
 * may be in a log is never retried and completes as unknown, unless it is idempotent, like reads
 * and writes in a session.
 */
export function replicate<Inner, Message>(
  consensus: Consensus<Inner, Message>,
  machine: StateMachine = kvStateMachine,
): Protocol<ReplicaState<Inner>, ReplicaMessage<Message>> {
  const isInner = (value: unknown): value is Message => consensus.isMessage(value);
  return {
    name: consensus.name,
    init: (options) => init(consensus, machine, options),
    step(state, input, nowMs) {
      const context: StepContext<Inner, Message> = {
        consensus,
        machine,
        state,
        nowMs,
        effects: [],
        retry: false,
      };
      handleInput(context, input);
      if (context.retry || nowMs >= state.retryAtMs) dispatchQueued(context);
      if (input.kind === 'tick') flushOutbox(context);
      if (isSnapshotDue(context)) {
        stepConsensus(context, {
          kind: 'compact',
          index: state.appliedIndex,
          machine: takeMachineSnapshot(context),
        });
      }
      return context.effects;
    },
    wakeAt(state) {
      if (state.outbox.size > 0) return -Infinity;
      return Math.min(consensus.wakeAt(state.agreement), state.deadlineAtMs, state.retryAtMs);
    },
    status(state) {
      const { appliedIndex } = state;
      return { ...consensus.status(state.agreement), appliedIndex };
    },
    counters: (state) => collectCounters(consensus, state),
    standing: (state) => getRoleInfo(consensus, state.agreement),
    isMessage: (value): value is ReplicaMessage<Message> => isReplicaMessage(value, isInner),
  };
}

function init<Inner, Message>(
  consensus: Consensus<Inner, Message>,
  machine: StateMachine,
  options: ProtocolOptions,
): ReplicaState<Inner> {
  const { self, nodes, seed, nowMs } = options;
  const settings = readSettings(replicaSettings, options.settings);
  const snapshot = parseSnapshot(options.durable.snapshot);
  const { records } = options.durable;
  const durable = snapshot === undefined ? { records } : { snapshot, records };
  const agreement = consensus.init({ ...options, durable });
  const status = consensus.status(agreement);
  const bootRng = rngOf(seed, `life of ${self} at ${nowMs} after ${records.length} records`);
  const draw = (): string => bootRng.int(0, 2 ** 32 - 1).toString(36);
  const boot = draw() + draw();
  return {
    self,
    nodes,
    settings,
    agreement,
    boot,
    bootTerm: status.term,
    machine: snapshot === undefined ? machine.empty() : machine.restoreSnapshot(snapshot.machine),
    appliedIndex: snapshot?.index ?? 0,
    sinceSnapshot: { entries: 0, bytes: 0, snapshotBytes: snapshot?.machine.length ?? 0 },
    view: createView(self, status),
    proposer: proposerName({ self, boot }, status.term),
    numbers: 0,
    renewedAtNumber: 0,
    pending: new Map(),
    clients: new Map(),
    queue: new Set(),
    proposed: new Map(),
    readable: new Map(),
    forwarded: new Map(),
    received: new Map(),
    outbox: new Map(),
    deadlineAtMs: Infinity,
    retryAtMs: Infinity,
    counters: {
      forwardsSent: 0,
      forwardsReceived: 0,
      forwardsResent: 0,
      forwardsDoubled: 0,
      requestsOverloaded: 0,
      requestsTimedOut: 0,
      proposalsLost: 0,
      snapshotsTaken: 0,
      snapshotsRestored: 0,
    },
  };
}

function handleInput<Inner, Message>(
  context: StepContext<Inner, Message>,
  input: Input<ReplicaMessage<Message>>,
): void {
  switch (input.kind) {
    case 'request': {
      const { id, request } = input;
      const from = { kind: 'client', id } as const;
      if (request.op !== 'lookup') admit(context, from, request);
      else sendReply(context, from, { kind: 'refused', reason: 'unsupported' });
      return;
    }
    case 'cancel':
      cancel(context, input.id);
      return;
    case 'tick':
      stepConsensus(context, input);
      checkLeaderChange(context);
      expire(context);
      renewMaps(context.state);
      return;
    case 'persisted':
      stepConsensus(context, input);
      checkLeaderChange(context);
      return;
    case 'message':
      handleMessage(context, input.from, input.message);
  }
}

function handleMessage<Inner, Message>(
  context: StepContext<Inner, Message>,
  from: string,
  message: ReplicaMessage<Message>,
): void {
  switch (message.kind) {
    case 'bundle':
      for (const each of message.messages) handleMessage(context, from, each);
      return;
    case 'agree':
      stepConsensus(context, { kind: 'message', from, message: message.message });
      checkLeaderChange(context);
      return;
    case 'forward':
      onForward(context, from, message);
      return;
    case 'forwarded':
      onForwardReply(context, from, message);
  }
}

/** Lets the garbage collector free completed requests early. It has no other effect. */
function renewMaps<Inner>(state: ReplicaState<Inner>): void {
  if (!isMapRenewalDue(state.numbers - state.renewedAtNumber, state.pending.size)) return;
  state.renewedAtNumber = state.numbers;
  state.pending = new Map(state.pending);
  state.clients = new Map(state.clients);
  state.proposed = new Map(state.proposed);
  state.readable = new Map(state.readable);
  state.forwarded = new Map(state.forwarded);
  state.outbox = new Map(state.outbox);
}

/** Detects a change of leader or term. */
function checkLeaderChange<Inner, Message>(context: StepContext<Inner, Message>): void {
  const { consensus, state } = context;
  const { self, view } = state;
  const now = getRoleInfo(consensus, state.agreement);
  const leading = now.role === 'leader';
  const isSame = now.term === view.term && leading === view.leading;
  if (isSame && currentLeader(now, self) === view.leader) return;
  state.view = createView(self, now);
  state.proposer = proposerName(state, now.term);
  onLeaderChange(context);
}

/** A node that has stepped down and has not heard from a successor knows no leader. */
function currentLeader({ role, leader }: RoleInfo, self: string): string | undefined {
  if (role === 'leader') return self;
  return leader === self ? undefined : leader;
}

function createView(self: string, standing: RoleInfo): View {
  const leader = currentLeader(standing, self);
  const view = { term: standing.term, leading: standing.role === 'leader' };
  return leader === undefined ? view : { leader, ...view };
}

function proposerName({ self, boot }: { self: string; boot: string }, term: number): string {
  return `${self}/${boot}/${term}`;
}

function collectCounters<Inner, Message>(
  consensus: Consensus<Inner, Message>,
  { agreement, counters, pending, forwarded, machine }: ReplicaState<Inner>,
): Counters {
  return {
    ...consensus.counters(agreement),
    ...counters,
    requestsWaiting: pending.size,
    forwardsWaiting: forwarded.size,
    sessions: machine.sessions.byId.size,
    keys: machine.values.size,
  };
}

/** Validates the snapshot read from disk, so that corrupt data is never used as state. */
function parseSnapshot(value: unknown): ConsensusSnapshot | undefined {
  if (value === undefined) return undefined;
  const { index, machine } = (value ?? {}) as Readonly<Record<string, unknown>>;
  if (!Number.isSafeInteger(index) || typeof machine !== 'string') {
    throw new Error(
      `expected a durable snapshot with an index and a machine, got ${JSON.stringify(value).slice(0, 80)}; ` +
        'the data directory is corrupt or belongs to another program',
    );
  }
  return value as ConsensusSnapshot;
}
