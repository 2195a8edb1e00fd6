// Counts the locks and the system calls that the threads of a machine reach, and holds the thread at one of them.
//
// No thread is attributed to a request. If a node serves only one, nearly all of these points are that request's.
import type { PointHold, PointWatch } from '../../../core/simulation/programs.ts';
import type { StackFrame } from '../../../core/simulation/stacks.ts';
import type { Simulation } from '../virtual-time.ts';

/** The calls on files and sockets whose order another request can observe. */
export const pointCalls: ReadonlySet<string> = new Set(
  `open openat stat lstat newfstatat statx getdents64 mkdir mkdirat rmdir rename renameat renameat2 link linkat
  unlink unlinkat flock ftruncate write writev pwrite64 pread64 sendto sendmsg fsync fdatasync`.split(
    /\s+/,
  ),
);

export class Holds {
  readonly #time: Simulation;
  readonly #readStack: (thread: number) => readonly StackFrame[];
  #onVisit: ((point: string, thread: number) => number) | undefined;

  constructor(time: Simulation, readStack: (thread: number) => readonly StackFrame[]) {
    this.#time = time;
    this.#readStack = readStack;
  }

  /** A guest reports its points only while this is true. */
  isWatching(): boolean {
    return this.#onVisit !== undefined;
  }

  /** Returns for how many milliseconds a thread is held before `lock`, or before one of `pointCalls`. */
  visit(point: string, thread: number): number {
    return this.#onVisit?.(point, thread) ?? 0;
  }

  watch(hold?: PointHold): PointWatch {
    let count = 0;
    this.#onVisit = (point, thread) => {
      if (++count !== hold?.atPoint) return 0;
      this.#onVisit = undefined;
      // A stack can be read only between two turns.
      this.#time.after(0, () => hold.onHold({ point, readStack: () => this.#readStack(thread) }));
      return hold.durationMs;
    };
    return {
      countPoints: () => count,
      [Symbol.dispose]: () => void (this.#onVisit = undefined),
    };
  }
}
