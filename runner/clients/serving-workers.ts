import { type HistoryEvent, isFaultEvent } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { isError } from '../../core/history/reason.ts';
import type { Rng } from '../../core/math/rng.ts';

/** The rest of the operations find out whether another node has begun to serve. */
const preferredShare = 0.8;

/** Prefers the clients of nodes that serve, so that followers do not refuse most of a run's operations. */
export class ServingWorkers {
  readonly #workers: number;
  readonly #rng: Rng;
  readonly #nodes = new Map<number, NodeId | undefined>();
  readonly #failing = new Set<NodeId | undefined>();

  constructor(workers: number, rng: Rng) {
    this.#workers = workers;
    this.#rng = rng;
  }

  add(event: HistoryEvent): void {
    if (isFaultEvent(event) || event.phase === 'invoke') return;
    this.#nodes.set(event.process % this.#workers, event.node);
    if (isError(event)) this.#failing.add(event.node);
    else this.#failing.delete(event.node);
  }

  /** Returns the workers in the order in which they should get the next operation. */
  sort(free: readonly number[]): readonly number[] {
    if (this.#failing.size === 0 || this.#rng.float() >= preferredShare) return free;
    const rank = (worker: number): number => Number(this.#failing.has(this.#nodes.get(worker)));
    return free.toSorted((one, other) => rank(one) - rank(other));
  }
}
