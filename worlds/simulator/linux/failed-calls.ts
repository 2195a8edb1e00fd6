// Follows what a process does after a fault has made one of its calls fail. The verdict excuses an
// exit that does not name the error only if the process did no further work in between.
import type { NodeExit } from '../../../core/cluster/incarnation.ts';
import type { NodeEvent } from './node-event.ts';

export class WorkAfterFailedCall {
  readonly #failures = new Set<string>();
  #hasChangedFiles = false;
  #firstMessageMs = Infinity;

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

  /** Computation takes no virtual time, so a message at the moment of the end is a farewell, such as an error. */
  describe(endMs: number): NodeExit['workAfterFailedCall'] {
    if (this.#firstMessageMs < endMs) return 'service';
    return this.#hasChangedFiles ? 'cleanup' : undefined;
  }
}
