import { batchLimit } from './settings.ts';

export interface PageOptions {
  readonly from: number;
  /** The last slot to include. */
  readonly until: number;
  /** Maximum number of commands per message. */
  readonly maxBatch: number;
  readonly isNoOp: (slot: number) => boolean;
}

/**
 * The slot range of one message. `next` is the first slot of the next page, or 0 on the last page.
 */
export interface Page {
  readonly from: number;
  readonly next: number;
  /** Whether the next page follows without a request. */
  readonly goesOn: boolean;
}

/**
 * Splits a range of log slots into at most `maxPages` consecutive pages, one per message. With one
 * request per page, a long tail would take one round trip per message, and an election could take
 * half a minute.
 */
export function paginate(
  options: PageOptions & { readonly maxPages: number },
): readonly (Page & { readonly through: number })[] {
  const { until, maxPages } = options;
  const pages: (Page & { readonly through: number })[] = [];
  let { from } = options;
  do {
    const through = findLastSlotOfPage({ ...options, from });
    const next = through < until ? through + 1 : 0;
    pages.push({ from, next, through, goesOn: next > 0 && pages.length + 1 < maxPages });
    from = next;
  } while (pages.at(-1)?.goesOn === true);
  return pages;
}

/**
 * Returns the last slot of the page that starts at `from`. No-ops do not count towards the limit:
 * they are tiny, and the α no-ops of a membership change would otherwise delay later commands by a
 * minute with small batches.
 */
export function findLastSlotOfPage({ from, until, maxBatch, isNoOp }: PageOptions): number {
  const last = Math.min(until, from + batchLimit - 1);
  let commands = 0;
  for (let slot = from; slot <= last; slot++) {
    if (!isNoOp(slot) && ++commands > maxBatch) return slot - 1;
  }
  return last;
}
