// Decides which workloads may test the operations that a system's first workload leaves unused. The user
// did not ask for them, so each must check only what the system has declared, or what its other guarantees imply.
import type { OpName } from '../../core/history/event.ts';
import type { Plan } from '../../core/run/run.ts';
import type { System } from '../../core/system/system.ts';
import type { Workload } from '../../core/workload/workload.ts';
import { toClientName } from '../../systems/custom/clients/client-call.ts';
import { getSourceOperation } from '../../systems/ordered-maps.ts';
import { listSupportedWorkloads } from './parts.ts';

/** A store whose registers are linearizable promises the same of these objects. */
const impliedWorkloads = ['append', 'set', 'counter', 'unique-ids', 'kv-scan', 'kv-txn'];
/** `txn` may work on registers, on lists or on both, so each is tried. */
const transactionWorkloads = ['txn-rw-register', 'txn-list-append'];
/** Correct services differ in what they promise of these, for example after a restart. */
const declaredWorkloads = ['queue', 'lock', 'lease'];
/** No store with transactions promises less. */
const weakestIsolation = 'read-committed';

/** A workload for operations that the first one leaves unused. */
export interface FurtherWorkload {
  readonly workload: Workload;
  /** The arguments of `dtest run` that state its guarantee. */
  readonly words: readonly string[];
  /** Whether it is wanted even if other workloads use all of its operations. */
  readonly isDistinct: boolean;
  /** Why it must not run unasked. */
  readonly objection?: string | undefined;
  /** What its guarantee leaves out, for "not tried". */
  readonly limit?: string;
}

type FirstPlan = Pick<Plan, 'workload' | 'settings' | 'checkerOptions'>;

/** Lists the workloads that a system supports besides that of a plan, the most general first. */
export function listFurtherWorkloads(system: System, first: FirstPlan): readonly FurtherWorkload[] {
  const supported = listSupportedWorkloads(system).filter(({ name }) => name !== first.workload);
  const custom = system.extensions?.workloads?.map(({ name }) => name) ?? [];
  const select = (names: readonly string[]): Workload[] =>
    names.flatMap((wanted) => supported.filter(({ name }) => name === wanted));
  // In a system with workloads of its own, even `read` may mean anything.
  if (custom.length > 0)
    return select(custom).map((workload) => ({ workload, words: [], isDistinct: true }));
  return select([...impliedWorkloads, ...transactionWorkloads, ...declaredWorkloads]).map(
    (workload) => judgeWorkload(workload, system, first),
  );
}

function judgeWorkload(workload: Workload, system: System, first: FirstPlan): FurtherWorkload {
  const { name } = workload;
  const { settings } = first;
  // These two options may be stated for all workloads, and say nothing about this one's guarantee.
  const {
    scans: _scans,
    settle: _settle,
    ...declared
  } = system.traits?.checkerOptions?.({ workload: name, settings }) ?? {};
  const isTransactional = transactionWorkloads.includes(name);
  const isDeclared = isTransactional
    ? (declared.consistency ?? settings.consistency) !== undefined
    : Object.values(declared).some((value) => value !== undefined);
  const common = { workload, words: [], isDistinct: isTransactional };
  // A declaration for all workloads may be one that only registers have.
  if (declared.staleReads === 'regular' || declared.staleReads === 'cache')
    return {
      ...common,
      objection: `\`staleReads: '${declared.staleReads}'\` covers only registers`,
    };
  if (isDeclared) return common;
  if (declaredWorkloads.includes(name))
    return { ...common, objection: '`checkerOptions` declares no guarantee for it' };
  if ((first.checkerOptions?.staleReads ?? 'convict') !== 'convict')
    return { ...common, objection: 'reads may be stale, and `checkerOptions` does not cover it' };
  if (!isTransactional || transactionWorkloads.includes(first.workload)) return common;
  return {
    ...common,
    words: ['--consistency', weakestIsolation],
    limit: `isolation above ${weakestIsolation} (declare \`consistency\` in \`checkerOptions\`)`,
  };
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

/** Formats operations by their names in a system file. */
export function formatOperations(operations: readonly OpName[]): string {
  return operations.map(toClientName).join(', ');
}
