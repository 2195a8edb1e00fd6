// During a partition, a node that is cut off may serve stale data only after a while. By then its clients
// are all waiting for updates that cannot finish, and with a long timeout they wait until the partition is
// over. A node that has had no request for some time therefore gets a read on a new connection.
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type Op, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Clock } from '../../core/time/clock.ts';
import { isUpdate } from './operation-kinds.ts';
import type { WorkSource } from './workers.ts';

export interface FreshReadOptions {
  readonly clock: Clock;
  readonly nowNs: () => number;
  readonly nodes: readonly NodeId[];
  readonly reads: ReadonlySet<string>;
  /** Whether links are cut, and no fault is holding the clients back on purpose. */
  readonly isDue: () => boolean;
  /** Returns a read that would observe an acknowledged update, if the workload has one. */
  readonly findRead: (
    update: readonly [invocation: OpEvent, completion: OpEvent],
  ) => Op | undefined;
  /** Performs and records an operation beside those of the node's clients. */
  readonly send: (node: NodeId, op: Op) => Promise<void>;
}

/** Each read of a node that does not answer costs a connection until its timeout. Partitions last a few seconds. */
const maxSilenceNs = 1e9;
const pollMs = 100;

/** Observes the operations of a source, which never sees the fresh reads. */
export class FreshReads implements WorkSource {
  readonly #source: WorkSource;
  readonly #options: FreshReadOptions;
  readonly #askedNs = new Map<NodeId | undefined, number>();
  readonly #invocations = new Map<number, OpEvent>();
  readonly #sentOps = new Set<string>();
  #latestUpdate: readonly [OpEvent, OpEvent] | undefined;

  constructor(source: WorkSource, options: FreshReadOptions) {
    this.#source = source;
    this.#options = options;
  }

  take(worker: number): ReturnType<WorkSource['take']> {
    return this.#source.take(worker);
  }

  update(event: Parameters<WorkSource['update']>[0]): void {
    this.#source.update(event);
    if (isFaultEvent(event)) return;
    if (event.phase === 'invoke') {
      this.#askedNs.set(event.node, event.timeNs);
      this.#sentOps.add(event.op);
      if (isUpdate(event, this.#options.reads)) this.#invocations.set(event.process, event);
      return;
    }
    const invocation = this.#invocations.get(event.process);
    this.#invocations.delete(event.process);
    if (event.phase === 'ok' && invocation !== undefined) this.#latestUpdate = [invocation, event];
  }

  /** Sends reads until the workers have finished, and resolves when the last of them has ended. */
  async run(working: Promise<void>): Promise<void> {
    const finished = new AbortController();
    const { signal } = finished;
    void Promise.allSettled([working]).then(() => finished.abort());
    const { clock, nowNs, nodes, isDue, send } = this.#options;
    const sent: Promise<void>[] = [];
    while (!signal.aborted) {
      const silent = nodes.filter(
        (node) => nowNs() - (this.#askedNs.get(node) ?? 0) > maxSilenceNs,
      );
      const read = silent.length > 0 && isDue() ? this.#findRead() : undefined;
      for (const node of silent) {
        if (read === undefined) break;
        this.#askedNs.set(node, nowNs());
        const sending = send(node, read);
        // An error is reported below, when the phase ends.
        sending.catch(() => undefined);
        sent.push(sending);
      }
      await clock.sleep(pollMs, signal);
    }
    await Promise.all(sent);
  }

  #findRead(): Op | undefined {
    const read = this.#latestUpdate && this.#options.findRead(this.#latestUpdate);
    // A checker may take an operation that occurs only in the final phase for the final state.
    return read !== undefined && this.#sentOps.has(read.op) ? read : undefined;
  }
}
