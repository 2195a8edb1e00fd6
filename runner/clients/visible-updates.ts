// Defines progress under an eventual guarantee, for the pace of faults, the effect of a kill and the
// longest gap.

import { type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { History } from '../../core/history/history.ts';
import type { Json } from '../../core/json.ts';
import type { Plan } from '../../core/run/run.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { isUpdate, listReads } from './operation-kinds.ts';

/** How the reads of a workload with an eventual guarantee show its updates. */
export interface VisibilityOptions {
  readonly reads: ReadonlySet<string>;
  /** Whether clients read far behind the updates on purpose, so that the age of what they see says nothing. */
  readonly keepsBacklog: boolean;
}

/**
 * Returns undefined if an acknowledgment is progress enough. That includes custom workloads, because
 * dtest does not know what their results mean.
 */
export function getVisibilityOptions(
  plan: Plan,
  workload: Workload | undefined,
  { ignoresKeys = false }: { readonly ignoresKeys?: boolean },
): VisibilityOptions | undefined {
  if (workload === undefined || workload.hasCustomGenerator || workload.hasCustomChecker)
    return undefined;
  const isRealTime = !worldTraits[plan.world].hasVirtualTime;
  const { mayHoldLater, keepsBacklog = false } =
    workload.guarantee?.({ ...plan, keys: ignoresKeys ? 1 : plan.keys, isRealTime }) ?? {};
  return mayHoldLater && { reads: listReads(workload.reads), keepsBacklog };
}

/** The increments of one counter. They are all alike, so only their number shows which are visible. */
interface Counter {
  /** In the order of their invocations, without those that certainly failed. */
  readonly increments: OpEvent[];
  highestSum: number;
}

/**
 * Matches the results of reads with the updates that they show. With an eventual guarantee, an
 * acknowledgment proves little: the input queue of a stream processor accepts records while the job is down.
 */
export class VisibleUpdates {
  readonly #options: VisibilityOptions;
  readonly #invocations = new Map<number, OpEvent>();
  /** By value, when each update was sent that no read has shown yet. */
  readonly #unseenNs = new Map<Json, number>();
  readonly #written = new Set<Json>();
  readonly #counters = new Map<OpEvent['key'], Counter>();
  #hasSeenUpdate = false;
  #hasRepeatedValue = false;

  constructor(options: VisibilityOptions) {
    this.#options = options;
  }

  /** Whether reads can show progress. They cannot if clients never read, or write a value twice. */
  get isInformative(): boolean {
    return this.#hasSeenUpdate && !this.#hasRepeatedValue;
  }

  /**
   * Takes each event in order. If it is the first to show some updates, returns when the latest of
   * them was sent, or the present time if clients keep a backlog.
   */
  add(event: OpEvent): number | undefined {
    if (event.phase === 'invoke') {
      this.#invocations.set(event.process, event);
      if (!this.#isRead(event)) this.#addUpdate(event);
      return undefined;
    }
    const invocation = this.#invocations.get(event.process);
    this.#invocations.delete(event.process);
    if (invocation === undefined) return undefined;
    if (event.phase === 'fail') this.#removeIncrement(invocation);
    if (event.phase !== 'ok' || !this.#isRead(invocation)) return undefined;
    const counter = this.#counters.get(event.key);
    const sentNs = counter ? revealIncrements(counter, event.value) : this.#reveal(event.value);
    if (sentNs === undefined) return undefined;
    this.#hasSeenUpdate = true;
    return this.#options.keepsBacklog ? event.timeNs : sentNs;
  }

  /** A dequeue changes its queue, but like any operation without an argument, it only shows other updates. */
  #isRead(invocation: OpEvent): boolean {
    return invocation.value === null || !isUpdate(invocation, this.#options.reads);
  }

  #addUpdate(invocation: OpEvent): void {
    const { op, key, value, timeNs } = invocation;
    if (op === 'add-and-get') {
      const counter = this.#counters.get(key) ?? { increments: [], highestSum: 0 };
      counter.increments.push(invocation);
      this.#counters.set(key, counter);
      return;
    }
    const written = op === 'cas' && Array.isArray(value) ? (value[1] as Json) : value;
    this.#hasRepeatedValue ||= this.#written.has(written);
    this.#written.add(written);
    this.#unseenNs.set(written, timeNs);
  }

  #removeIncrement(invocation: OpEvent): void {
    const { increments = [] } = this.#counters.get(invocation.key) ?? {};
    const at = increments.lastIndexOf(invocation);
    if (at >= 0) increments.splice(at, 1);
  }

  #reveal(result: Json): number | undefined {
    let latestNs: number | undefined;
    for (const value of Array.isArray(result) ? (result as readonly Json[]) : [result]) {
      const sentNs = this.#unseenNs.get(value);
      if (sentNs === undefined) continue;
      this.#unseenNs.delete(value);
      latestNs = Math.max(sentNs, latestNs ?? sentNs);
    }
    return latestNs;
  }
}

/** A sum of n includes the nth increment or a later one, in whichever order they took effect. */
function revealIncrements(counter: Counter, sum: Json): number | undefined {
  if (typeof sum !== 'number' || sum <= counter.highestSum) return undefined;
  counter.highestSum = sum;
  return (counter.increments[sum - 1] ?? counter.increments.at(-1))?.timeNs;
}

/**
 * Lists the times at which an update became visible that was sent after the latest fault had begun.
 * Returns undefined if the reads of this history cannot show that.
 */
export function listProgressTimes(
  history: History,
  options: VisibilityOptions | undefined,
): readonly number[] | undefined {
  if (options === undefined) return undefined;
  const updates = new VisibleUpdates(options);
  const timesNs: number[] = [];
  let faultNs = 0;
  for (const event of history.events()) {
    if (isFaultEvent(event)) {
      if (event.phase === 'active') faultNs = event.timeNs;
      continue;
    }
    const sentNs = updates.add(event);
    if (sentNs !== undefined && sentNs >= faultNs) timesNs.push(event.timeNs);
  }
  return updates.isInformative ? timesNs : undefined;
}
