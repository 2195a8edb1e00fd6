import {
  type FurtherWorkload,
  formatOperations,
  listFurtherWorkloads,
  listUnusedOperations,
} from '../api/registry/further-workloads.ts';
import type { Parts } from '../api/registry/parts.ts';
import { messageOf } from '../core/failure.ts';
import type { Plan } from '../core/run/run.ts';
import type { System } from '../core/system/system.ts';
import { oneLine } from '../reports/markup/one-line.ts';

/** The part of a planner that this file needs. */
interface MeasuredPlanner {
  readonly parts: Parts;
  /** Set if the program did not start or pass its baseline with this workload. */
  readonly isUnmeasured?: true;
  planFor(seed: number): Plan;
}

export interface FurtherPlanners<Planner> {
  readonly planners: readonly Planner[];
  /** One phrase for each thing that no workload tests, with the reason in parentheses. */
  readonly notTried: readonly string[];
}

const maxReasonLength = 200;

/**
 * Plans the workloads for the operations that the first one leaves unused. A workload is kept only if
 * the program passes its baseline, which shows that the client's requests fit it.
 */
export async function planFurtherWorkloads<Planner extends MeasuredPlanner>(
  first: Planner,
  system: System,
  createPlanner: (further: FurtherWorkload) => Promise<Planner>,
  signal: AbortSignal | undefined,
): Promise<FurtherPlanners<Planner>> {
  const planners: Planner[] = [];
  const limits = new Set<string>();
  const rejected: { readonly further: FurtherWorkload; readonly why: string }[] = [];
  const chosen = [first.parts.workload];
  const addsOperations = ({ workload }: FurtherWorkload): boolean =>
    listUnusedOperations(system, [...chosen, workload]).length <
    listUnusedOperations(system, chosen).length;

  for (const further of listFurtherWorkloads(system, first.planFor(0))) {
    if (!further.isDistinct && !addsOperations(further)) continue;
    const planned = further.objection ?? (await createPlanner(further).catch(messageOf));
    signal?.throwIfAborted();
    if (typeof planned === 'string' || planned.isUnmeasured === true) {
      const command = `dtest run ${further.workload.name} --world sim`;
      const why =
        typeof planned === 'string' ? planned : `its baseline failed; ${command} shows why`;
      rejected.push({ further, why });
      continue;
    }
    planners.push(planned);
    chosen.push(further.workload);
    if (further.limit !== undefined) limits.add(further.limit);
  }

  const unused = listUnusedOperations(system, [
    ...chosen,
    ...rejected.map(({ further }) => further.workload),
  ]);
  const notTried = [
    ...rejected.map(
      ({ further, why }) =>
        `the workload ${further.workload.name} (${oneLine(why, maxReasonLength)})`,
    ),
    ...(unused.length === 0
      ? []
      : [`${formatOperations(unused)} (no default workload sends that; see --workloads)`]),
    ...limits,
  ];
  return { planners, notTried };
}
