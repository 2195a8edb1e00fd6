/* Without fencing tokens, a restart that forgets locks shows only in a lock that is held across it. */
import type { OpEvent } from '../../core/event.ts';
import { type History, operationsOf } from '../../core/history.ts';
import { listRoles } from '../../core/roles.ts';
import type { Plan } from '../../core/run.ts';
import type { FaultWindow } from '../faults/fault-windows.ts';

/** Says so if nodes with state were killed, but no lock from before a kill was requested after it. */
export function describeMissedHeldLock(
  plan: Plan,
  history: History,
  windows: readonly FaultWindow[],
): string[] {
  if (plan.checkerOptions?.fencing !== 'none') return [];
  const stateful = listRoles(plan).flatMap(({ kind, nodes }) => (kind === 'replicas' ? [] : nodes));
  const kills = windows.filter(
    ({ fault, targets }) => fault === 'kill' && targets.some((node) => stateful.includes(node)),
  );
  if (kills.length === 0) return [];
  const grants = new Map<OpEvent['key'], OpEvent>();
  for (const { invoke, complete } of operationsOf(history)) {
    // An indeterminate acquisition may have taken a forgotten lock, and hide that it was free.
    if (invoke.op === 'release' || complete?.phase === 'info') grants.delete(invoke.key);
    if (invoke.op !== 'acquire' || complete === undefined) continue;
    if (complete.phase !== 'ok' && complete.reason !== 'mismatch') continue;
    const grant = grants.get(invoke.key);
    if (grant !== undefined && kills.some((kill) => isHeldAcross(kill, grant, complete))) return [];
    if (complete.phase === 'ok') grants.set(invoke.key, invoke);
  }
  return ['a lock held across a restart (none was requested again in time; use a longer --lease)'];
}

function isHeldAcross(kill: FaultWindow, grant: OpEvent, answer: OpEvent): boolean {
  const { leaseMs } = grant.value as { readonly leaseMs: number };
  const { beginNs, healNs = Infinity } = kill;
  const expiryNs = grant.timeNs + leaseMs * 1e6;
  return grant.timeNs < beginNs && healNs < answer.timeNs && answer.timeNs < expiryNs;
}
