import type { OpName } from '../../core/history/event.ts';
import type { System } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { withDerivedOperations } from '../../systems/bundled/derived.ts';
import { withLeaderOperation } from '../../systems/custom/leader-operation.ts';
import { withUnusedLogs } from '../../systems/custom/log-keys.ts';
import { lockOperations } from '../../systems/locks/lock-client.ts';
import { withPlainLocks } from '../../systems/locks/with-locks.ts';
import { withOrderedMaps } from '../../systems/ordered-maps.ts';
import { withTransactionKeys } from '../../systems/transaction-keys.ts';
import { bank } from '../../workloads/bank.ts';
import { longFork } from '../../workloads/long-fork.ts';
import { kvScan, kvTxn } from '../../workloads/ordered-maps.ts';
import { txnListAppend, txnRwRegister } from '../../workloads/transactions.ts';
import { writeSkew } from '../../workloads/write-skew.ts';
import { getProcedure } from '../../runner/procedure.ts';

/**
 * Whether a system supports all operations of a workload, directly or through operations that dtest
 * derives.
 */
export function supportsWorkload(
  system: System,
  workload: Workload,
  { isNamed = false } = {},
): boolean {
  const { operations } = adaptToWorkload(workload, system).driver;
  return (
    (isNamed ? acceptsDialect : hasSameDialect)(system, workload) &&
    listMissingOperations(workload, operations).length === 0
  );
}

/** Lists the operations without which a workload cannot run, and that are not among those offered. */
export function listMissingOperations(
  { operations, optional }: Workload,
  offered: readonly OpName[],
): readonly OpName[] {
  return operations.filter((op) => !offered.includes(op) && !optional?.operations.includes(op));
}

/** Whether a system and a workload use the same kind of operations: dtest's or Maelstrom's. */
function hasSameDialect(system: System, { dialect }: Workload): boolean {
  return dialect === 'any' || dialect === system.driver.dialect;
}

/**
 * Whether a system can run a workload that the user has named. A system file can have the operations of
 * Maelstrom's workloads too, but is never assumed to, because its `add` and `read` usually mean a set.
 */
export function acceptsDialect(system: System, workload: Workload): boolean {
  return (
    hasSameDialect(system, workload) ||
    (workload.dialect === 'maelstrom' && system.extensions !== undefined)
  );
}

/** The workloads whose operations name their keys in their values. */
const transactional = [bank, longFork, txnListAppend, txnRwRegister, writeSkew].map(
  ({ name }) => name,
);

const derivedLockOperations: readonly string[] = lockOperations;

/**
 * Wraps a system so that it supports the workload's operations that can be built from its own.
 * Locks are added only if needed, so that nothing else wraps a custom client.
 */
export function adaptToWorkload(workload: Workload, system: System): System {
  const { planner } = getProcedure(workload);
  if (planner !== undefined) return planner.adaptSystem(system);
  const { name, operations } = workload;
  if (name === 'kafka' && system.traits.mayHoldOldKeys) return withUnusedLogs(system);
  if (name === kvScan.name || name === kvTxn.name) return withOrderedMaps(system);
  if (transactional.includes(name))
    return withTransactionKeys(withDerivedOperations(system, operations));
  const { reportsLeader = false, operations: offered } = system.driver;
  if (reportsLeader && operations.includes('leader') && !offered.includes('leader')) {
    return withLeaderOperation(system);
  }
  const isLacking = operations.some(
    (op) => derivedLockOperations.includes(op) && !system.driver.operations.includes(op),
  );
  return withDerivedOperations(isLacking ? withPlainLocks(system) : system, operations);
}
