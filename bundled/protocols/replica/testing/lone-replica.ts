import type { NodeId } from '../../../../core/cluster/node-id.ts';
import type { Durable, Effect, Reply, Request } from '../../../../core/protocol/protocol.ts';
import type { Command, ConsensusEffect } from '../../consensus.ts';
import { type Forward, type ForwardReply, type ReplicaMessage, replicate } from '../index.ts';
import type { ReplicaState } from '../state.ts';
import { type FakeState, fakeConsensus } from './fake-consensus.ts';

/**
 * Node n1 of a three-node cluster on the fake consensus protocol. The test plays all other parts.
 */
export interface LoneReplica {
  readonly state: ReplicaState<FakeState>;
  nowMs: number;
  /** Every effect so far, in order. */
  readonly effects: Effect<ReplicaMessage<string>>[];
  readonly replies: ReadonlyMap<number, Reply>;
  /** The requests forwarded so far. */
  readonly forwards: readonly (Forward & { readonly to: NodeId })[];
  readonly answers: readonly (ForwardReply & { readonly to: NodeId })[];
  request(id: number, request: Request): void;
  cancel(id: number): void;
  tick(afterMs?: number): void;
  hear(from: NodeId, message: ReplicaMessage<string>): void;
  /** Makes the consensus protocol emit these effects now. */
  happens(...effects: ConsensusEffect<string>[]): void;
  /** Sets the leader and the term. */
  leads(leader: NodeId | undefined, term: number): void;
  /** Commits these commands at the next indexes. */
  apply(...commands: Command[]): void;
  /** The command of the latest proposal. */
  proposed(): Command;
  wakeAt(): number;
}

export interface LoneOptions {
  readonly settings?: Readonly<Record<string, string>>;
  readonly durable?: Durable;
  readonly seed?: number;
}

export const fakeReplica = replicate(fakeConsensus);

/** Creates a single replica on a fake consensus protocol, which a test steps by hand. */
export function createLoneReplica(options: LoneOptions = {}): LoneReplica {
  const { settings = {}, durable = { records: [] }, seed = 1 } = options;
  const nodes = ['n1', 'n2', 'n3'];
  const state = fakeReplica.init({ self: 'n1', nodes, durable, seed, nowMs: 0, settings });
  const effects: Effect<ReplicaMessage<string>>[] = [];
  const input = (each: Parameters<typeof fakeReplica.step>[1]): void => {
    effects.push(...fakeReplica.step(state, each, lone.nowMs));
    // Ends the turn.
    if (fakeReplica.wakeAt(state) !== -Infinity) return;
    effects.push(...fakeReplica.step(state, { kind: 'tick' }, lone.nowMs));
  };
  const lone: LoneReplica = {
    state,
    nowMs: 0,
    effects,
    get replies() {
      return collectReplies(effects);
    },
    get forwards() {
      return collectSent(effects, 'forward');
    },
    get answers() {
      return collectSent(effects, 'forwarded');
    },
    request: (id, request) => input({ kind: 'request', id, request }),
    cancel: (id) => input({ kind: 'cancel', id }),
    tick(afterMs = 0) {
      lone.nowMs += afterMs;
      input({ kind: 'tick' });
    },
    hear: (from, message) => input({ kind: 'message', from, message }),
    happens(...next) {
      state.agreement.next = next;
      input({ kind: 'persisted', number: 1 });
    },
    leads(leader, term) {
      const role = leader === 'n1' ? 'leader' : 'follower';
      Object.assign(state.agreement, { role, leader, term });
      input({ kind: 'persisted', number: 1 });
    },
    apply(...commands) {
      const entries = commands.map((command, at) => ({
        index: state.appliedIndex + 1 + at,
        term: state.agreement.term,
        command,
      }));
      lone.happens({ kind: 'apply', entries });
    },
    proposed: () => state.agreement.proposals.at(-1)?.command,
    wakeAt: () => fakeReplica.wakeAt(state),
  };
  return lone;
}

function collectReplies(effects: readonly Effect<ReplicaMessage<string>>[]): Map<number, Reply> {
  const replies = new Map<number, Reply>();
  for (const effect of effects) {
    if (effect.kind !== 'reply') continue;
    if (replies.has(effect.id)) throw new Error(`expected one reply to ${effect.id}, got two`);
    replies.set(effect.id, effect.reply);
  }
  return replies;
}

function collectSent<Kind extends 'forward' | 'forwarded'>(
  effects: readonly Effect<ReplicaMessage<string>>[],
  kind: Kind,
): (Extract<ReplicaMessage<string>, { readonly kind: Kind }> & { readonly to: NodeId })[] {
  return effects.flatMap((effect) => {
    if (effect.kind !== 'send') return [];
    type Wanted = Extract<ReplicaMessage<string>, { readonly kind: Kind }>;
    const { to, message } = effect;
    const all = message.kind === 'bundle' ? message.messages : [message];
    return all.flatMap((each) => (each.kind === kind ? [{ ...(each as Wanted), to }] : []));
  });
}
