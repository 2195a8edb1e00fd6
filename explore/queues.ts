// The cases that remain to be tried, each kind in its order. Every run may reveal further ones.
import { type Case, type PlacedFault, inOrder } from './cases.ts';
import { type FaultKind, faultKinds } from './faults.ts';
import type { Alternative } from './scheduler.ts';
import type { Site } from './trace.ts';

/** The second occurrence of a statement ranks with the first one under a fault this much later. */
const occurrenceRank = 3;

/**
 * Lists the cases that add one fault to `earlier`, the most promising first. A statement of a
 * background poll counts once, and comes last.
 */
export function listFaultCases(
  sites: readonly Site[],
  selected: readonly FaultKind[],
  background: ReadonlySet<string>,
  earlier: readonly PlacedFault[] = [],
): Case[] {
  return sites
    .map((site) => ({ ...site, isBackground: background.has(site.label) }))
    .filter(({ isBackground, occurrence }) => !isBackground || occurrence === 1)
    .flatMap(({ name, kinds, occurrence, isBackground }) =>
      kinds
        .filter((kind) => selected.includes(kind))
        .map((kind) => ({
          faults: [...earlier, { kind, position: name }],
          rank:
            faultKinds.indexOf(kind) +
            occurrenceRank * (occurrence - 1) +
            (isBackground ? faultKinds.length : 0),
        })),
    )
    .toSorted((one, other) => one.rank - other.rank)
    .map(({ faults }) => ({ faults }));
}

/**
 * Enumerates interleavings by iterative context bounding (Musuvathi and Qadeer 2007). Each is derived
 * from the one without its last switch, so none occurs twice.
 */
export class Interleavings {
  /** The switches of each waiting interleaving, by cost. */
  readonly #byCost: (readonly Alternative[])[][] = [[[]]];
  readonly #maxPreemptions: number;
  #taken: readonly Alternative[] = [];

  constructor(maxPreemptions: number) {
    this.#maxPreemptions = maxPreemptions;
  }

  get size(): number {
    return this.#byCost.flat().length;
  }

  /** Removes the cheapest interleaving, if it costs no more than this. */
  take(maxCost = Infinity): Case | undefined {
    const switches = this.#byCost
      .find((queue, cost) => cost <= maxCost && queue.length > 0)
      ?.shift();
    if (switches === undefined) return undefined;
    this.#taken = switches;
    return { ...inOrder, switches };
  }

  /** Adds the interleavings that continue the one that was taken last. */
  extend(alternatives: readonly Alternative[]): void {
    for (const alternative of alternatives) {
      const switches = [...this.#taken, alternative];
      const preemptions = switches.filter(({ isPreemption }) => isPreemption).length;
      if (preemptions > this.#maxPreemptions) continue;
      // Otherwise all n! serial orders would come before the first preemption.
      const cost = preemptions + Math.max(0, switches.length - preemptions - 1);
      while (this.#byCost.length <= cost) this.#byCost.push([]);
      this.#byCost[cost]?.push(switches);
    }
  }
}
