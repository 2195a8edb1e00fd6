import type { PlannedFault } from '../../core/run/run.ts';
import { type FaultPlanOptions, planFailoverFirst } from './fault-plan.ts';

/** A shorter run needs its time for the forced failover and the random faults. */
export const minTimeForElectionsMs = 20_000;

/** The variants in the order of their use, which begins with those that show the most bugs. */
const rotation = [
  'bare-majority',
  'second-election',
  'new-leader',
  'late-votes',
  'late-acks',
  'bare-majority',
  'new-leader',
  'second-election',
  'paused-leader',
  'idle-leader',
];

/** The other faults are over after this part of the run. */
const otherFaultsShare = 0.5;
/** Enough for the forced failover, a partition and a kill. */
const minOtherFaultsMs = 13_000;
/** The time that an ambush takes in a system with quick elections. It takes longer in others. */
const slotMs = 2100;
/** An ambush goes on until its situation has occurred. */
const minDurationMs = 1000;
const firstAtMs = 1000;

/**
 * Surrounds the forced failover and the other faults with ambushes on the elections of a role, or of all nodes. The idle
 * leader comes first, while no earlier fault has left a write pending.
 */
export function planElections(
  options: FaultPlanOptions,
  role: string | undefined,
  planOthers: (options: FaultPlanOptions) => PlannedFault[],
): PlannedFault[] {
  const rng = options.rng.split('elections');
  const plan = (variant: string, atMs: number): PlannedFault => ({
    atMs,
    durationMs: minDurationMs,
    kind: 'ambush',
    variant,
    draw: rng.int(0, 2 ** 32 - 1),
    ...(role === undefined ? {} : { role }),
    isSerial: true,
    isOptional: true,
  });
  const fromMs = Math.max(minOtherFaultsMs, Math.round(otherFaultsShare * options.timeMs));
  // The leader is isolated often enough, so the few random partitions have other shapes.
  const kinds = options.kinds.map((kind) => ({
    ...kind,
    variants: kind.variants.filter((variant) => variant !== 'isolate-leader'),
  }));
  const condensed = { ...options, kinds, intervalMs: otherFaultsShare * options.intervalMs };
  const others = planFailoverFirst(condensed, planOthers, fromMs).map((fault): PlannedFault =>
    fault.until === 'failover' ? { ...fault, isSerial: true } : fault,
  );
  const closing = Array.from(
    { length: Math.floor((options.timeMs - fromMs) / slotMs) },
    (_, slot) => plan(rotation[slot % rotation.length] as string, fromMs + slot * slotMs),
  );
  return [plan('idle-leader', firstAtMs), ...others, ...closing];
}
