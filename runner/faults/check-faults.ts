import type { Cluster } from '../../core/cluster/cluster.ts';
import { messageOf } from '../../core/message-of.ts';
import { type CompleteNemesis, completeNemesis } from '../../core/faults/complete-nemesis.ts';
import { assertFaultsWork } from '../../core/faults/preflight.ts';
import { listFaultableNodes } from '../../core/system/roles.ts';
import { isOptionalKind } from './fault-plan.ts';
import { nameUnaimed } from './fault-choice.ts';
import type { RunListener, Test } from '../test.ts';

/** Throws if the cluster does not support a fault that the run needs. */
export function assertFaultsSupported({ plan, nemeses }: Test, cluster: Cluster): void {
  for (const nemesis of nemeses.values()) {
    if (!isOptionalKind(plan, nemesis.name)) assertSupported(nemesis, cluster);
  }
}

/**
 * Tries the mechanisms of the planned faults on the nodes that they may target, and rejects if one
 * does not work. If that fault is optional, its returned nemesis records it as failed instead.
 */
export async function runPreflight(
  test: Test,
  cluster: Cluster,
  { onNote }: RunListener,
): Promise<Test['nemeses']> {
  const { plan, system } = test;
  const targets = listFaultableNodes({ nodes: plan.nodes, roles: system.traits.roles });
  const faultable = { ...cluster, nodes: cluster.nodes.filter(({ id }) => targets.includes(id)) };
  const nemeses = new Map(test.nemeses);
  for (const [kind, nemesis] of test.nemeses) {
    const planned = plan.faults.filter((fault) => fault.kind === kind);
    const variants = new Set(planned.map(({ variant }) => variant));
    const errors = new Map<string, unknown>();
    for (const variant of variants) {
      try {
        assertSupported(nemesis, cluster);
        await assertFaultsWork([{ kind, variant }], [nemesis], faultable);
      } catch (error) {
        if (!isOptionalKind(plan, kind)) throw error;
        if (errors.size === 0) onNote?.(`warning: ${messageOf(error)}`);
        errors.set(variant, error).set(nameUnaimed(variant), error);
      }
    }
    if (errors.size > 0) nemeses.set(kind, disable(nemesis, errors, variants.isSubsetOf(errors)));
  }
  return nemeses;
}

function assertSupported(nemesis: CompleteNemesis, cluster: Cluster): void {
  const reason = nemesis.unsupportedReason(cluster);
  if (reason !== null) throw new Error(`the fault "${nemesis.name}" cannot be injected: ${reason}`);
}

/** Returns a nemesis whose injections of some variants fail without changing anything. */
function disable(
  nemesis: CompleteNemesis,
  errors: ReadonlyMap<string, unknown>,
  isWhole: boolean,
): CompleteNemesis {
  return completeNemesis({
    ...nemesis,
    ...(isWhole && { requires: {} }),
    async inject(fault, ...rest) {
      const cause = errors.get(fault.variant);
      if (cause !== undefined) throw new Error(messageOf(cause), { cause });
      return nemesis.inject(fault, ...rest);
    },
    heal: async (fault, cluster) => (errors.has(fault.variant) ? {} : nemesis.heal(fault, cluster)),
  });
}
