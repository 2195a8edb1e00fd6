import { type AmbushEvent, type AmbushMove, ambushEvents } from '../../../../core/faults/ambush.ts';
import type { NodeId } from '../../../../core/cluster/node-id.ts';
import type { Rng } from '../../../../core/math/rng.ts';
import type { NodeEvent } from '../node-event.ts';

/** An event, with what the earlier ones say about it. */
export interface CountedEvent {
  readonly node: NodeId;
  readonly kind: NodeEvent['kind'];
  /** How often such an event has occurred since the cluster started. */
  readonly count: number;
  /** Whether it is the step of a node's recovery at which the trigger `start` fires. */
  readonly isRecoveryStep: boolean;
}

/** Where a move may fire, and how choosy it is. */
export interface TriggerScope {
  readonly candidates: readonly { readonly id: NodeId }[];
  /** The node of the previous move. Without one, common events count only on the busiest candidate. */
  readonly victim: NodeId | undefined;
  /** Whether the move can wait no longer, so that any event of its kind triggers it. */
  readonly isOverdue: boolean;
}

const kindsByEvent: Readonly<
  Record<Exclude<AmbushEvent, 'start' | 'call'>, readonly NodeEvent['kind'][]>
> = {
  send: ['send'],
  receive: ['receive'],
  reply: ['reply'],
  sync: ['syncing', 'synced'],
  // A program that stores to a mapping changes files without a call.
  write: ['write', 'synced'],
  file: ['file', 'write', 'synced'],
};

/** Unless a move waits for rare events, one in this many triggers it. */
const eventsPerFault = 8;
/** Even a new event may pass, or no fault would ever reach the later steps of a snapshot. */
const oddsOfNewEvent = 0.5;
/** Writes would drown the changes of names and sizes, but some programs make no others. */
const weightOfNames = 20;
const maxRecoverySteps = 40;
const maxRecentReceivers = 24;

/** Keeps the statistics of a cluster's events, and decides which of them trigger a fault. */
export class EventTriggers {
  readonly #rng: Rng;
  readonly #counts = new Map<NodeEvent['kind'], Map<string, number>>();
  readonly #nodesByKind = new Map<NodeEvent['kind'], Set<NodeId>>();
  readonly #recentReceivers: NodeId[] = [];
  readonly #recoveryStepsLeft = new Map<NodeId, number>();

  constructor(rng: Rng) {
    this.#rng = rng;
  }

  /** `isBacklog` keeps the messages that waited for a node from making it look busy. */
  record(node: NodeId, { kind, name }: NodeEvent, isBacklog: boolean): CountedEvent {
    if (kind === 'receive' && !isBacklog && this.#recentReceivers.push(node) > maxRecentReceivers)
      this.#recentReceivers.shift();
    this.#nodesByKind.set(kind, (this.#nodesByKind.get(kind) ?? new Set<NodeId>()).add(node));
    // The names of snapshots and segments differ only in their numbers.
    const key = name.includes('/') ? name.replaceAll(/[\da-f]+/g, '') : name;
    const counts = this.#counts.get(kind) ?? new Map<string, number>();
    const count = (counts.get(key) ?? 0) + 1;
    this.#counts.set(kind, counts.set(key, count));
    const stepsLeft =
      kind === 'start'
        ? Math.floor(maxRecoverySteps ** this.#rng.float())
        : (this.#recoveryStepsLeft.get(node) ?? 0) - 1;
    this.#recoveryStepsLeft.set(node, stepsLeft);
    return { node, kind, count, isRecoveryStep: stepsLeft === 0 };
  }

  fires({ event, isRare }: AmbushMove, seen: CountedEvent, scope: TriggerScope): boolean {
    if (event === 'start') return seen.isRecoveryStep;
    if (event === 'call' || !kindsByEvent[event].includes(seen.kind)) return false;
    if (scope.isOverdue) return true;
    const draw = this.#rng.float() * (event === 'file' && seen.kind !== 'file' ? weightOfNames : 1);
    if (isRare) return draw * seen.count < oddsOfNewEvent;
    if (draw * eventsPerFault >= 1) return false;
    const { victim, candidates } = scope;
    return victim === undefined ? this.#isBusiest(seen.node, candidates) : victim === seen.node;
  }

  /** Lists the triggers, other than `call`, for which one of the nodes has had an event. */
  listOccurred(nodes: readonly NodeId[]): AmbushEvent[] {
    const hasOccurred = (kind: NodeEvent['kind']): boolean =>
      nodes.some((node) => this.#nodesByKind.get(kind)?.has(node) === true);
    return ambushEvents.filter(
      (event) => event === 'start' || (event !== 'call' && kindsByEvent[event].some(hasOccurred)),
    );
  }

  countReceived(node: NodeId): number {
    return this.#recentReceivers.filter((id) => id === node).length;
  }

  /** In a system with a leader, that node gets the most messages. */
  #isBusiest(node: NodeId, candidates: TriggerScope['candidates']): boolean {
    const own = this.countReceived(node);
    return candidates.every(({ id }) => this.countReceived(id) <= own);
  }
}
