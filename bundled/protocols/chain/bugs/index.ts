import { splitArguments } from '../../../../core/protocol/bug.ts';
import { type ViewBug, mutateViews } from '../../views/bugs.ts';
import { isPrimary } from '../../views/commit.ts';
import { appendAt, lastIndexOf } from '../../views/log.ts';
import { markUnwritten } from '../../views/step-context.ts';

/** Repeatedly removes the head, the tail or a middle node. */
const brokenChains =
  'register -n 3 --rate 200 --time 10s --nemesis kill:one,partition:isolate-leader,partition:isolate-one --nemesis-interval 700ms';

/** Isolated nodes keep serving the clients on their side of the partition. */
const isolatedNodes =
  'register -n 3 --rate 200 --time 10s --nemesis partition:isolate-one --nemesis-interval 1s';

/**
 * Planted bugs of chain replication, each a well-known mistake. The correct implementation does not
 * depend on them.
 */
export const chainBugs: readonly ViewBug[] = [
  {
    name: 'chain-head-answers',
    summary: 'The head replies before the write has reached the tail.',
    source: 'van Renesse and Schneider 2004 (why the tail replies)',
    anomaly: 'an acknowledged write is lost',
    reproArgs: splitArguments(brokenChains),
    plant: mutateViews({
      before(state, input) {
        const { disk, decidedIndex } = state;
        if (isPrimary(state)) state.decidedIndex = Math.max(decidedIndex, disk.durableIndex);
        return input;
      },
    }),
  },
  {
    name: 'chain-no-resend',
    summary:
      'When a node is removed, its predecessor does not resend the entries that were in flight.',
    source: 'van Renesse and Schneider 2004 (failure of other servers)',
    anomaly: 'nodes differ, and an acknowledged write is lost',
    reproArgs: splitArguments(brokenChains),
    plant: mutateViews({
      before(state, input) {
        if (input.kind !== 'message' || input.message.kind !== 'feed') return input;
        const { view, previousIndex, previousView } = input.message;
        const { log, agreedIndex } = state;
        const missing = previousIndex - lastIndexOf(log);
        if (view !== state.view.number || agreedIndex !== undefined || missing <= 0) return input;
        // The log cannot have holes, so fill the gap with no-op entries.
        const index = lastIndexOf(log) + 1;
        appendAt(log, index, Array(missing).fill({ view: previousView, command: null }));
        markUnwritten(state, index);
        return input;
      },
    }),
  },
  {
    name: 'chain-stale-tail',
    summary: 'The tail serves reads without confirming that it is still the tail.',
    source: 'van Renesse and Schneider 2004 (servers are fail-stop there)',
    anomaly: 'stale read',
    reproArgs: splitArguments(isolatedNodes),
    plant: mutateViews({
      before(state, input) {
        const { reading, view, self } = state;
        if (view.members.at(-1) !== self) return input;
        for (const node of view.members) reading.confirmed[node] = Infinity;
        return input;
      },
    }),
  },
  {
    name: 'craq-dirty-read',
    summary: 'A node serves reads from its applied state even if a newer write is in flight.',
    source: 'Terrace and Freedman 2009 (why dirty objects need the tail)',
    anomaly: 'stale read',
    reproArgs: splitArguments(`${isolatedNodes} --set queries=any`),
    plant: mutateViews({
      // No command writes this key, so it is always clean.
      before: (_, input) => (input.kind === 'read' ? { ...input, key: '\u{10ffff}' } : input),
    }),
  },
  {
    name: 'craq-no-lease',
    summary:
      'A node serves reads of clean objects although it may have been removed from the chain.',
    source: 'Terrace and Freedman 2009 (membership is left to another service)',
    anomaly: 'stale read',
    reproArgs: splitArguments(`${isolatedNodes} --set queries=any`),
    plant: mutateViews({
      before(state, input) {
        state.reading.leaseUntilMs = Infinity;
        return input;
      },
    }),
  },
];
