// A default campaign owes every operation of the client. This file lists them, and plans the workloads
// that send them. An operation whose workload cannot be planned stays on the list, with the reason.
import { listCheckerFlags } from '../../plan/checker-options.ts';
import { toFlagName } from '../../plan/options/accept.ts';
import { weakerGuarantees } from '../../plan/undeclared.ts';
import {
  hasUsersClient,
  listFurtherWorkloads,
  listUnusedOperations,
} from '../../plan/registry/further-workloads.ts';
import type { Parts } from '../../plan/registry/parts.ts';
import { messageOf } from '../../core/failure.ts';
import type { OpName } from '../../core/history/event.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { Obligation } from '../../core/verdict/obligations.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { toClientName } from '../../systems/custom/clients/client-call.ts';

/** The part of a planner that this file needs. */
interface MeasuredPlanner {
  readonly parts: Parts;
  /** Why the program did not start or pass its baseline with this workload. */
  readonly failedStart?: string;
  planFor(seed: number): Plan;
}

export interface FurtherPlanners<Planner> {
  readonly planners: readonly Planner[];
  readonly obligations: readonly Obligation[];
}

export interface FurtherOptions<Planner> {
  /** The system before it was adapted to a workload. */
  readonly system: System;
  /** Whether creating a planner runs the workload's baseline. */
  readonly isMeasured: boolean;
  readonly createPlanner: (workload: Workload) => Promise<Planner>;
  readonly signal: AbortSignal | undefined;
}

export async function planFurtherWorkloads<Planner extends MeasuredPlanner>(
  first: Planner,
  { system, isMeasured, createPlanner, signal }: FurtherOptions<Planner>,
): Promise<FurtherPlanners<Planner>> {
  const plan = first.planFor(0);
  // A cache promises nothing of the objects that the other workloads check.
  const isCache = plan.checkerOptions?.staleReads === 'cache';
  const isRequired = hasUsersClient(plan, system) && !isCache;
  const planners: Planner[] = [];
  const chosen = [first.parts.workload];
  const owed = new Map<string, Obligation>();
  const owe = (obligation: Obligation): void => void owed.set(obligation.name, obligation);
  const oweOperations = (operations: readonly OpName[], reason: string): void => {
    for (const name of operations.map(toClientName))
      owe({ kind: 'operation', name, isRequired, reason });
  };

  for (const { workload, isCustom, isAlternative } of listFurtherWorkloads(system, plan.workload)) {
    const remaining = listUnusedOperations(system, [...chosen, workload]);
    const added = listUnusedOperations(system, chosen).filter((op) => !remaining.includes(op));
    // Only a baseline shows whether an alternative fits the client.
    if (added.length === 0 && !isCustom && !(isAlternative && isMeasured)) continue;
    const planned = await createPlanner(workload).catch(messageOf);
    signal?.throwIfAborted();
    const name = `the workload ${workload.name}`;
    if (typeof planned === 'string' || planned.failedStart !== undefined) {
      const reason = typeof planned === 'string' ? planned : describeFailedBaseline(workload, plan);
      // The first workload for an operation is the one that most likely fits it.
      oweOperations(
        added.filter((op) => !owed.has(toClientName(op))),
        reason,
      );
      if (added.length === 0 || isCustom)
        owe({ kind: 'workload', name, isRequired: isCustom, reason });
      continue;
    }
    planners.push(planned);
    chosen.push(workload);
    oweOperations(added, `no conclusive run had ${name}; use more seeds`);
    if (added.length === 0 || isCustom)
      owe({
        kind: 'workload',
        name,
        isRequired: isCustom,
        reason: 'no conclusive run had it; use more seeds',
      });
  }

  for (const name of listUnusedOperations(system, chosen).map(toClientName)) {
    if (owed.has(name)) continue;
    const reason =
      'no workload fits the client; see dtest list workloads, or remove it from the client';
    owe({ kind: 'operation', name, isRequired: hasUsersClient(plan, system), reason });
  }
  return { planners, obligations: [...owed.values()] };
}

function describeFailedBaseline({ name }: Workload, { world }: Plan): string {
  return `the baseline of ${name} failed; dtest run ${name} --world ${world} shows why`;
}

/** Lists the options of a further workload for which a weaker guarantee is as plausible as the default. */
export function listUndeclared(first: Plan, further: Plan, workload: Workload): string[] {
  const supported = listCheckerFlags(workload);
  // If its registers are linearizable, a store promises the same of its sets and counters.
  const hasFreshReads = (first.checkerOptions?.staleReads ?? 'forbid') === 'forbid';
  return Object.keys(weakerGuarantees).filter(
    (option) =>
      supported.includes(toFlagName(option)) &&
      (option !== 'lease' || further.undeclared?.includes(option) === true) &&
      (further.checkerOptions?.[option] ?? further.settings[option]) === undefined &&
      !(option === 'staleReads' && hasFreshReads),
  );
}
