import type { Invariant, ReportedViolation } from '../../core/protocol/invariant.ts';
import type { NodeId } from '../../core/cluster/node-id.ts';

/** Checks all invariants of a system on one cluster. */
export interface InvariantWatch {
  readonly check: (node: NodeId, state: unknown) => void;
  readonly atRest: (states: ReadonlyMap<NodeId, unknown>) => void;
}

/**
 * Starts checking invariants. Only the first violation of each is reported, because later ones
 * usually follow from it.
 */
export function watchInvariants(
  invariants: readonly Invariant[],
  onInvariantViolation: (violation: ReportedViolation) => void,
): InvariantWatch {
  let active = invariants.map((each) => ({ name: each.name, watch: each.watch() }));
  const report = (invariant: string, summary: string, node?: NodeId): void => {
    active = active.filter(({ name }) => name !== invariant);
    const where = node === undefined ? {} : { node };
    onInvariantViolation({ invariant, ...where, summary });
  };
  return {
    check(node, state) {
      for (const { name, watch } of active) {
        const summary = watch.check(node, state);
        if (summary !== null) report(name, summary, node);
      }
    },
    atRest(states) {
      for (const { name, watch } of active) {
        const summary = watch.atRest?.(states) ?? null;
        if (summary !== null) report(name, summary);
      }
    },
  };
}
