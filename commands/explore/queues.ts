// The cases that remain to be tried, each kind in its order. Every run may reveal further ones.
import type { Case, PlacedFault } from './cases.ts';
import { type FaultKind, faultKinds } from './faults.ts';
import type { Alternative } from './interleaving.ts';
import type { Site } from './trace.ts';

/** `site` and `kind` are those of its last fault. */
export interface FaultCase extends Case {
  readonly site: Site;
  readonly kind: FaultKind;
}

export interface Interleaving extends Case {
  readonly switches: readonly Alternative[];
}

/** A preemption at a statement without a conflict costs more than two at conflicts. */
const commutingCost = 3;

/** The second occurrence of a statement ranks with the first one under a fault this much later. */
const occurrenceRank = 3;
const readRank = 1;

/**
 * Lists the cases that add one fault to `earlier`, the most promising first. A statement of a
 * background poll counts once, and comes last.
 */
export function listFaultCases(
  sites: readonly Site[],
  selected: readonly FaultKind[],
  earlier: readonly PlacedFault[] = [],
): FaultCase[] {
  const rank = ({ site: { occurrence, isBackground, step }, kind }: FaultCase): number =>
    faultKinds.indexOf(kind) +
    occurrenceRank * (occurrence - 1) +
    (step.hasChanged === true ? 0 : readRank) +
    (isBackground ? faultKinds.length : 0);
  return sites
    .filter(({ isBackground, occurrence }) => !isBackground || occurrence === 1)
    .flatMap((site) =>
      site.kinds
        .filter((kind) => selected.includes(kind))
        .map((kind) => ({ faults: [...earlier, { kind, position: site.name }], site, kind })),
    )
    .toSorted((one, other) => rank(one) - rank(other));
}

/**
 * Enumerates interleavings by iterative context bounding (Musuvathi and Qadeer 2007). Each is derived
 * from the one without its last switch, so none occurs twice.
 */
export class Interleavings {
  readonly #byCost: Interleaving[][] = [];
  readonly #maxPreemptions: number;
  readonly #isConflict: (alternative: Alternative) => boolean;

  constructor(maxPreemptions: number, isConflict: (alternative: Alternative) => boolean) {
    this.#maxPreemptions = maxPreemptions;
    this.#isConflict = isConflict;
  }

  list(): readonly Interleaving[] {
    return this.#byCost.flat();
  }

  /** Removes the cheapest interleaving. */
  take(): Interleaving | undefined {
    return this.#byCost.find((queue) => queue.length > 0)?.shift();
  }

  add(switches: readonly Alternative[]): void {
    const preemptions = switches.filter(({ isPreemption }) => isPreemption);
    if (preemptions.length > this.#maxPreemptions) return;
    // Otherwise all n! serial orders would come before the first preemption.
    let cost = Math.max(0, switches.length - preemptions.length - 1);
    for (const each of preemptions) cost += this.#isConflict(each) ? 1 : commutingCost;
    while (this.#byCost.length <= cost) this.#byCost.push([]);
    this.#byCost[cost]?.push({ faults: [], switches });
  }
}
