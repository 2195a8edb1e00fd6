// Notices that a cluster has stopped serving although no fault has begun, which is a _standstill_.
//
// Single errors are normal, and so is a follower that refuses every request. A kind of operation is
// therefore at a standstill only if every node has been asked since its last success, and none has
// served it. A node that hangs keeps its clients from sending anything else, so the same test also
// applies to all kinds together.
//
// A leader that deadlocks is soon replaced, and the cluster then serves on. So one node is at a
// standstill too if it has served, and now answers nothing, not even with a refusal.
import type { NodeId } from '../../core/cluster/node-id.ts';
import {
  type HistoryEvent,
  type OpEvent,
  type OpName,
  isFaultEvent,
} from '../../core/history/event.ts';
import { isError } from '../../core/history/reason.ts';
import type { Test } from '../test.ts';
import { getRecoveryPolicy } from '../recovery-policy.ts';

export interface Standstill {
  /** Present if only this kind of operation fails. */
  readonly op?: OpName;
  /** Present if only this node does not answer. */
  readonly node?: NodeId;
  /** When the first of the unserved requests was sent, or the last success if that came later. */
  readonly sinceNs: number;
}

export interface TrackerOptions {
  /** The nodes that have clients. */
  readonly nodes: readonly NodeId[];
  /** The operations that succeeded before the history began. */
  readonly served: readonly { readonly op: OpName; readonly node: NodeId }[];
  /** Whether a single node can be at a standstill. */
  readonly watchesNodes: boolean;
  /** The kinds that the workload sends only once. */
  readonly setup: readonly OpName[];
  readonly timeoutMs: number;
}

interface Service {
  lastSuccessNs: number;
  lastErrorNs: number;
  /** When each node was sent the first request that has failed since the last success. */
  readonly failingSinceNs: Map<NodeId | undefined, number>;
}

/** A workload that has not used a kind or a node for this long, beyond the timeout, may have moved on to others. */
const abandonedAfterMs = 3000;
/**
 * The nodes and the kinds of operations of a cluster that hangs stop one after another. The wider
 * standstill is reported if it has lasted for this share of the oldest one.
 */
export const minWholeShare = 0.8;

/** Returns for how long a standstill must last to be reported. */
export function getStandstillLimitMs(test: Pick<Test, 'plan' | 'system'>): number {
  return Math.max(getRecoveryPolicy(test).minStandstillMs, 2 * test.plan.timeoutMs);
}

export class ServiceTracker {
  hasFaultBegun = false;
  readonly #options: TrackerOptions;
  /** The kinds that have succeeded. `undefined` stands for all of them together. */
  readonly #services = new Map<OpName | undefined, Service>();
  /** The open operation of each process. */
  readonly #open = new Map<number, OpEvent>();
  readonly #servers = new Set<NodeId | undefined>();
  readonly #lastRequestNs = new Map<NodeId | undefined, number>();
  readonly #lastResponseNs = new Map<NodeId | undefined, number>();
  /** When each node was sent the first request that has timed out since its last response. */
  readonly #silentSinceNs = new Map<NodeId | undefined, number>();

  constructor(options: TrackerOptions) {
    this.#options = options;
    for (const { op, node } of options.served) {
      this.#addSuccess(op, 0);
      this.#servers.add(node);
      this.#lastResponseNs.set(node, 0);
    }
  }

