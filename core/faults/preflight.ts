import type { Cluster, Node } from '../cluster/cluster.ts';
import { messageOf } from '../message-of.ts';
import type { CompleteNemesis } from './complete-nemesis.ts';
import type { NodeMechanism } from './nemesis.ts';
import { rngOf } from '../math/rng.ts';

/**
 * Harmless trials of the mechanisms of a running node. Each rejects with the reason and the remedy
 * if its mechanism does not work. A mechanism without a trial always works.
 */
export type MechanismTrials = Readonly<Partial<Record<NodeMechanism, () => Promise<void>>>>;

/** The preparation for a fault has kept a node from running. */
export class PreparationError extends Error {}

/** Returns the trials that a node offers. */
export function getTrials(node: Node & { readonly trials?: MechanismTrials }): MechanismTrials {
  return node.trials ?? {};
}

/** Tries a mechanism on every node, and rejects with the first reason why it does not work. */
export async function tryMechanism(cluster: Cluster, mechanism: NodeMechanism): Promise<void> {
  for (const node of cluster.nodes) {
    try {
      await getTrials(node)[mechanism]?.();
    } catch (error) {
      // Any other crash says nothing about the mechanism, and the verdict reports it.
      if (error instanceof PreparationError || (await node.isRunning())) throw error;
    }
  }
}

/**
 * Rejects if one of the planned faults cannot work on this cluster, so that no run is spent on it.
 * Call it after waiting for the nodes to be ready.
 */
export async function assertFaultsWork(
  faults: readonly { readonly kind: string; readonly variant: string }[],
  nemeses: Iterable<CompleteNemesis>,
  cluster: Cluster,
): Promise<void> {
  for (const nemesis of nemeses) {
    const planned = faults.filter(({ kind }) => kind === nemesis.name);
    for (const variant of new Set(planned.map((fault) => fault.variant))) {
      try {
        await nemesis.preflight?.(cluster, variant, {
          tryMechanism: (mechanism) => tryMechanism(cluster, mechanism),
          rng: rngOf(0),
        });
      } catch (cause) {
        const fault = `${nemesis.name}:${variant}`;
        throw new Error(`the fault "${fault}" cannot be injected: ${messageOf(cause)}`, { cause });
      }
    }
  }
}
