import type { NodeId } from '../../../core/cluster/node-id.ts';
import { compareBallots } from './ballot.ts';
import type { MessageOf } from './messages.ts';
import type { Page } from './page.ts';
import type { Promises } from './promises.ts';
import { entryAt, setEntry } from './slot-log.ts';

/**
 * Adds a page of a peer's promise. Its reports are valid in any order, but a slot range is complete
 * only when all earlier pages have arrived. Returns the last page of the gap-free prefix, or
 * undefined if the prefix did not grow.
 */
export function addPromisePage(
  promises: Promises,
  from: NodeId,
  message: MessageOf<'promise'>,
): Page | undefined {
  const { pages, ahead } = promises;
  // Ignore unrequested and duplicate pages.
  if (message.from < (pages[from] ?? Infinity) || pages[from] === 0) return undefined;
  mergeReports(promises, message);
  const { next, goesOn } = message;
  const waiting: Page[] = [...(ahead[from] ?? []), { from: message.from, next, goesOn }];
  const findExpected = (): number => waiting.findIndex((page) => page.from === pages[from]);
  let last: Page | undefined;
  for (let index = findExpected(); index >= 0; index = findExpected()) {
    [last] = waiting.splice(index, 1);
    pages[from] = last?.next ?? 0;
  }
  const nextMissing = pages[from] ?? 0;
  ahead[from] = nextMissing === 0 ? [] : waiting.filter((page) => page.from > nextMissing);
  return last;
}

function mergeReports({ reports }: Promises, message: MessageOf<'promise'>): void {
  for (const [slot, round, node, command] of message.reports) {
    if (slot <= reports.base) continue;
    const ballot = { round, node };
    const best = entryAt(reports, slot);
    if (best !== undefined && compareBallots(best.ballot, ballot) >= 0) continue;
    setEntry(reports, slot, { ballot, command });
  }
}
