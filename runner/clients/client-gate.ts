import type { Clock } from '../../core/time/clock.ts';
import { type Op, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { Draw } from '../../core/workload/generator.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { ClientControl } from '../../core/faults/run-control.ts';
import { isUpdate } from './operation-kinds.ts';
import type { WorkSource } from './workers.ts';

type Update = readonly [invocation: OpEvent, completion: OpEvent];

export interface ClientGateOptions {
  readonly clock: Clock;
  /** The run's clock. */
  readonly nowNs: () => number;
  /** Opens the gate for good. */
  readonly signal: AbortSignal;
  /** Set if the source repeats a simulated run, whose operations already include the waits and the reads. */
  readonly onlyObserves?: boolean;
  readonly concurrency: number;
  readonly reads: ReadonlySet<string>;
  readonly nodeOf: (worker: number) => NodeId;
  /** Returns a read that would observe an acknowledged update, if the workload has one. */
  readonly findRead: (update: Update) => Op | undefined;
}

/** Decides whether a client of a node goes on, waits, or first performs an additional read. */
type Rule = (node: NodeId, hasWaited: boolean, due: Op | undefined) => 'go' | 'wait' | Op;

/** A worker is free for additional reads while it waits for the workload's next operation. */
interface NextOperation {
  readonly draw: Promise<Draw | null>;
  state: 'pending' | 'due' | 'ended';
  op?: Op | undefined;
  wake?: () => void;
}

const admitAll: Rule = () => 'go';
const maxRecentUpdates = 12;
const pollMs = 10;

/**
 * Lets a fault postpone the operations of a source. To the generator, this looks like a slow client.
 * It never sees the additional reads.
 */
export class ClientGate implements ClientControl {
  /** See `GeneratorContext`. */
  isAimed = false;
  /** When any client was restricted. A restriction that still applies ends at infinity. */
  readonly holds: { readonly fromMs: number; toMs: number }[] = [];
  readonly #options: ClientGateOptions;
  /** The workers that are performing an operation of the workload, and an additional read. */
  readonly #working = new Set<number>();
  readonly #reading = new Set<number>();
  readonly #next = new Map<number, NextOperation>();
  readonly #invocations = new Map<number, OpEvent>();
  #latestUpdate: Update | undefined;
  /** The invocations of the latest updates, whatever became of them. */
  #recent: readonly OpEvent[] = [];
  readonly #sentOps = new Set<string>();
  /** By node, the number of operations that its clients have taken. */
  readonly #taken = new Map<NodeId, number>();
  #sentUpdates = 0;
  #acknowledged = 0;
  #rule = admitAll;

  constructor(options: ClientGateOptions) {
    this.#options = options;
  }

  suspend(): void {
    this.#setRule(() => 'wait');
  }

  suspendUpdates(): void {
    const { reads } = this.#options;
    this.isAimed = true;
    this.#setRule((_node, _hasWaited, due) => (due && isUpdate(due, reads) ? 'wait' : 'go'));
  }

  countAcknowledged(): number {
    return this.#acknowledged;
  }

  restrictTo(node: NodeId, maxUpdates = Infinity): void {
    const { concurrency, nodeOf } = this.#options;
    const hasClients = Array.from({ length: concurrency }, (_, at) => nodeOf(at)).includes(node);
    const limit = this.#sentUpdates + maxUpdates;
    let isFirst = true;
    this.#setRule((own) => {
      if ((hasClients && own !== node) || this.#sentUpdates >= limit) return 'wait';
      const read = isFirst ? this.#findRead() : undefined;
      isFirst = false;
      return read ?? 'go';
    });
  }

  readBack(): void {
    const all = this.#recent.flatMap(
      (invocation) => this.#findRead([invocation, { ...invocation, phase: 'info' }]) ?? [],
    );
    const reads = [...new Map(all.map((op) => [JSON.stringify(op), op])).values()];
    const sent = new Map<NodeId, number>();
    this.#setRule((node) => {
      const count = sent.get(node) ?? 0;
      sent.set(node, count + 1);
      return reads[count] ?? 'wait';
    });
  }

  isIdle(): boolean {
    return this.#working.size + this.#reading.size === 0;
  }

  sendOnlyReads(node: NodeId): () => number {
    const countTaken = (): number => this.#taken.get(node) ?? 0;
    const before = countTaken();
    this.isAimed = false;
    this.#latestUpdate = undefined;
    this.#setRule((own, hasWaited) => {
      if (own !== node) return 'go';
      const read = hasWaited ? this.#findRead() : undefined;
      return read ?? 'wait';
    });
    return () => countTaken() - before;
  }

  resume(): void {
    this.isAimed = false;
    this.#setRule(admitAll);
  }

  /** Returns the source from which the workers must take their operations. */
  wrap(source: WorkSource): WorkSource {
    return {
      take: (worker) => this.#take(worker, source),
      update: (event) => {
        if (!isFaultEvent(event)) {
          const worker = event.process % this.#options.concurrency;
          if (this.#reading.has(worker)) return;
          this.#trackUpdate(worker, event);
        }
        source.update(event);
      },
    };
  }

  async #take(worker: number, source: WorkSource): Promise<Draw | null> {
    this.#working.delete(worker);
    this.#reading.delete(worker);
    const { clock, signal, nodeOf, onlyObserves } = this.#options;
    const node = nodeOf(worker);
    const next = this.#next.get(worker) ?? this.#draw(worker, source);
    for (let hasWaited = false; !signal.aborted && next.state !== 'ended'; hasWaited = true) {
      const decision = onlyObserves === true ? 'go' : this.#rule(node, hasWaited, next.op);
      if (typeof decision !== 'string') {
        this.#begin(worker, this.#reading);
        return { op: decision };
      }
      if (decision === 'wait') await clock.sleep(pollMs);
      else if (next.state === 'due') break;
      else await new Promise<void>((resolve) => (next.wake = resolve));
    }
    this.#next.delete(worker);
    this.#begin(worker, this.#working);
    return next.draw;
  }

  #begin(worker: number, busy: Set<number>): void {
    const node = this.#options.nodeOf(worker);
    busy.add(worker);
    this.#taken.set(node, (this.#taken.get(node) ?? 0) + 1);
  }

  #draw(worker: number, source: WorkSource): NextOperation {
    const next: NextOperation = { draw: source.take(worker), state: 'pending' };
    const settle = (draw: Draw | null): void => {
      next.state = draw === null ? 'ended' : 'due';
      next.op = draw?.op;
      next.wake?.();
    };
    // The worker gets the error.
    next.draw.then(settle, () => settle(null));
    this.#next.set(worker, next);
    return next;
  }

  #setRule(rule: Rule): void {
    const nowMs = this.#options.nowNs() / 1e6;
    const current = this.#rule === admitAll ? undefined : this.holds.at(-1);
    if (current === undefined && rule !== admitAll)
      this.holds.push({ fromMs: nowMs, toMs: Infinity });
    if (current !== undefined && rule === admitAll) current.toMs = nowMs;
    this.#rule = rule;
    for (const { wake } of this.#next.values()) wake?.();
  }

  #trackUpdate(worker: number, event: OpEvent): void {
    this.#sentOps.add(event.op);
    if (!isUpdate(event, this.#options.reads)) return;
    if (event.phase === 'invoke') {
      this.#invocations.set(worker, event);
      this.#recent = [event, ...this.#recent.slice(0, maxRecentUpdates - 1)];
      this.#sentUpdates++;
    } else if (event.phase === 'ok') {
      this.#acknowledged++;
      const invocation = this.#invocations.get(worker);
      this.#latestUpdate = invocation && [invocation, event];
    }
  }

  #findRead(update = this.#latestUpdate): Op | undefined {
    const read = update && this.#options.findRead(update);
    // A checker may take an operation that occurs only in the final phase for the final state.
    return read !== undefined && this.#sentOps.has(read.op) ? read : undefined;
  }
}