  add(event: HistoryEvent): void {
    this.hasFaultBegun ||= isFaultEvent(event);
    if (isFaultEvent(event) || this.hasFaultBegun || this.#options.setup.includes(event.op)) return;
    if (event.phase === 'invoke') {
      this.#open.set(event.process, event);
      this.#lastRequestNs.set(event.node, event.timeNs);
      return;
    }
    const { timeNs: sentNs } = this.#open.get(event.process) ?? event;
    this.#open.delete(event.process);
    if (event.reason !== 'timeout') {
      this.#lastResponseNs.set(event.node, event.timeNs);
      this.#silentSinceNs.delete(event.node);
    } else if (!this.#silentSinceNs.has(event.node)) this.#silentSinceNs.set(event.node, sentNs);
    if (!isError(event)) {
      this.#servers.add(event.node);
      this.#addSuccess(event.op, event.timeNs);
      return;
    }
    for (const service of [this.#services.get(undefined), this.#services.get(event.op)]) {
      if (service === undefined) continue;
      service.lastErrorNs = event.timeNs;
      if (!service.failingSinceNs.has(event.node)) service.failingSinceNs.set(event.node, sentNs);
    }
  }

  /** Lists the standstills at this time, those of the whole cluster first. */
  list(nowNs: number): readonly Standstill[] {
    if (this.hasFaultBegun) return [];
    return [this.#findInCluster(nowNs) ?? [], this.#listSilentNodes(nowNs)].flat();
  }

  #listSilentNodes(nowNs: number): Standstill[] {
    const { nodes, timeoutMs, watchesNodes } = this.#options;
    // In some systems, only the leader ever answers.
    if (!watchesNodes || !nodes.every((node) => this.#lastResponseNs.has(node))) return [];
    const open = Map.groupBy(this.#open.values(), ({ node }) => node);
    return nodes.flatMap((node) => {
      const sentNs = (open.get(node) ?? []).map(({ timeNs }) => timeNs);
      const firstNs = Math.min(this.#silentSinceNs.get(node) ?? Infinity, ...sentNs);
      const sinceNs = Math.max(firstNs, this.#lastResponseNs.get(node) ?? 0);
      const hasTimedOut = nowNs - sinceNs > timeoutMs * 1e6;
      const isStillAsked = this.#isRecent(this.#lastRequestNs.get(node) ?? -Infinity, nowNs);
      return this.#servers.has(node) && hasTimedOut && isStillAsked ? { node, sinceNs } : [];
    });
  }

  /** Returns the standstill of all operations, or else the oldest of one kind. */
  #findInCluster(nowNs: number): Standstill | undefined {
    const all = [...this.#services].flatMap(([op, service]): Standstill | [] => {
      const sinceNs = this.#findStart(op, service, nowNs);
      return sinceNs === undefined ? [] : { ...(op !== undefined && { op }), sinceNs };
    });
    const [oldest] = all.toSorted((one, other) => one.sinceNs - other.sinceNs);
    const whole = all.find(({ op }) => op === undefined);
    if (oldest === undefined || whole === undefined) return oldest;
    // Between two successful reads, a cluster that refuses writes briefly serves nothing at all.
    return nowNs - whole.sinceNs >= minWholeShare * (nowNs - oldest.sinceNs) ? whole : oldest;
  }

  #isRecent(attemptNs: number, nowNs: number): boolean {
    return nowNs - attemptNs <= (this.#options.timeoutMs + abandonedAfterMs) * 1e6;
  }

  #addSuccess(op: OpName, timeNs: number): void {
    for (const kind of [undefined, op]) {
      const service = this.#services.get(kind);
      if (service === undefined) {
        this.#services.set(kind, {
          lastSuccessNs: timeNs,
          lastErrorNs: -Infinity,
          failingSinceNs: new Map(),
        });
        continue;
      }
      service.lastSuccessNs = timeNs;
      if (service.failingSinceNs.size > 0) service.failingSinceNs.clear();
    }
  }

  #findStart(op: OpName | undefined, service: Service, nowNs: number): number | undefined {
    const { nodes } = this.#options;
    const open = [...this.#open.values()].filter((event) => op === undefined || event.op === op);
    const lastAttemptNs = Math.max(service.lastErrorNs, ...open.map(({ timeNs }) => timeNs));
    if (!this.#isRecent(lastAttemptNs, nowNs)) return undefined;
    const unserved = [
      ...service.failingSinceNs,
      ...open.map(({ node, timeNs }) => [node, timeNs] as const),
    ];
    const asked = new Set(unserved.map(([node]) => node));
    // The operations of a client that chooses the nodes itself name none.
    if (!asked.has(undefined) && !nodes.every((node) => asked.has(node))) return undefined;
    return Math.max(service.lastSuccessNs, Math.min(...unserved.map(([, sentNs]) => sentNs)));
  }
}
