// Each thread loads and compiles the simulator for itself, so one that gets little work only wastes CPU time.

/** The runs of a new thread take this much longer in all. V8's compilers need as much again on other cores. */
const warmUpMs = 2000;
/** With less work for each thread, warming up takes more than a third of the CPU time. With more, cores stay idle for longer. */
const minWorkMs = 7000;
/** A run of a bundled system takes about twice as long. This lets a long search begin on all cores. */
const minTaskMs = 50;

/** A fixed number of threads, or as many as will pay, up to `max`. `expectedTasks` is absent if it is unknown. */
export type PoolSize =
  | number
  | { readonly max: number; readonly expectedTasks?: number | undefined };

/** What a pool knows of its work. */
export interface ThreadLoad {
  /** The threads that have had a task. */
  readonly threads: number;
  /** The tasks that have begun, and their time so far. */
  readonly begun: number;
  readonly busyMs: number;
  /** The tasks that wait for a thread. */
  readonly waiting: number;
  /** The number of all tasks, if it is known. */
  readonly expected: number | undefined;
}

/** Returns how many threads the remaining work justifies. Work of an unknown amount is taken to be half done. */
export function countPayingThreads(load: ThreadLoad): number {
  const { threads, begun, busyMs, waiting, expected } = load;
  const doneMs = Math.max(0, busyMs - threads * warmUpMs);
  const taskMs = Math.max(minTaskMs, doneMs / Math.max(1, begun));
  const knownMs = taskMs * Math.max(waiting, (expected ?? 0) - begun);
  const unknownMs = expected === undefined || waiting > 0 ? doneMs : 0;
  return Math.max(Math.floor(knownMs / minWorkMs), 1 + Math.floor(unknownMs / minWorkMs));
}
