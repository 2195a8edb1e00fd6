import type { Clock } from '../../core/time/clock.ts';
import type { OpEvent } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { isError } from '../../core/history/reason.ts';
import { isUpdate } from '../clients/operation-kinds.ts';

export interface UpdateOptions {
  readonly clock: Pick<Clock, 'sleep'>;
  /** The run's clock. */
  readonly nowNs: () => number;
  readonly reads: ReadonlySet<string>;
}

/**
 * A fault waits this long for an update, and then begins anyway. In the second half, an update that
 * is past `midway` will also do.
 */
const maxWaitNs = 2e9;
const pollMs = 1;
/** The usual latency is the lower quartile of this many recent updates. */
const maxLatencies = 32;
/**
 * The part of an update's usual latency in which a node has probably read, and not yet written. An
 * earlier fault finds no lock held, and a later one finds the write already sent.
 */
const midway = { from: 0.35, to: 0.6 };

/**
 * Tracks the updates of clients, so that a fault can interrupt one. At a low rate nodes are idle
 * most of the time, and a fault at a random moment finds no lock held and no write half done.
 */
export class UpdatesInFlight {
  readonly #options: UpdateOptions;
  /** The invocations by process, the oldest first. */
  readonly #open = new Map<number, OpEvent>();
  readonly #latenciesNs: number[] = [];
  /** The update that the last wait found, until it gets a response or another one overtakes it. */
  #interrupted: OpEvent | undefined;
  /** The nodes that served their last update. Undefined stands for a client that chooses nodes. */
  readonly #writers = new Set<NodeId | undefined>();
  /** For each key, whether it has had more than one operation. */
  readonly #isShared = new Map<OpEvent['key'], boolean>();

  constructor(options: UpdateOptions) {
    this.#options = options;
  }

  add(event: OpEvent): void {
    if (event.phase === 'invoke') {
      this.#isShared.set(event.key, this.#isShared.has(event.key));
      if (isUpdate(event, this.#options.reads)) this.#open.set(event.process, event);
      return;
    }
    const invocation = this.#open.get(event.process);
    if (invocation === undefined) return;
    this.#open.delete(event.process);
    if (isError(event)) this.#writers.delete(event.node);
    else this.#writers.add(event.node);
    if (invocation === this.#interrupted && event.phase !== 'info') this.#interrupted = undefined;
    if (event.phase !== 'ok') return;
    if (event.key === this.#interrupted?.key) this.#interrupted = undefined;
    this.#latenciesNs.push(event.timeNs - invocation.timeNs);
    if (this.#latenciesNs.length > maxLatencies) this.#latenciesNs.shift();
  }

  listWriters(): readonly NodeId[] {
    return [...this.#writers].filter((node) => node !== undefined);
  }

  /**
   * Waits briefly until an update is midway on one of the targets. If they serve no updates
   * themselves, as a database or a follower, an update through any node will do. With
   * `needsRival`, it skips write-once keys, because no other update can conflict with those.
   */
  async waitForUpdate(
    targets: readonly NodeId[],
    needsRival: boolean,
    signal: AbortSignal,
  ): Promise<void> {
    const { clock, nowNs } = this.#options;
    const acceptsAnyKey = !needsRival || ![...this.#isShared.values()].includes(true);
    const own = targets.filter((node) => this.#writers.has(node));
    const nodes = new Set(own.length > 0 ? own : this.#writers);
    // Slower updates have also waited for a lock or for a fault.
    const sorted = this.#latenciesNs.toSorted((one, other) => one - other);
    const usualNs = sorted[Math.floor(sorted.length / 4)] ?? 0;
    const startNs = nowNs();
    const isMidway = ({ timeNs }: OpEvent): boolean => {
      const ageNs = nowNs() - timeNs;
      const isLate = nowNs() - startNs > maxWaitNs / 2;
      return (
        ageNs >= midway.from * usualNs && (isLate || ageNs <= midway.to * usualNs + pollMs * 1e6)
      );
    };
    this.#interrupted = undefined;
    while (nodes.size > 0 && !signal.aborted && nowNs() - startNs < maxWaitNs) {
      // Later updates of a key may only be waiting for the first.
      const byKey = Map.groupBy(this.#open.values(), ({ key }) => key);
      const oldest = [...byKey].flatMap(([key, updates]) =>
        acceptsAnyKey || this.#isShared.get(key) ? updates.slice(0, 1) : [],
      );
      this.#interrupted = oldest.find((update) => nodes.has(update.node) && isMidway(update));
      if (this.#interrupted !== undefined) return;
      await clock.sleep(pollMs, signal);
    }
  }

  /** Whether the update that the last wait found is stuck, and no other has updated its key. */
  awaitsRival(): boolean {
    return this.#interrupted !== undefined;
  }
}
