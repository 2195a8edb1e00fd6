import type { NodeId } from '../../../../core/cluster/node-id.ts';
import type { Command, Consensus } from '../../consensus.ts';
import { InvariantViolation } from '../../testing/violation.ts';
import { isSameBallot } from '../ballot.ts';
import { type Configuration, configurationAt, isQuorum, noteChosen } from '../membership.ts';
import type { PaxosMessage } from '../messages.ts';
import type { PaxosRecord } from '../records.ts';
import type { PaxosState } from '../state.ts';

type Paxos = Consensus<PaxosState, PaxosMessage>;

/** Everything that the acceptors of one run have durably accepted. */
interface OracleState {
  /** By slot and ballot: the value, and the acceptors that have it durably. */
  readonly votes: Map<string, { readonly value: string; readonly voters: NodeId[] }>;
  readonly values: Map<number, { readonly value: string; readonly command: Command }>;
  /** The latest incarnation of each node. */
  readonly incarnations: Map<NodeId, Incarnation>;
  /** The configurations of the slots. Every slot up to `chosen` is chosen. */
  configurations: readonly Configuration[];
  chosen: number;
}

interface Incarnation {
  readonly state: PaxosState;
  /** The number of its latest write. */
  number: number;
  /** The writes that are not known to be durable yet. */
  writes: Write[];
}

interface Write {
  readonly number: number;
  readonly records: readonly unknown[];
}

/**
 * Wraps Paxos with a test oracle that observes the acceptors, independently of proposers and
 * learners. A value is chosen when a majority of the slot's members has accepted it in one ballot
 * (Paxos Made Simple §2.2). The oracle throws if a ballot has two values for a slot, a slot has two
 * chosen values, or a value is accepted in a slot whose configuration cannot be known yet.
 */
export function withSafetyOracle(consensus: Paxos): Paxos {
  const oracle: OracleState = {
    votes: new Map(),
    values: new Map(),
    incarnations: new Map(),
    configurations: [],
    chosen: 0,
  };
  return {
    ...consensus,
    init(options) {
      const state = consensus.init(options);
      if (oracle.configurations.length === 0) oracle.configurations = state.configurations;
      oracle.incarnations.set(state.self, { state, number: 0, writes: [] });
      recordAccepts(oracle, state, options.durable.records);
      return state;
    },
    step(state, input, nowMs) {
      const own = oracle.incarnations.get(state.self) ?? { state, number: 0, writes: [] };
      if (input.kind === 'persisted') recordDurable(oracle, own, input.number);
      if (input.kind === 'message') recordAcknowledged(oracle, input.from, input.message);
      const effects = consensus.step(state, input, nowMs);
      for (const effect of effects) {
        if (effect.kind !== 'persist' && effect.kind !== 'compact') continue;
        own.number += 1;
        own.writes.push({ number: own.number, records: effect.records });
      }
      return effects;
    },
  };
}

function recordDurable(oracle: OracleState, incarnation: Incarnation, upTo: number): void {
  const durable = incarnation.writes.filter(({ number }) => number <= upTo);
  incarnation.writes = incarnation.writes.filter(({ number }) => number > upTo);
  for (const { records } of durable) recordAccepts(oracle, incarnation.state, records);
}

/**
 * A server sends `accepted` as soon as the write is synced, and may be killed before the acceptor
 * gets its `persisted` input. So that message also shows that a write is durable.
 */
function recordAcknowledged(oracle: OracleState, sender: NodeId, message: PaxosMessage): void {
  const incarnation = oracle.incarnations.get(sender);
  if (incarnation === undefined || message.kind !== 'accepted') return;
  const isAcknowledged = (record: PaxosRecord): boolean =>
    record.kind === 'accept' &&
    record.from === message.from &&
    isSameBallot(record.ballot, message.ballot);
  const write = incarnation.writes.find(({ records }) =>
    (records as readonly PaxosRecord[]).some(isAcknowledged),
  );
  if (write !== undefined) recordDurable(oracle, incarnation, write.number);
}

function recordAccepts(oracle: OracleState, state: PaxosState, records: readonly unknown[]): void {
  for (const record of records as readonly PaxosRecord[]) {
    if (record.kind !== 'accept') continue;
    const ballot = `${record.ballot.round}/${record.ballot.node}`;
    record.commands.forEach((command, at) => {
      recordVote(oracle, state, { slot: record.from + at, ballot, command });
    });
  }
}

function recordVote(
  oracle: OracleState,
  { self, settings: { alpha } }: PaxosState,
  { slot, ballot, command }: { slot: number; ballot: string; command: Command },
): void {
  const { votes, values } = oracle;
  const value = JSON.stringify(command);
  const where = `slot ${slot} in ballot ${ballot}`;
  const cast = votes.get(where) ?? { value, voters: [] };
  if (cast.value !== value) {
    throw new InvariantViolation('one value a ballot', `${where} is ${cast.value} and ${value}`);
  }
  votes.set(where, cast);
  if (!cast.voters.includes(self)) cast.voters.push(self);
  if (slot > oracle.chosen + alpha) {
    const detail = `${self} accepted ${where}, where the members are not agreed on yet`;
    throw new InvariantViolation('window of proposals', detail);
  }
  if (!isQuorum(configurationAt(oracle, slot), cast.voters)) return;
  const before = values.get(slot)?.value ?? value;
  if (before !== value) {
    throw new InvariantViolation('one chosen value', `${where} is ${value}, ${before} was chosen`);
  }
  values.set(slot, { value, command });
  growPrefix(oracle, alpha);
}

function growPrefix(oracle: OracleState, alpha: number): void {
  for (;;) {
    const next = oracle.values.get(oracle.chosen + 1);
    if (next === undefined) return;
    oracle.chosen += 1;
    noteChosen(oracle, { slot: oracle.chosen, command: next.command, alpha });
  }
}
