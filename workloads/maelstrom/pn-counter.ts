import type { Checker } from '../../core/verdict/checker.ts';
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import { type History, historyOf, operationsOf } from '../../core/history/history.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { createNamedChecker } from '../checked-by.ts';
import { endless, withDefaultRateLimit } from '../generators/combinators.ts';
import { convergingReads } from './converging-reads.ts';

const maxDelta = 5;

export const pnCounter = defineCounter(
  'pn-counter',
  'a counter with increments and decrements, on which all nodes must converge',
  -maxDelta,
);

export const gCounter = defineCounter(
  'g-counter',
  'a grow-only counter, on which all nodes must converge',
  0,
);

/** One shared counter. Reads may be stale until the last addition; after it, all nodes must converge. */
function defineCounter(name: string, summary: string, minDelta: number): Workload {
  return {
    name,
    summary,
    operations: ['add', 'read'],
    dialect: 'maelstrom',
    defaultFaults: ['partition'],
    generator: ({ readRatio }) =>
      withDefaultRateLimit(
        endless((rng) =>
          rng.float() < readRatio
            ? { op: 'read', value: null }
            : { op: 'add', value: rng.int(minDelta, maxDelta) },
        ),
      ),
    finalGenerator({ concurrency }, history) {
      const { least, greatest } = sumsOf(history);
      return convergingReads(
        concurrency,
        (value) => typeof value === 'number' && value >= least && value <= greatest,
      );
    },
    checker: () => lastReads,
  };
}

/** Returns the range of possible final sums: an indeterminate addition may or may not count. */
function sumsOf(history: History): { readonly least: number; readonly greatest: number } {
  let [least, greatest] = [0, 0];
  for (const { invoke, complete } of operationsOf(history)) {
    if (invoke.op !== 'add' || complete?.phase === 'fail') continue;
    const amount = invoke.value as number;
    if (complete?.phase === 'ok' || amount < 0) least += amount;
    if (complete?.phase === 'ok' || amount > 0) greatest += amount;
  }
  return { least, greatest };
}

const bounds = createNamedChecker('counter-bounds');

const lastReads: Checker = {
  name: bounds.name,
  summary: 'the last read of each node returned a sum that the additions allow',
  check: (history, context) => bounds.check(withLastReads(history), context),
};

/** All additions, and the last successful read of each node that began after them. */
function withLastReads(history: History): History {
  const events = [...history.events()].filter((event) => !isFaultEvent(event));
  const over = events.findLastIndex(({ op }) => op === 'add');
  const last = new Map<string, OpEvent[]>();
  for (const { invoke, complete } of operationsOf(historyOf(events.slice(over + 1)))) {
    if (complete?.phase !== 'ok') continue;
    last.set(invoke.node ?? String(invoke.process), [invoke, complete]);
  }
  const kept = new Set<HistoryEvent>([...last.values()].flat());
  return historyOf(events.filter((event) => event.op === 'add' || kept.has(event)));
}
