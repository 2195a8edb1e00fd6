import type { FaultEffect, Plan } from '../../core/run/run.ts';
import { worldTraits } from '../../core/cluster/world-traits.ts';
import { type FaultKinds, blocksPeers } from '../../core/faults/fault-evidence.ts';
import type { Execution } from '../execution.ts';
import { isOptionalKind } from '../faults/fault-plan.ts';
import { idleLinks } from '../faults/link-use.ts';

/**
 * Returns one explanatory sentence for each kind of fault that had no observable effect and so
 * keeps the run from being valid. Adds a hint if a partition had no effect while the links were
 * idle.
 */
export function explainIneffectiveFaults(
  plan: Plan,
  faults: readonly FaultEffect[],
  { areLinksIdle = false, standbyRoles = [] }: Pick<Execution, 'areLinksIdle' | 'standbyRoles'>,
  nemeses: FaultKinds,
): string[] {
  // A primary and its standbys may share only storage, which leaves nothing to partition.
  const sharesOnlyStorage = areLinksIdle && standbyRoles.length > 0;
  const isPartitionExempt = sharesOnlyStorage && faults.some(({ bit }) => bit > 0);
  const ineffective = findIneffectiveFaults(plan, faults).filter(
    ({ fault }) => !blocksPeers(nemeses, fault) || !isPartitionExempt,
  );
  const reasons = ineffective
    .filter((effect) => !isMissingFromSchedule(plan, effect))
    .map((effect) => explainNoEffect(plan, effect));
  const hasIdlePartition =
    areLinksIdle && ineffective.some(({ fault }) => blocksPeers(nemeses, fault));
  return hasIdlePartition ? [...reasons, idleLinks] : reasons;
}

/**
 * Formats how many injections of each kind of fault had an effect, such as `kill 2 of 3`, and lists
 * the kinds that were never scheduled.
 */
export function summarizeEffectiveFaults(plan: Plan, faults: readonly FaultEffect[]): string {
  if (plan.nemesis.length === 0) return 'no faults were requested';
  const scheduled = faults.filter((effect) => wasScheduled(plan, effect));
  const counts = scheduled.map(({ fault, bit, injected, writesAtRisk = 0 }) => {
    const risk = writesAtRisk === 0 ? '' : ` (acknowledged writes at risk: ${writesAtRisk})`;
    return `${fault} ${bit} of ${injected}${risk}`;
  });
  const others = faults.filter((effect) => !scheduled.includes(effect)).map(({ fault }) => fault);
  const rest = others.length === 0 ? '' : `; never scheduled: ${others.join(', ')}`;
  return `faults that had an effect: ${counts.join(', ')}${rest}`;
}

/**
 * A kind that is optional or was never scheduled does not count, unless no other kind was scheduled.
 * In the simulator, where a campaign runs thousands of seeds, one effective kind is enough.
 */
function findIneffectiveFaults(plan: Plan, faults: readonly FaultEffect[]): FaultEffect[] {
  if (worldTraits[plan.world].hasVirtualTime && faults.some(({ bit }) => bit > 0)) return [];
  const required = faults.filter(
    (effect) => wasScheduled(plan, effect) && !isOptionalKind(plan, effect.fault),
  );
  return (required.length === 0 ? faults : required).filter(({ bit }) => bit === 0);
}

/** Returns whether the plan has a fault of this kind. */
export function wasScheduled({ faults }: Plan, { fault }: FaultEffect): boolean {
  return faults.some(({ kind }) => kind === fault);
}

/** The condition `schedule-was-followed` already reports a fault of a schedule that failed. */
function isMissingFromSchedule({ faults }: Plan, effect: FaultEffect): boolean {
  if (effect.injected > 0 || effect.whyNoEffect === undefined) return false;
  return faults.some(({ kind, isScheduled }) => kind === effect.fault && isScheduled);
}

function explainNoEffect(plan: Plan, effect: FaultEffect): string {
  const { fault, injected, whyNoEffect } = effect;
  const why = whyNoEffect === undefined ? '' : `: ${whyNoEffect}`;
  if (injected > 0)
    return `the fault "${fault}" was injected ${injected === 1 ? 'once' : `${injected} times`}, but never had any effect${why}`;
  if (plan.operations !== undefined && !wasScheduled(plan, effect)) {
    return `the replayed run never injected the fault "${fault}"; supply it with --nemesis-file`;
  }
  return wasScheduled(plan, effect)
    ? `the fault "${fault}" was never applied${why}`
    : `the fault "${fault}" was never scheduled: --time is too short, or --nemesis-interval too long`;
}
