import type { Invariant, Watch } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { sameData } from '../../../core/collections/same-data.ts';
import type { Command } from '../consensus.ts';
import { type Ballot, compareBallots, isSameBallot } from './ballot.ts';
import { oneConfigurationPerSlot } from './member-invariants.ts';
import { durablePromises } from './promise-invariants.ts';
import { type Entry, entryAt, lastSlot } from './slot-log.ts';
import type { PaxosState } from './state.ts';

type PaxosInvariant = Invariant<PaxosState>;

/** "Once a value has been chosen, it is the only one" (Paxos Made Simple §2.1, P2). */
export const oneChosenValue: PaxosInvariant = {
  name: 'one chosen value',
  summary: 'Only a single value is chosen for a slot (Paxos Made Simple §2.1).',
  watch() {
    const values: { readonly command: Command; readonly node: NodeId }[] = [];
    const seen = new Map<NodeId, { state: PaxosState; chosen: number }>();
    return {
      check(node, state) {
        const { log, chosen } = state;
        let before = seen.get(node);
        if (before?.state !== state) {
          before = { state, chosen: 0 };
          seen.set(node, before);
        }
        if (chosen < before.chosen) {
          return `${node} went back from ${before.chosen} chosen slots to ${chosen}`;
        }
        const from = Math.max(log.base, before.chosen) + 1;
        before.chosen = chosen;
        for (let slot = from; slot <= chosen; slot++) {
          const entry = entryAt(log, slot);
          if (entry === undefined) return `${node} knows slot ${slot} to be chosen, and not what`;
          const first = (values[slot] ??= { command: entry.command, node });
          if (sameData(first.command, entry.command)) continue;
          const one = JSON.stringify(first.command);
          const other = JSON.stringify(entry.command);
          return `slot ${slot} is ${one} to ${first.node}, ${other} to ${node}`;
        }
        return null;
      },
    };
  },
};

/**
 * A proposer proposes one value per slot and ballot (Paxos Made Simple §2.2: proposal numbers are
 * unique).
 */
export const oneValuePerBallot: PaxosInvariant = {
  name: 'one value a ballot',
  summary: 'For a slot, one value is proposed in a ballot (Paxos Made Simple §2.2).',
  watch() {
    /** For each slot, the entries seen there, one per ballot. */
    const known: Entry[][] = [];
    const check = (slot: number, entry: Entry): string | null => {
      const here = (known[slot] ??= []);
      const first = here.find(({ ballot }) => isSameBallot(ballot, entry.ballot));
      if (first === undefined) here.push(entry);
      else if (!sameData(first.command, entry.command)) {
        const one = JSON.stringify(first.command);
        const other = JSON.stringify(entry.command);
        return `slot ${slot} in ballot ${formatBallot(entry.ballot)} is ${one} and ${other}`;
      }
      return null;
    };
    return watchNewAccepts(({ slot, entry }) => check(slot, entry));
  },
};

/**
 * The promised ballot and each slot's accepted ballot never decrease, and no accepted ballot
 * exceeds the promise (Paxos Made Simple §2.2: P1a and phase 2b).
 */
export const monotonicBallots: PaxosInvariant = {
  name: 'kept promises',
  summary:
    "An acceptor's ballots only rise, and none is above its promise (Paxos Made Simple §2.2).",
  watch() {
    const promises = new Map<NodeId, { state: PaxosState; promised: Ballot }>();
    const accepted = watchNewAccepts(({ slot, entry, before, state }) => {
      const { self: node, promised } = state;
      const { ballot } = entry;
      if (compareBallots(ballot, promised) > 0) {
        return `${node} accepted ${formatBallot(ballot)} in slot ${slot} and promised ${formatBallot(promised)}`;
      }
      if (before === undefined || compareBallots(before.ballot, ballot) <= 0) return null;
      return `${node} went back in slot ${slot} from ${formatBallot(before.ballot)} to ${formatBallot(ballot)}`;
    });
    return {
      check(node, state) {
        const { promised } = state;
        const before = promises.get(node);
        if (before?.state !== state) promises.set(node, { state, promised });
        else if (before.promised !== promised) {
          if (compareBallots(before.promised, promised) > 0) {
            return `${node} went back from its promise ${formatBallot(before.promised)} to ${formatBallot(promised)}`;
          }
          before.promised = promised;
        }
        return accepted.check(node, state);
      },
    };
  },
};

/**
 * A candidate selects reports by ballot, so each report must carry the ballot in which it was
 * accepted.
 */
export const earlierReports: PaxosInvariant = {
  name: 'earlier reports',
  summary:
    'A promise reports what was accepted in earlier ballots (Paxos Made Simple §2.2, phase 1b).',
  watch: () => ({
    check(node, { role }) {
      if (role.kind !== 'preparing') return null;
      const { reports } = role.promises;
      const slot = lastSlot(reports);
      const report = entryAt(reports, slot);
      if (report === undefined || !isSameBallot(report.ballot, role.ballot)) return null;
      return `${node} was told that slot ${slot} was accepted in ${formatBallot(role.ballot)}, in which it has proposed nothing`;
    },
  }),
};

interface Accepted {
  readonly state: PaxosState;
  readonly slot: number;
  readonly entry: Entry;
  /** The slot's entry at the previous check. */
  readonly before: Entry | undefined;
}

/** Calls `check` for each newly accepted entry above a node's chosen prefix. */
function watchNewAccepts(checkAccept: (accepted: Accepted) => string | null): Watch<PaxosState> {
  const seen = new Map<NodeId, { state: PaxosState; entries: (Entry | undefined)[] }>();
  return {
    check(node, state) {
      let before = seen.get(node);
      if (before?.state !== state) {
        before = { state, entries: [] };
        seen.set(node, before);
      }
      const { entries } = before;
      // Acceptors cannot affect chosen slots.
      for (let slot = state.chosen + 1; slot <= lastSlot(state.log); slot++) {
        const entry = entryAt(state.log, slot);
        const known = entries[slot];
        if (entry === known || entry === undefined) continue;
        entries[slot] = entry;
        const violation = checkAccept({ state, slot, entry, before: known });
        if (violation !== null) return violation;
      }
      return null;
    },
  };
}

function formatBallot({ round, node }: Ballot): string {
  return `${round}/${node}`;
}

export const paxosInvariants: readonly PaxosInvariant[] = [
  oneChosenValue,
  oneValuePerBallot,
  monotonicBallots,
  earlierReports,
  durablePromises,
  oneConfigurationPerSlot,
];
