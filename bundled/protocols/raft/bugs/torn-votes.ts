import { splitArguments } from '../../../../core/protocol/bug.ts';
import type { RaftRecord } from '../records.ts';
import type { RaftState } from '../state.ts';
import type { RaftEffect } from '../step-context.ts';
import type { RaftBug, RaftInput } from './mutate.ts';

/** Frequent elections, with power loss between two writes. */
const slowVotes = splitArguments(
  'register -n 5 -c 3 --rate 10 --time 10s --set electionMs=100 --set electionSpreadMs=20 ' +
    '--set heartbeatMs=20 --set preVote=off --set checkQuorum=off ' +
    '--nemesis power:after-syncing,partition:isolate-leader --nemesis-interval 200ms',
);

/** Maps Raft's write numbers to the host's, since some writes are split in two. */
interface Writes {
  /** Number of writes issued to the host. */
  asked: number;
  /** For each of Raft's writes, the host's number for its last part. */
  readonly ends: number[];
  vote: RaftState['vote'];
  /**
   * Effects that wait for the first part to be durable: the second part and everything after it.
   */
  waiting: { readonly first: number; readonly effects: RaftEffect[] } | null;
}

/** Term and vote are persisted in two separate writes. */
export const tornVote: RaftBug = {
  name: 'raft-vote-record-torn',
  summary: 'Term and vote are separate records, so a crash can leave a new term with an old vote.',
  source: 'hashicorp/raft#661',
  anomaly: 'a vote that no candidate requested',
  reproArgs: slowVotes,
  whyHidden:
    'The torn record names a vote that the node never sent. It still grants at most one vote in that term, so the worst result is a lost election.',
  plant(base) {
    const known = new WeakMap<RaftState, Writes>();
    return {
      ...base,
      init(options) {
        const state = base.init(options);
        known.set(state, { asked: 0, ends: [], vote: state.vote, waiting: null });
        return state;
      },
      step(state, input, nowMs) {
        const writes = known.get(state);
        if (writes === undefined) throw new Error('expected a state created by this wrapper');
        const released = releaseWaiting(writes, input);
        const effects = base.step(state, toRaftWriteNumber(writes, input), nowMs);
        return [...released, ...effects.flatMap((effect) => splitHardState(writes, effect))];
      },
    };
  },
};

function releaseWaiting(writes: Writes, input: RaftInput): RaftEffect[] {
  const { waiting } = writes;
  if (waiting === null || input.kind !== 'persisted' || input.number < waiting.first) return [];
  writes.waiting = null;
  return waiting.effects.flatMap((effect) => assignWriteNumber(writes, effect));
}

function toRaftWriteNumber({ ends }: Writes, input: RaftInput): RaftInput {
  if (input.kind !== 'persisted') return input;
  const later = ends.findIndex((end) => end > input.number);
  return { ...input, number: later === -1 ? ends.length : later };
}

function splitHardState(writes: Writes, effect: RaftEffect): RaftEffect[] {
  const isFree = effect.kind === 'send' && effect.early === true;
  if (writes.waiting !== null && !isFree) {
    writes.waiting.effects.push(effect);
    return [];
  }
  const hard = findHardState(effect);
  const before = writes.vote;
  if (hard !== undefined) writes.vote = hard.vote;
  if (hard === undefined || before === null || hard.vote === null || hard.vote === before) {
    return assignWriteNumber(writes, effect);
  }
  const first: RaftRecord = { ...hard, vote: before };
  writes.waiting = { first: ++writes.asked, effects: [effect] };
  return [{ kind: 'persist', records: [first] }];
}

function assignWriteNumber(writes: Writes, effect: RaftEffect): RaftEffect[] {
  if (effect.kind === 'persist' || effect.kind === 'compact') writes.ends.push(++writes.asked);
  return [effect];
}

function findHardState(effect: RaftEffect): Extract<RaftRecord, { kind: 'hard' }> | undefined {
  if (effect.kind !== 'persist') return undefined;
  const records = effect.records as readonly RaftRecord[];
  return records.find((record) => record.kind === 'hard');
}
