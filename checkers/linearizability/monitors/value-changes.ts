import type { Operations } from '../operations.ts';
import { type ReturnHeap, createReturnHeap } from './return-heap.ts';

/** Some changes to a value that outnumber the updates that overlap them. */
export interface Shortage {
  /** The call with which the first of them begins. */
  readonly since: number;
  readonly changes: number;
  readonly updates: number;
}

/**
 * Matches the changes of a register to one value with the updates that store it. Changes in disjoint
 * intervals need different updates. Each takes the overlapping update that returns first, which is
 * optimal (Glover's rule for convex bipartite graphs).
 */
export class ValueChanges {
  private readonly operations: Operations;
  private readonly updates: readonly number[];
  private readonly unused: ReturnHeap;
  private readonly starts: number[] = [];
  /** For each change, the return of its update. */
  private readonly matchedReturns: number[] = [];
  private lastEnd = -Infinity;
  private called = 0;

  /** `updates` are the indexes of the operations that change the register to the value, in call order. */
  constructor(operations: Operations, updates: readonly number[]) {
    this.operations = operations;
    this.updates = updates;
    this.unused = createReturnHeap((at) => operations.returns[at] as number);
  }

  /**
   * Adds an interval in which the register changed to the value, unless it overlaps the previous one.
   * Intervals must be added in the order of their ends. Returns false if no update is left for it.
   */
  add(start: number, end: number): boolean {
    const { updates, unused } = this;
    const { calls, returns } = this.operations;
    if (start <= this.lastEnd) return true;
    this.starts.push(start);
    this.lastEnd = end;
    for (; this.called < updates.length; this.called++) {
      const update = updates[this.called] as number;
      if ((calls[update] as number) > end) break;
      if ((returns[update] as number) >= start) unused.add(update);
    }
    while (unused.size() > 0) {
      const returnedAt = returns[unused.take()] as number;
      if (returnedAt < start) continue;
      this.matchedReturns.push(returnedAt);
      return true;
    }
    return false;
  }

  /** After `add` has failed, collects the last change, and each one that took an update from a collected one. */
  findShortage(): Shortage {
    let since = this.starts.at(-1) as number;
    let updates = 0;
    for (let change = this.matchedReturns.length - 1; change >= 0; change--) {
      if ((this.matchedReturns[change] as number) < since) continue;
      since = this.starts[change] as number;
      updates++;
    }
    return { since, changes: updates + 1, updates };
  }
}
