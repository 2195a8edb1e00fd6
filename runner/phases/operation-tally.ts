import {
  type HistoryEvent,
  type OpEvent,
  type OpName,
  isFaultEvent,
} from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import { isError } from '../../core/history/reason.ts';

/** A kind of operation that succeeded earlier in the run, and has only failed since. */
export interface FailingOperation {
  readonly op: OpName;
  readonly attempts: number;
  readonly lastError: string;
  /** It failed on every node, and for long enough that an election cannot explain it. */
  readonly isPersistent: boolean;
}

/**
 * A node or a kind of operation must fail for this long before an election is ruled out as the
 * reason.
 */
export const persistentAfterNs = 10e9;

interface Failures {
  readonly firstNs: number;
  readonly lastByNode: Map<NodeId | undefined, OpEvent>;
  /** When the last attempt on each node was sent that failed before the first success. */
  readonly sentNsByNode: Map<NodeId | undefined, number>;
  attempts: number;
  last: OpEvent;
}

/** Tracks which kinds of operations have succeeded, in the whole run and since a given time. */
export class Tally {
  readonly #sinceNs: number;
  readonly #setup: readonly OpName[];
  readonly #expected = new Set<OpName>();
  readonly #succeeded = new Set<OpName>();
  readonly #failures = new Map<OpName, Failures>();
  /** When each process sent its current operation, if that counts. */
  readonly #sentNs = new Map<number, number>();

  constructor(sinceNs: number, setup: readonly OpName[]) {
    this.#sinceNs = sinceNs;
    this.#setup = setup;
  }

  add(event: HistoryEvent): void {
    if (isFaultEvent(event) || this.#setup.includes(event.op)) return;
    const { op, phase, process, timeNs } = event;
    if (phase === 'invoke') {
      if (timeNs >= this.#sinceNs) this.#sentNs.set(process, timeNs);
      return;
    }
    // A kind that has only ever succeeded late is slow, and cannot be expected to succeed in time now.
    if (phase === 'ok' && event.timedOutNs === undefined) this.#expected.add(op);
    const sentNs = this.#sentNs.get(process);
    if (sentNs === undefined) return;
    this.#sentNs.delete(process);
    if (!isError(event)) {
      this.#succeeded.add(op);
      return;
    }
    const failures = this.#failures.get(op) ?? {
      firstNs: timeNs,
      lastByNode: new Map<NodeId | undefined, OpEvent>(),
      sentNsByNode: new Map<NodeId | undefined, number>(),
      attempts: 0,
      last: event,
    };
    failures.lastByNode.set(event.node, event);
    if (!this.#succeeded.has(op)) failures.sentNsByNode.set(event.node, sentNs);
    failures.attempts++;
    failures.last = event;
    this.#failures.set(op, failures);
  }

  isComplete(): boolean {
    return this.#expected.isSubsetOf(this.#succeeded);
  }

  /** Lists until when each kind of operation failed on all of these nodes. */
  listOutages(nodes: readonly NodeId[]): { readonly op: OpName; readonly untilNs: number }[] {
    return [...this.#failures].flatMap(([op, { sentNsByNode }]) => {
      // The operations of a client that chooses the nodes itself name none.
      const isEverywhere = sentNsByNode.has(undefined) || sentNsByNode.size >= nodes.length;
      if (!this.#expected.has(op) || !isEverywhere) return [];
      return { op, untilNs: Math.min(...sentNsByNode.values()) };
    });
  }

  /** Quotes the error of the `leader`, since a follower may only say that it does not lead. */
  result(
    nodes: readonly NodeId[],
    leader: NodeId | null = null,
  ): { readonly succeeded: readonly OpName[]; readonly failing: readonly FailingOperation[] } {
    const failing = [...this.#failures]
      .filter(([op]) => this.#expected.has(op) && !this.#succeeded.has(op))
      .map(([op, { attempts, last, firstNs, lastByNode }]) => ({
        op,
        attempts,
        lastError: formatError(leader === null ? last : (lastByNode.get(leader) ?? last)),
        isPersistent: lastByNode.size >= nodes.length && last.timeNs - firstNs >= persistentAfterNs,
      }));
    return { succeeded: [...this.#succeeded].sort(), failing };
  }
}

function formatError({ node = 'the client', error, phase }: OpEvent): string {
  return `${node}: ${error ?? phase}`;
}
