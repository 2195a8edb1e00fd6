// Follows what a process does after a fault has made one of its calls fail. The verdict excuses an
// exit that does not name the error only if the process did no further work in between.
import type { NodeExit } from '../../../core/cluster/incarnation.ts';
import type { NodeEvent } from './node-event.ts';

type Work = NodeExit['workAfterFailedCall'];

const abortCode = 128 + 6;

export class WorkAfterFailedCall {
  readonly #failures = new Set<string>();
  #hasChangedFiles = false;
  #firstMessageMs = Infinity;
  #atAbort: { readonly pid: number; readonly work: Work } | undefined;

  /** A failure that the process has worked past before is not what makes it give up, so only a new one counts. */
  recordFailure(description: string): void {
    if (this.#failures.has(description)) return;
    this.#failures.add(description);
    this.#hasChangedFiles = false;
    this.#firstMessageMs = Infinity;
  }

  /** Plain writes do not count, because a program may log its last words to its data directory. */
  recordEvent({ kind }: NodeEvent, nowMs: number): void {
    if (this.#failures.size === 0) return;
    if (kind === 'file' || kind === 'syncing') this.#hasChangedFiles = true;
    if (kind === 'reply' || kind === 'send')
      this.#firstMessageMs = Math.min(this.#firstMessageMs, nowMs);
  }

  /** The other threads go on while a handler prints its report and raises the signal again. */
  recordAbort(pid: number, nowMs: number): void {
    if (this.#atAbort?.pid !== pid) this.#atAbort = { pid, work: this.#describe(nowMs) };
  }

  describeExit(code: number, nowMs: number): Work {
    return code === abortCode && this.#atAbort ? this.#atAbort.work : this.#describe(nowMs);
  }

  /** Computation takes no virtual time, so a message at the moment of the end is a farewell, such as an error. */
  #describe(endMs: number): Work {
    if (this.#firstMessageMs < endMs) return 'service';
    return this.#hasChangedFiles ? 'cleanup' : undefined;
  }
}
