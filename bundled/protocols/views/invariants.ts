import type { Invariant } from '../../../core/protocol/invariant.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { isPrimary } from './commit.ts';
import { type ViewLog, viewAt } from './log.ts';
import type { ViewState } from './state.ts';

type ViewInvariant = Invariant<ViewState>;

const viewAgreement: ViewInvariant = {
  name: 'one view a number',
  summary: 'All nodes agree on the members of a view and their order (Oki and Liskov 1988).',
  watch() {
    const known = new Map<number, string>();
    return {
      check(node, { view: { number, members } }) {
        const names = members.join(', ');
        const first = known.get(number) ?? names;
        known.set(number, first);
        return first === names ? null : `view ${number} has ${first}, to ${node} it has ${names}`;
      },
    };
  },
};

/** An entry at the time its commit was first observed. */
interface Committed {
  /** The view in which the entry was created. */
  readonly view: number;
  readonly inView: number;
  readonly members: readonly NodeId[];
}

/**
 * Records newly committed entries by 1-based index. Entries that were compacted immediately stay
 * undefined.
 */
function recordCommitted(
  committed: (Committed | undefined)[],
  { log, commitIndex, view }: ViewState,
): number {
  const from = committed.length || 1;
  for (let index = from; index <= commitIndex; index++) {
    const own = viewAt(log, index);
    const entry = { view: own ?? 0, inView: view.number, members: view.members };
    committed[index] = own === undefined ? undefined : entry;
  }
  return from;
}

function hasEntry(log: ViewLog, index: number, { view }: Committed): boolean {
  return index <= log.baseIndex || viewAt(log, index) === view;
}

const storedOnAllMembers: ViewInvariant = {
  name: 'kept by all members',
  summary:
    'A committed entry is in the log of every member of the view, and survives crashes (van Renesse and Schneider 2004).',
  watch() {
    const committed: (Committed | undefined)[] = [];
    const states = new Map<NodeId, ViewState>();
    const views = new Map<NodeId, number>();
    const findMissingEntry = (node: NodeId, from: number): string | null => {
      const log = states.get(node)?.log;
      for (let index = from; index < committed.length; index++) {
        const entry = committed[index];
        if (entry?.members.includes(node) !== true) continue;
        if (log !== undefined && hasEntry(log, index, entry)) continue;
        return `entry ${index} was committed in view ${entry.inView}, and its member ${node} lacks it`;
      }
      return null;
    };
    return {
      check(node, state) {
        const isRestarted = states.get(node) !== state;
        states.set(node, state);
        const isNewView = views.get(node) !== state.view.number;
        views.set(node, state.view.number);
        const missing = isRestarted ? findMissingEntry(node, 1) : null;
        if (missing !== null || state.commitIndex < committed.length) return missing;
        const from = recordCommitted(committed, state);
        // If the view changed in the same step, the view of the commit is ambiguous.
        if (isNewView) for (let at = from; at < committed.length; at++) committed[at] = undefined;
        return state.view.members.map((each) => findMissingEntry(each, from)).find(Boolean) ?? null;
      },
    };
  },
};

const primaryCompleteness: ViewInvariant = {
  name: 'the first has all',
  summary:
    'The primary of a view has all entries committed in earlier views (Oki and Liskov 1988).',
  watch() {
    const committed: (Committed | undefined)[] = [];
    const led = new Map<NodeId, number>();
    return {
      check(node, state) {
        const { log, view } = state;
        if (state.commitIndex >= committed.length) recordCommitted(committed, state);
        if (!isPrimary(state) || led.get(node) === view.number) return null;
        led.set(node, view.number);
        const missing = committed.findIndex(
          (entry, index) =>
            entry !== undefined && entry.inView < view.number && !hasEntry(log, index, entry),
        );
        return missing < 0
          ? null
          : `${node} is first in view ${view.number} without entry ${missing}`;
      },
    };
  },
};

export const viewInvariants: readonly ViewInvariant[] = [
  viewAgreement,
  storedOnAllMembers,
  primaryCompleteness,
];
