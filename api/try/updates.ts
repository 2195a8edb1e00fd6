import type { Op } from '../../core/event.ts';
import { leaseMs } from '../../workloads/critical-sections.ts';
import type { Trial } from './trial.ts';

/** Returns an update of an unused key that the client supports, whatever its workload. */
export function createUpdate({ system, freshKey }: Trial, value: number): Op | undefined {
  const updates: readonly Op[] = [
    ...['write', 'append', 'add', 'enqueue'].map((op) => ({ op, value })),
    { op: 'add-and-get', value: 1 },
    { op: 'acquire', value: { leaseMs } },
    { op: 'generate', value: null },
  ];
  const update = updates.find(({ op }) => system.driver.operations.includes(op));
  return update && { ...update, key: freshKey() };
}
