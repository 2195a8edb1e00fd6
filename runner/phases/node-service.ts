// Finds a node that is left behind after the faults, although the rest of the cluster serves.
//
// It is not enough that some node serves again, because clients of the other nodes would still have
// an outage. But many systems serve only on their leader, which may be another node after the
// faults. A node that refuses requests is therefore accepted if it reports that it follows, or if
// another node already refused in the healthy cluster. A node that hangs is accepted only if such a
// node hung too.
import { type HistoryEvent, type OpEvent, isFaultEvent } from '../../core/history/event.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';
import type { StatusSample } from '../../core/faults/nemesis.ts';
import { isError } from '../../core/history/reason.ts';
import { classifyMessage } from '../../diagnosis/failure-kind.ts';

/** A node that served clients in the main phase, and has only failed since the last fault. */
export interface FailingNode {
  readonly node: NodeId;
  readonly attempts: number;
  readonly lastError: string;
  readonly forMs: number;
}

interface Failures {
  readonly firstNs: number;
  readonly attempts: number;
  readonly last: OpEvent;
  readonly lastLatencyNs: number;
}

/** A slower error is more likely the node's own timeout than a redirection. */
export const maxPromptNs = 1e9;

/** Tracks whether the nodes that served clients in the main phase do so after the last fault. */
export class NodeService {
  readonly #nodes: readonly NodeId[];
  /** Whether each node served just before the first fault, or else when it was first asked. */
  readonly #servedAtFirst = new Map<NodeId, boolean>();
  readonly #timedOutAtFirst = new Set<NodeId>();
  /** The kinds of errors with which nodes responded before the first fault. */
  readonly #usualErrors = new Set<string>();
  readonly #getSample: () => StatusSample | undefined;
  readonly #expected = new Set<NodeId>();
  readonly #served = new Set<NodeId>();
  readonly #failures = new Map<NodeId, Failures>();
  /** When each process invoked its current operation, if that was after the last fault. */
  readonly #invokedNs = new Map<number, number>();
  #hasFaultBegun = false;

  /** `nodes` are those to which the rule applies. `getSample` returns their latest reports. */
  constructor(nodes: readonly NodeId[], getSample: () => StatusSample | undefined) {
    this.#getSample = getSample;
    this.#nodes = nodes;
  }

  add(event: HistoryEvent): void {
    if (this.#nodes.length === 0) return;
    if (isFaultEvent(event)) {
      this.#hasFaultBegun = true;
      for (const each of [this.#served, this.#failures, this.#invokedNs]) each.clear();
      return;
    }
    const { node, process } = event;
    if (node === undefined) return;
    if (event.phase === 'invoke') {
      this.#invokedNs.set(process, event.timeNs);
      return;
    }
    const isServed = !isError(event);
    if (!this.#hasFaultBegun && isErrorResponse(event)) this.#usualErrors.add(classifyError(event));
    if (!this.#hasFaultBegun || !this.#servedAtFirst.has(node)) {
      // A refusal replaces a success: the nodes may take turns at serving, without any fault.
      const hadServed = this.#servedAtFirst.get(node) === true && event.reason !== 'refused';
      this.#servedAtFirst.set(node, isServed || hadServed);
      if (hasTimedOut(event)) this.#timedOutAtFirst.add(node);
    }
    // A follower that only ever refused must still respond.
    if ((isServed || event.reason === 'refused') && event.stage === undefined)
      this.#expected.add(node);
    const invokedNs = this.#invokedNs.get(process);
    if (invokedNs === undefined) return;
    const { firstNs = invokedNs, attempts = 0 } = this.#failures.get(node) ?? {};
    if (isServed) {
      this.#served.add(node);
      this.#failures.delete(node);
      return;
    }
    this.#failures.set(node, {
      firstNs,
      attempts: attempts + 1,
      last: event,
      lastLatencyNs: event.timeNs - invokedNs,
    });
    // A node may begin to hang after its first success.
    if (hasTimedOut(event)) this.#served.delete(node);
  }

  /** Lists the nodes that have yet to serve, whether or not a client has asked them. */
  listPending(): readonly NodeId[] {
    if (!this.#hasFaultBegun) return this.#nodes.filter((node) => this.#hasBegunToHang(node));
    return this.#nodes.filter(
      (node) => this.#expected.has(node) && !this.#served.has(node) && !this.#isFollower(node),
    );
  }

  listFailing(): readonly FailingNode[] {
    return this.listPending().flatMap((node) => {
      const failures = this.#failures.get(node);
      if (failures === undefined) return [];
      const { firstNs, attempts, last } = failures;
      const forMs = Math.round((last.timeNs - firstNs) / 1e6);
      return { node, attempts, lastError: last.error ?? last.phase, forMs };
    });
  }

  #hasBegunToHang(node: NodeId): boolean {
    const last = this.#failures.get(node)?.last;
    return (
      last !== undefined &&
      hasTimedOut(last) &&
      this.#servedAtFirst.get(node) === true &&
      !this.#isFollower(node)
    );
  }

  /**
   * A node that reports that it follows, and responds promptly, need not serve. Without such a report,
   * it may have taken the part of a node that did not serve in the healthy cluster. A timeout then
   * counts as a refusal only if that node timed out too.
   */
  #isFollower(node: NodeId): boolean {
    const failures = this.#failures.get(node);
    if (failures === undefined) return false;
    const { last, lastLatencyNs } = failures;
    if (isErrorResponse(last) && lastLatencyNs <= maxPromptNs && this.#reportsFollowing(node, last))
      return true;
    return this.#nodes.some(
      (other) =>
        this.#servedAtFirst.get(other) !== true &&
        (!hasTimedOut(last) || this.#timedOutAtFirst.has(other)),
    );
  }

  #reportsFollowing(node: NodeId, response: OpEvent): boolean {
    const statuses = this.#getSample()?.statuses ?? {};
    const own = statuses[node];
    const leaders = Object.values(statuses).filter((status) => status?.role === 'leader');
    if (own == null || leaders.length === 0) return false;
    if (own.role === 'follower')
      return own.leader === undefined || statuses[own.leader]?.role === 'leader';
    if (own.role !== 'other') return false;
    // A node that never rejoined does not lead either. Only its term or its response tells it apart.
    return leaders.some((leader) =>
      leader?.term === 0
        ? this.#usualErrors.has(classifyError(response))
        : leader?.term === own.term,
    );
  }
}

function isErrorResponse(event: OpEvent): boolean {
  return (event.reason === 'refused' || event.reason === 'unclear') && !hasTimedOut(event);
}

function classifyError({ error = '' }: OpEvent): string {
  return classifyMessage(error);
}

function hasTimedOut({ reason, timedOutNs }: OpEvent): boolean {
  return reason === 'timeout' || timedOutNs !== undefined;
}
