// When an update is acknowledged through one node, spare clients at once read its key through the others.
//
// A node that is out of date shows that only to a read of the right key, and often for less than
// 100 ms. The workload's own clients of that node are then usually waiting for their timeouts.
// Echo reads are ordinary reads in the history, so the checkers need not know about them.
// Only plans with handovers have them, because they showed no clear gain elsewhere: with a planted bug
// of leases, 11 of 160 other seeds failed with them, and 8 of 177 without.
import type { NodeId } from '../../core/cluster/node-id.ts';
import { type ClientCounts, isEchoClient } from '../../core/history/echo-reads.ts';
import { type Op, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Draw } from '../../core/workload/generator.ts';
import { isUpdate } from './operation-kinds.ts';
import type { WorkSource } from './workers.ts';

export interface EchoOptions extends ClientCounts {
  readonly electionMs: number;
  readonly reads: ReadonlySet<string>;
  readonly nodeOf: (worker: number) => NodeId;
  /** Returns a read that would observe an acknowledged update, if the workload has one. */
  readonly findRead: (
    update: readonly [invocation: OpEvent, completion: OpEvent],
  ) => Op | undefined;
}

/**
 * An acknowledgment that took this long has probably waited for a fault, and is always echoed. Of the
 * others, each node has one echoed in this time. More would cost CPU time in a healthy cluster, and keep
 * the spare clients busy when they are needed.
 */
const gapInElections = 0.3;

/** Reserves the last workers for echo reads. The source never sees them or their operations. */
export class EchoReads implements WorkSource {
  readonly #source: WorkSource;
  readonly #options: EchoOptions;
  readonly #idle = new Map<number, (draw: Draw | null) => void>();
  readonly #invocations = new Map<number, OpEvent>();
  readonly #lastEchoNs = new Map<NodeId | undefined, number>();
  readonly #sentOps = new Set<string>();
  #isOver = false;

  constructor(source: WorkSource, options: EchoOptions) {
    this.#source = source;
    this.#options = options;
  }

  async take(worker: number): Promise<Draw | null> {
    if (isEchoClient(worker, this.#options))
      return this.#isOver ? null : new Promise((resolve) => this.#idle.set(worker, resolve));
    let draw: Draw | null = null;
    try {
      draw = await this.#source.take(worker);
      return draw;
    } finally {
      if (draw === null) this.#end();
    }
  }

  update(event: Parameters<WorkSource['update']>[0]): void {
    if (!isFaultEvent(event) && isEchoClient(event.process, this.#options)) return;
    this.#source.update(event);
    if (isFaultEvent(event)) return;
    this.#sentOps.add(event.op);
    if (!isUpdate(event, this.#options.reads)) return;
    const worker = event.process % this.#options.concurrency;
    if (event.phase === 'invoke') this.#invocations.set(worker, event);
    const invocation = this.#invocations.get(worker);
    if (event.phase === 'ok' && invocation !== undefined) this.#echo(invocation, event);
  }

  #echo(invocation: OpEvent, completion: OpEvent): void {
    const { electionMs, findRead, nodeOf } = this.#options;
    const { node, timeNs } = completion;
    const sinceNs = Math.min(invocation.timeNs, this.#lastEchoNs.get(node) ?? -Infinity);
    if (timeNs - sinceNs < 1e6 * gapInElections * electionMs) return;
    const op = findRead([invocation, completion]);
    // A checker may take an operation that occurs only in the final phase for the final state.
    if (op === undefined || !this.#sentOps.has(op.op)) return;
    this.#lastEchoNs.set(node, timeNs);
    const asked = new Set([node]);
    for (const [worker, resolve] of this.#idle) {
      if (asked.has(nodeOf(worker))) continue;
      asked.add(nodeOf(worker));
      this.#idle.delete(worker);
      resolve({ op });
    }
  }

  #end(): void {
    this.#isOver = true;
    for (const resolve of this.#idle.values()) resolve(null);
    this.#idle.clear();
  }
}
