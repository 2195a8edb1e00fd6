// The options of a run need these functions, and so every command loads them. They import no registry.
import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import type { Workload } from '../core/workload/workload.ts';

/** Returns undefined if the system does not say which sizes this workload may write. */
export function listDeclaredSizes(
  { values }: Workload,
  { traits }: System,
): readonly number[] | undefined {
  const declared = traits.valueSizes;
  if (values === undefined || declared?.length === 0) return [];
  if (values === 'registers') return declared;
  return values === 'entries' ? declared?.filter((size) => size > 0) : undefined;
}

/** Returns the value of `--value-sizes` that reproduces a plan. */
export function formatValueSizes(
  plan: Plan,
  system: System,
  getWorkload: () => Workload,
): string | undefined {
  const hasSizes = system.traits.valueSizes !== undefined;
  const declared = hasSizes ? (listDeclaredSizes(getWorkload(), system) ?? []) : [];
  const planned = (plan.valueSizes ?? []).join(',');
  return planned === declared.join(',') ? undefined : planned || 'none';
}
