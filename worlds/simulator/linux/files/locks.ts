export interface FileLock {
  /** An open file, or for a traditional record lock the process's table of descriptors. */
  readonly owner: object;
  readonly kind: 'shared' | 'exclusive' | 'none';
  readonly from: number;
  readonly to: number;
}

/** `flock` does not conflict with record locks, so it gets a range that they cannot have. */
export const flockRange = { from: -1, to: 0 } as const;

interface LockWait {
  readonly locks: FileLocks;
  readonly lock: FileLock;
  /** Empty once the wait is over, also if a signal has ended it. */
  readonly waiters: (() => void)[];
}

/** The latest wait of each owner. */
const waits = new WeakMap<object, LockWait>();
/** Linux's `MAX_DEADLK_ITERATIONS`. */
const maxCycleLength = 10;

/** The advisory locks of one file. */
export class FileLocks {
  /** Wake the threads that wait for a lock. */
  readonly #waiters: (() => void)[] = [];
  #held: FileLock[] = [];

  findConflict({ owner, kind, from, to }: FileLock): FileLock | undefined {
    if (kind === 'none') return undefined;
    return this.#held.find(
      (other) =>
        other.owner !== owner &&
        other.from < to &&
        from < other.to &&
        (kind === 'exclusive' || other.kind === 'exclusive'),
    );
  }

  /** Whether the holder of a conflicting lock waits for the owner of this one, directly or through others. */
  wouldDeadlock(lock: FileLock): boolean {
    let holder = this.findConflict(lock)?.owner;
    for (let length = 0; holder !== undefined && length < maxCycleLength; length++) {
      const wait = waits.get(holder);
      if (wait === undefined || wait.waiters.length === 0) return false;
      holder = wait.locks.findConflict(wait.lock)?.owner;
      if (holder === lock.owner) return true;
    }
    return false;
  }

  /** Returns a list whose functions are called when the lock may be free. */
  waitFor(lock: FileLock): (() => void)[] {
    const waiters: (() => void)[] = [];
    waits.set(lock.owner, { locks: this, lock, waiters });
    this.#waiters.push(() => {
      for (const wake of waiters.splice(0)) wake();
    });
    return waiters;
  }

  /** Replaces what the owner holds in the range. */
  set(lock: FileLock): void {
    const held = this.#held;
    this.#held = held
      .flatMap((old) =>
        old.owner === lock.owner
          ? [
              { ...old, to: Math.min(old.to, lock.from) },
              { ...old, from: Math.max(old.from, lock.to) },
            ]
          : old,
      )
      .concat(lock)
      .filter(({ kind, from, to }) => kind !== 'none' && from < to);
    if (held.some(({ owner }) => owner === lock.owner))
      for (const wake of this.#waiters.splice(0)) wake();
  }

  release(owner: object): void {
    this.set({ owner, kind: 'none', from: -Infinity, to: Infinity });
  }
}
