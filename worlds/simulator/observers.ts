interface Observer {
  readonly act: () => void;
  readonly intervalNs: number;
  dueNs: number;
}

/**
 * Functions that watch a simulation at intervals of virtual time. They are called after other events, and
 * are no events themselves, because the runner counts events to recognize a livelock.
 */
export class Observers {
  readonly #observers = new Set<Observer>();
  /** No observer is due before this time. */
  #dueNs = Infinity;

  /** Returns a function that removes the observer. */
  add(nowNs: number, intervalNs: number, act: () => void): () => void {
    const observer = { act, intervalNs, dueNs: nowNs + intervalNs };
    this.#observers.add(observer);
    this.#dueNs = Math.min(this.#dueNs, observer.dueNs);
    return () => void this.#observers.delete(observer);
  }

  /** Returns false if it has certainly called none. */
  callIfDue(nowNs: number): boolean {
    if (nowNs < this.#dueNs) return false;
    this.#dueNs = Infinity;
    for (const observer of this.#observers) {
      if (observer.dueNs <= nowNs) {
        observer.dueNs = nowNs + observer.intervalNs;
        observer.act();
      }
      this.#dueNs = Math.min(this.#dueNs, observer.dueNs);
    }
    return true;
  }
}
