// Decides which workloads test the operations that a system's first workload leaves unused.
import type { OpName } from '../../core/history/event.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { getSourceOperation } from '../../systems/ordered-maps.ts';
import { listSupportedWorkloads } from './parts.ts';
import { getProcedure } from '../../runner/procedure.ts';

/** A workload for operations that the first one leaves unused. */
export interface FurtherWorkload {
  readonly workload: Workload;
  /** Whether the user has defined it, and so wants it tested whatever its operations are. */
  readonly isCustom: boolean;
  /** Whether it is worth trying even if other workloads use all of its operations. */
  readonly isAlternative: boolean;
}

/** Lists the workloads that a system supports besides the first, the most general first. */
export function listFurtherWorkloads(system: System, first: string): readonly FurtherWorkload[] {
  const supported = listSupportedWorkloads(system)
    .filter(({ name }) => name !== first)
    .toSorted((one, other) => (other.priority ?? 0) - (one.priority ?? 0));
  const custom = supported.filter(({ hasCustomOperations }) => hasCustomOperations);
  const hasCustom = (system.extensions?.workloads?.length ?? 0) > 0;
  // A system supports a workload without a client only if its file has a field for that purpose.
  const declared = supported.filter((each) => !getProcedure(each).needs.client);
  // In a system with workloads of its own, even `read` may mean anything.
  return [...new Set([...(hasCustom ? custom : supported), ...declared])].map((workload) => ({
    workload,
    isCustom: hasCustom || declared.includes(workload),
    isAlternative: workload.isAlternative === true,
  }));
}

/** Whether a user has written the system's client, as opposed to an adapter or a protocol's own. */
export function hasUsersClient({ systemFile }: Plan, { launch }: System): boolean {
  return systemFile !== undefined && launch.isUserProgram;
}

/** Lists the operations of a client that none of these workloads sends. */
export function listUnusedOperations(
  { driver }: System,
  workloads: readonly Pick<Workload, 'operations'>[],
): readonly OpName[] {
  const used = workloads.flatMap(({ operations }) => operations.map(getSourceOperation));
  // A system that was adapted to a workload also has the operations that dtest derives.
  return driver.operations.filter((op) => !used.includes(getSourceOperation(op)));
}
