// Adds up the faults that met each kind of storage call in the runs of a campaign.
import type { CallKindSummary } from '../../core/run/campaign-summary.ts';

export type CallKindTotal = Omit<CallKindSummary, 'system'>;

export function addCallKind(totals: Map<string, CallKindTotal>, added: CallKindTotal): void {
  const { kind } = added;
  const { runs = 0, powerLosses = 0, errors } = totals.get(kind) ?? {};
  const canFail = (errors ?? added.errors) !== undefined;
  totals.set(kind, {
    kind,
    runs: runs + added.runs,
    powerLosses: powerLosses + added.powerLosses,
    ...(canFail && { errors: (errors ?? 0) + (added.errors ?? 0) }),
  });
}

/** Merges the combinations of each system. The order does not depend on that of the runs. */
export function listCallKinds(
  combinations: readonly (readonly [system: string, totals: ReadonlyMap<string, CallKindTotal>])[],
): CallKindSummary[] {
  return [...Map.groupBy(combinations, ([system]) => system)].flatMap(([system, own]) => {
    const merged = new Map<string, CallKindTotal>();
    for (const [, totals] of own) for (const total of totals.values()) addCallKind(merged, total);
    return [...merged.values()]
      .sort((one, other) => one.runs - other.runs || (one.kind < other.kind ? -1 : 1))
      .map((total) => ({ system, ...total }));
  });
}
