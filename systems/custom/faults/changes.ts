import type { ImpairedLink, Link } from '../../../core/cluster/cluster.ts';
import type { FaultCluster, FaultNode } from '../../../core/faults/fault-cluster.ts';
import type { JsonObject } from '../../../core/json.ts';
import type { NodeId } from '../../../core/cluster/node-id.ts';
import { settleAll } from '../../../core/concurrent/settle-all.ts';
import type { NodeWith } from '../../../nemesis/targets.ts';

type Network = FaultCluster['network'];

/**
 * What one injection of a custom fault has changed, so that dtest can undo it and assess its effect.
 * A change is noted before it is made, since one that fails may still have taken effect.
 */
export class Changes {
  readonly #killed = new Set<NodeId>();
  readonly #paused = new Set<NodeId>();
  /** While links are cut or impaired: the network's counter when that began, or null if it is unknown. */
  #dropped: number | null | undefined;
  #impaired: number | null | undefined;
  #tally: Record<string, number> = {};

  async kill(node: FaultNode): Promise<void> {
    this.#killed.add(node.id);
    const wasRunning = await node.isRunning();
    await node.kill();
    this.#paused.delete(node.id);
    this.count('killedNodes', Number(wasRunning));
  }

  async start(node: FaultNode): Promise<void> {
    await node.start();
    this.#killed.delete(node.id);
  }

  async pause(node: NodeWith<'pause'>): Promise<void> {
    this.#paused.add(node.id);
    await node.pause();
    this.count('pausedNodes', 1);
  }

  async resume(node: FaultNode): Promise<void> {
    await node.resume?.();
    this.#paused.delete(node.id);
  }

  isPaused({ id }: FaultNode): boolean {
    return this.#paused.has(id);
  }

  async cut(network: Network, links: readonly Link[]): Promise<void> {
    this.#countSince('droppedMessages', this.#dropped, await network.dropped());
    this.#dropped = null;
    await network.apply({ cut: links });
    this.#dropped = links.length === 0 ? undefined : await network.dropped();
  }

  async impair(network: Network, links: readonly ImpairedLink[]): Promise<void> {
    if (network.impair === undefined)
      throw new Error('expected a network whose links can be impaired');
    this.#countSince('impairedMessages', this.#impaired, await countImpaired(network));
    this.#impaired = null;
    await network.impair(links);
    this.#impaired = links.length === 0 ? undefined : await countImpaired(network);
  }

  count(name: string, amount: number): void {
    if (amount > 0) this.#tally[name] = (this.#tally[name] ?? 0) + amount;
  }

  /** Returns the counters since the last call. Without any, the verdict looks for symptoms. */
  takeTally(): JsonObject {
    const tally = this.#tally;
    this.#tally = {};
    return Object.keys(tally).length === 0 ? {} : { tally };
  }

  /** Restores links first, because a node may need its peers in order to start. Tries every step. */
  async undo({ network, nodes }: FaultCluster): Promise<JsonObject> {
    const paused = nodes.filter(({ id }) => this.#paused.has(id));
    const killed = nodes.filter(({ id }) => this.#killed.has(id));
    const steps: Record<string, () => Promise<unknown>> = {
      ...(this.#dropped !== undefined && { cut: () => this.cut(network, []) }),
      ...(this.#impaired !== undefined && { impair: () => this.impair(network, []) }),
      ...(paused.length > 0 && { pause: () => settleAll(paused.map((node) => this.resume(node))) }),
      ...(killed.length > 0 && { kill: () => settleAll(killed.map((node) => this.start(node))) }),
    };
    const errors: unknown[] = [];
    for (const step of Object.values(steps))
      await step().catch((error: unknown) => errors.push(error));
    if (errors.length > 0) throw errors[0];
    return Object.keys(steps).length === 0 ? {} : { undone: Object.keys(steps) };
  }

  #countSince(name: string, before: number | null | undefined, now: number | null): void {
    if (typeof before === 'number' && now !== null) this.count(name, now - before);
  }
}

async function countImpaired(network: Network): Promise<number | null> {
  const counts = await network.countImpairments?.();
  return counts === undefined ? null : Object.values(counts).reduce((sum, each) => sum + each, 0);
}
