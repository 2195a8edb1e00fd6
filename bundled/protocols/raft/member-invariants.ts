import type { Invariant } from '../../../core/protocol/invariant.ts';
import {
  type Configuration,
  type IndexedConfiguration,
  type Quorum,
  quorumsOf,
} from './membership.ts';
import { activeConfiguration, termAt } from './log.ts';
import type { RaftState } from './state.ts';

/**
 * Two majorities can never decide independently (§6): for consecutive configurations in a log,
 * every quorum of one intersects every quorum of the other.
 */
export const quorumIntersection: Invariant<RaftState> = {
  name: 'meeting quorums',
  summary: 'Quorums of consecutive configurations in a log intersect (Raft §6).',
  watch() {
    const seen = new WeakSet<IndexedConfiguration>();
    return {
      check(node, { log: { configurations } }) {
        for (let at = configurations.length - 1; at > 0; at--) {
          const before = configurations[at - 1];
          const after = configurations[at];
          if (before === undefined || after === undefined || seen.has(after)) return null;
          seen.add(after);
          if (quorumsIntersect(before.configuration, after.configuration)) continue;
          const indexes = `${before.index} and ${after.index}`;
          return `the configurations ${indexes} of ${node} have quorums that do not meet`;
        }
        return null;
      },
    };
  },
};

/**
 * A leader does not change the membership before an entry of its term is committed. An earlier
 * leader's change could still be committed, and the majorities of the two need not intersect
 * (Ongaro's 2015 correction to dissertation §4.1).
 */
export const commitBeforeChange: Invariant<RaftState> = {
  name: 'settled before change',
  summary:
    'A leader commits an entry of its term before it changes the members (Ongaro 2015, on raft-dev).',
  watch: () => ({
    check(node, { role, term, log, commitIndex }) {
      const { index } = activeConfiguration(log);
      if (role !== 'leader' || index <= commitIndex) return null;
      if (termAt(log, index) !== term || termAt(log, commitIndex) === term) return null;
      return `${node} changes the members at index ${index} in term ${term}, of which nothing is committed`;
    },
  }),
};

/**
 * Returns whether the quorums of two configurations always intersect, by the pigeonhole principle.
 */
export function quorumsIntersect(one: Configuration, other: Configuration): boolean {
  return quorumsOf(one).some((left) => quorumsOf(other).some((right) => intersects(left, right)));
}

function intersects(left: Quorum, right: Quorum): boolean {
  const all = new Set([...left.voters, ...right.voters]);
  return left.count + right.count > all.size;
}
