// Judges the PodDisruptionBudgets of a cluster by what evictions could do to it.
import type { DisruptionBudget } from '../../core/cluster/cluster.ts';
import { type Topology, countMinority, listFailoverRoles } from '../../core/system/roles.ts';
import type { Verdict } from '../../core/verdict/verdict.ts';
import { type RecordEntry, createUntried } from '../../core/verdict/obligations.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';
import { attachEvidence } from '../../core/verdict/attach-evidence.ts';
import { statements } from '../../core/verdict/signatures.ts';

const checker = 'disruption-budgets';

/** Returns null if no budget has failed. */
export function checkDisruptionBudgets(
  budgets: readonly DisruptionBudget[],
  windows: readonly FaultWindow[],
  topology: Topology,
): Verdict | null {
  const evictions = windows.filter(({ tally }) => (tally?.evictedPods ?? 0) > 0);
  const refused = windows.flatMap(({ tally, targets }) =>
    (tally?.refusedPods ?? 0) > 0 ? targets : [],
  );
  for (const node of new Set(refused)) {
    const names = budgets.filter(({ nodes }) => nodes.includes(node)).map(({ name }) => name);
    if (names.length < 2) continue;
    const summary = `the PodDisruptionBudgets ${names.join(' and ')} select the pod of ${node}, so Kubernetes refuses to evict it and every drain blocks; let only one select it`;
    const wording = statements.overlappingBudgets(names.join(' and '));
    return attachEvidence({ checker, valid: 'invalid', summary }, { kind: 'statement', wording });
  }
  // A chart may have a budget for a part that is turned off, and an operator may create a further one.
  const empty = budgets.find(({ selectsPods }) => !selectsPods);
  const isProtected = ({ targets }: FaultWindow): boolean =>
    budgets.some(({ nodes }) => targets.some((node) => nodes.includes(node)));
  if (empty !== undefined && refused.length === 0 && !evictions.every(isProtected)) {
    const summary = `the PodDisruptionBudget ${empty.name} selects no pod, and no other protects the pods that were evicted; correct its selector`;
    const wording = statements.emptyBudget(empty.name);
    return attachEvidence({ checker, valid: 'invalid', summary }, { kind: 'statement', wording });
  }
  for (const quorum of listFailoverRoles(topology).filter((role) => countMinority(role) > 0)) {
    const budget = budgets.find(({ nodes }) => nodes.some((node) => quorum.nodes.includes(node)));
    const counts = evictions
      .filter(({ targets }) => targets.every((node) => quorum.nodes.includes(node)))
      // With `unhealthyPodEvictionPolicy: AlwaysAllow`, a correct budget lets every unready pod go.
      .map(
        ({ targets, tally }) =>
          targets.length - (tally?.refusedPods ?? 0) - (tally?.unreadyPods ?? 0),
      );
    const most = Math.max(0, ...counts);
    if (budget === undefined || most <= countMinority(quorum)) continue;
    // Nodes count as a quorum unless the system says otherwise, so this may be intended.
    const summary = `the PodDisruptionBudget ${budget.name} let ${most} of ${quorum.nodes.length} pods be evicted at once, which leaves no majority; tighten it, or declare \`kind: 'replicas'\` if they need none`;
    return { checker, valid: 'unknown', summary };
  }
  return null;
}

/** Says if evictions have met no budget at all. */
export function describeMissingBudget(
  budgets: readonly DisruptionBudget[] | undefined,
  windows: readonly FaultWindow[],
): RecordEntry[] {
  const hasEvicted = windows.some(({ tally }) => tally?.evictedPods !== undefined);
  const wasRefused = windows.some(({ tally }) => (tally?.refusedPods ?? 0) > 0);
  if (!hasEvicted || wasRefused || budgets?.some(({ nodes }) => nodes.length > 0) !== false)
    return [];
  return [
    createUntried(
      'a disruption budget',
      'no PodDisruptionBudget of the manifest selects the nodes',
    ),
  ];
}
