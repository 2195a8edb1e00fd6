import type { Step } from '../../../core/protocol/protocol.ts';

/** The lock of each key: shared by readers, or exclusive to one writer. */
export type Locks = Map<string, Lock>;

interface Lock {
  readonly holders: readonly string[];
  readonly isShared: boolean;
}

/** Whether any of these transaction steps conflicts with a lock. */
export function areLocked(locks: Locks, steps: readonly Step[]): boolean {
  if (locks.size === 0) return false;
  return steps.some(({ op, key }) => {
    const lock = locks.get(key);
    return lock !== undefined && (op !== 'get' || !lock.isShared);
  });
}

/** Acquires the locks for the steps. The caller must have checked that there is no conflict. */
export function lock(locks: Locks, id: string, steps: readonly Step[]): void {
  for (const { op, key } of steps) {
    const { holders = [], isShared = true } = locks.get(key) ?? {};
    const others = holders.filter((each) => each !== id);
    locks.set(key, { holders: [...others, id], isShared: isShared && op === 'get' });
  }
}

/** Releases a transaction's locks on the keys of these steps. */
export function unlock(locks: Locks, id: string, steps: readonly Step[]): void {
  for (const { key } of steps) {
    const lock = locks.get(key);
    const holders = lock?.holders.filter((each) => each !== id) ?? [];
    if (lock === undefined || holders.length === 0) locks.delete(key);
    else locks.set(key, { ...lock, holders });
  }
}
