import { pushAll } from '../../../core/collections/arrays.ts';
import type { LooseItem } from '../loose-event.ts';

/**
 * Sorts events by time. Among simultaneous events, each process keeps its order, and invocations
 * precede the completions of other processes where possible, so that those operations are
 * concurrent. An event without a time stays after its predecessor.
 */
export function sortByTime(items: readonly LooseItem[]): readonly LooseItem[] {
  let timeNs = -Infinity;
  const timed = items.map((item) => ({ item, timeNs: (timeNs = item.timeNs ?? timeNs) }));
  timed.sort((one, other) => one.timeNs - other.timeNs);
  const sorted: LooseItem[] = [];
  for (let from = 0; from < timed.length;) {
    let to = from + 1;
    while (to < timed.length && timed[to]?.timeNs === timed[from]?.timeNs) to++;
    const simultaneous = timed.slice(from, to).map(({ item }) => item);
    pushAll(sorted, simultaneous.length === 1 ? simultaneous : invocationsFirst(simultaneous));
    from = to;
  }
  return sorted;
}

function* invocationsFirst(simultaneous: readonly LooseItem[]): Generator<LooseItem> {
  const queues = [...Map.groupBy(simultaneous, ({ process }) => process).values()].map((own) =>
    own.reverse(),
  );
  const isInvocationNext = (own: readonly LooseItem[]): boolean => {
    const next = own.at(-1);
    return next !== undefined && !isCompletion(next);
  };
  for (const own of queues) while (isInvocationNext(own)) yield own.pop() as LooseItem;
  for (const own of queues) {
    for (let next = own.pop(); next !== undefined; next = own.pop()) yield next;
  }
}

function isCompletion(item: LooseItem): boolean {
  return item.process !== 'nemesis' && item.phase !== 'invoke';
}
