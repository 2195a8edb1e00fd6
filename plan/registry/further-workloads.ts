// Decides which workloads test the operations that a system's first workload leaves unused.
import type { OpName } from '../../core/history/event.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { getSourceOperation } from '../../systems/ordered-maps.ts';
import { listSupportedWorkloads } from './parts.ts';
import { getProcedure } from '../../runner/procedure.ts';

/** Of the workloads for the same operations, these check the most. The others follow in the order of the registry. */
const preferred = [
  'append',
  'set',
  'counter',
  'unique-ids',
  'kv-scan',
  'kv-txn',
  'txn-rw-register',
  'txn-list-append',
];
/** `txn` may work on registers, on lists or on both, so each is tried. */
const transactionWorkloads = ['txn-rw-register', 'txn-list-append'];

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
  const supported = listSupportedWorkloads(system).filter(({ name }) => name !== first);
  const custom = system.extensions?.workloads?.map(({ name }) => name) ?? [];
  // In a system with workloads of its own, even `read` may mean anything.
  const names = custom.length > 0 ? custom : [...preferred, ...supported.map(({ name }) => name)];
  // A system supports a workload without a client only if its file has a field for that purpose.
  const declared = supported.filter((each) => !getProcedure(each).needs.client);
  return [...new Set([...names, ...declared.map(({ name }) => name)])]
    .flatMap((wanted) => supported.filter(({ name }) => name === wanted))
    .map((workload) => ({
      workload,
      isCustom: custom.length > 0 || declared.includes(workload),
      isAlternative: transactionWorkloads.includes(workload.name),
    }));
}

/** Whether a user has written the system's client, as opposed to an adapter or a protocol's own. */
export function hasUsersClient({ systemFile }: Plan, { launch }: System): boolean {
  return systemFile !== undefined && launch.isUserProgram === true;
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
