import { type Json, type ProtocolEffect, defineProtocol } from 'dtest';

/**
 * Registers with one round of Paxos for each operation: Rystsov, "CASPaxos: Replicated State Machines
 * without logs" (2018). The setting `flaw` introduces two mistakes that rarely reach a client, and that
 * the invariants report at once.
 */
type Ballot = readonly [round: number, proposer: string];

interface Slot {
  readonly promised: Ballot;
  readonly accepted: Ballot;
  readonly value: Json;
}

type Message = { readonly key: string; readonly ballot: Ballot } & (
  | { readonly kind: 'prepare' | 'accepted' }
  | { readonly kind: 'promise' | 'rejected'; readonly slot: Slot }
  | { readonly kind: 'accept'; readonly value: Json }
);

interface Proposal {
  readonly id: number;
  readonly op: string;
  readonly input: Json;
  readonly deadlineMs: number;
  awaits: 'promise' | 'accepted';
  voters: string[];
  /** The slot with the highest accepted ballot among the promises. */
  latest: Slot;
}

interface State {
  readonly self: string;
  readonly nodes: readonly string[];
  /** Differs in each incarnation, so that no ballot is used twice. */
  readonly proposer: string;
  readonly flaw: string | undefined;
  readonly timeoutMs: number;
  round: number;
  readonly slots: Map<string, Slot>;
  /** By the round of their ballot. */
  readonly proposals: Map<number, Proposal>;
}

type Effects = ProtocolEffect<Message>[];

const empty: Slot = { promised: [0, ''], accepted: [0, ''], value: null };

export default defineProtocol<State, Message>({
  name: 'cas-paxos',
  operations: ['read', 'write', 'cas'],
  settings: { flaw: ['none', 'early-promise', 'accept-keeps-promise'], timeoutMs: 1000 },
  swarm: { timeoutMs: [500, 2000] },
  roundTrips: 3,

  init: ({ self, nodes, durable, settings, seed, nowMs }) => ({
    self,
    nodes,
    proposer: `${self}/${seed}/${Math.floor(nowMs)}`,
    flaw: settings.flaw,
    timeoutMs: Number(settings.timeoutMs),
    round: 0,
    slots: new Map(durable.records as [string, Slot][]),
    proposals: new Map(),
  }),

  invoke(state, { id, op, key, value: input }, nowMs) {
    const ballot = [++state.round, state.proposer] as const;
    const deadlineMs = nowMs + state.timeoutMs;
    const proposal = { id, op, input, deadlineMs, voters: [], latest: empty };
    state.proposals.set(state.round, { ...proposal, awaits: 'promise' });
    return broadcast(state, { kind: 'prepare', key: String(key), ballot });
  },

  step(state, input, nowMs) {
    if (input.kind === 'message') return receive(state, input.from, input.message);
    const late = [...state.proposals].filter(([, { deadlineMs }]) => deadlineMs <= nowMs);
    return late.flatMap(([round]) => abandon(state, round));
  },

  wakeAt: ({ proposals }) => Math.min(...[...proposals.values()].map((each) => each.deadlineMs)),

  invariants: [
    {
      name: 'an acceptor has promised what it accepted',
      watch: () => ({
        check(node, { slots }) {
          const [key] = [...slots].find(([, slot]) => isLess(slot.promised, slot.accepted)) ?? [];
          return key === undefined
            ? null
            : `${node} accepted a ballot above its promise for key ${key}`;
        },
      }),
    },
  ],

  behaviorInvariants: [
    {
      name: 'a promise is durable before it is sent',
      watch: () => () => {
        const disk = new Map<string, Slot>();
        return {
          stored({ records }) {
            for (const [key, slot] of records as [string, Slot][]) disk.set(key, slot);
            return null;
          },
          sent(to, { kind, key, ballot }) {
            const isEarly = kind === 'promise' && isLess((disk.get(key) ?? empty).promised, ballot);
            return isEarly ? `promised ballot ${ballot[0]} to ${to} before it was on disk` : null;
          },
        };
      },
    },
  ],

  killPoints: {
    'while it awaits votes': ({ proposals }) =>
      [...proposals.values()].some(({ awaits }) => awaits === 'accepted'),
  },
});

function isLess([round, proposer]: Ballot, other: Ballot): boolean {
  return round < other[0] || (round === other[0] && proposer < other[1]);
}

/** A node also sends to itself, so that its own vote counts only when it is durable. */
function broadcast({ nodes }: State, message: Message): Effects {
  return nodes.map((to) => ({ kind: 'send', to, message, early: true }));
}

function receive(state: State, from: string, message: Message): Effects {
  const { kind, key, ballot } = message;
  state.round = Math.max(state.round, 'slot' in message ? message.slot.promised[0] : ballot[0]);
  if (kind !== 'prepare' && kind !== 'accept') return countVote(state, from, message);
  const old = state.slots.get(key) ?? empty;
  if (isLess(ballot, old.promised)) {
    return [{ kind: 'send', to: from, message: { kind: 'rejected', key, ballot, slot: old } }];
  }
  const promised =
    kind === 'accept' && state.flaw === 'accept-keeps-promise' ? old.promised : ballot;
  const slot =
    message.kind === 'accept'
      ? { promised, accepted: ballot, value: message.value }
      : { ...old, promised };
  state.slots.set(key, slot);
  const vote: Message =
    kind === 'accept' ? { kind: 'accepted', key, ballot } : { kind: 'promise', key, ballot, slot };
  const early = kind === 'prepare' && state.flaw === 'early-promise';
  return [
    { kind: 'persist', records: [[key, slot]] },
    { kind: 'send', to: from, message: vote, early },
  ];
}

function countVote(state: State, from: string, message: Message): Effects {
  const { kind, key, ballot } = message;
  const proposal = ballot[1] === state.proposer ? state.proposals.get(ballot[0]) : undefined;
  if (proposal !== undefined && kind === 'rejected') return abandon(state, ballot[0]);
  if (proposal?.awaits !== kind || proposal.voters.includes(from)) return [];
  proposal.voters.push(from);
  if ('slot' in message && isLess(proposal.latest.accepted, message.slot.accepted)) {
    proposal.latest = message.slot;
  }
  if (2 * proposal.voters.length <= state.nodes.length) return [];
  const { value, result } = apply(proposal);
  if (kind === 'promise') {
    proposal.awaits = 'accepted';
    proposal.voters = [];
    return broadcast(state, { kind: 'accept', key, ballot, value });
  }
  state.proposals.delete(ballot[0]);
  return [{ kind: 'reply', id: proposal.id, reply: { kind: 'ok', value: result }, early: true }];
}

/** Returns the register's next value, and the result for the client. */
function apply({ op, input, latest: { value } }: Proposal): { value: Json; result: Json } {
  if (op === 'read') return { value, result: value };
  if (op === 'write') return { value: input, result: null };
  const [expected, replacement] = input as [Json, Json];
  return value === expected ? { value: replacement, result: true } : { value, result: false };
}

function abandon({ proposals }: State, round: number): Effects {
  const { id = 0, awaits } = proposals.get(round) ?? {};
  proposals.delete(round);
  const reply =
    awaits === 'promise'
      ? ({ kind: 'refused', reason: 'no-quorum' } as const)
      : ({ kind: 'unknown', reason: 'too few nodes accepted' } as const);
  return [
    { kind: 'log', message: `abandoned round ${round}` },
    { kind: 'reply', id, reply },
  ];
}
