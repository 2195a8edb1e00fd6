import type { Statement } from '../../../core/system/statement.ts';
import { isOwnRequest } from '../scheduled-request.ts';
import type { Jobs } from '../scheduler.ts';
import type { Site } from '../trace.ts';

/** How long rows may change after a response: by the same handler, by a queue, or by a worker that polls each second. */
export const lagsMs = { handler: 100, queue: 400, poll: 1500 };
/** A job may take this many times as long as it has been seen to take. */
const lagMargin = 4;

/** How long after its response each listed request may still change something that is compared. */
export class JobTimes {
  readonly #isCompared: (statement: Statement) => boolean;
  readonly #lagsMs = new Map<string, number>();

  constructor(isCompared: (statement: Statement) => boolean) {
    this.#isCompared = isCompared;
  }

  /** Returns 0 for a request without jobs. */
  getLagMs(name: string): number {
    return this.#lagsMs.get(name) ?? 0;
  }

  raiseLag(name: string, lagMs: number): void {
    this.#lagsMs.set(name, Math.min(Math.max(this.getLagMs(name), lagMs), lagsMs.poll));
  }

  /** On a busy machine, a reading is late, and so makes a job seem quicker than its last write shows. */
  noteLastWrite(name: string, afterResponseMs: number): void {
    if (this.#lagsMs.has(name)) this.raiseLag(name, lagMargin * afterResponseMs);
  }

  /** Learns from a request's first run, once its statements can be told from those of a timer. */
  learnFirstRun(name: string, sites: readonly Site[], hasTimers: boolean): void {
    if (this.#lagsMs.has(name) && hasTimers) this.raiseLag(name, lagsMs.poll);
    if (listAfterResponse(sites).some(({ step }) => step.hasChanged && !step.isBackground))
      this.raiseLag(name, lagsMs.handler);
  }

  /** `sites` are those of the request alone. */
  describe(name: string, sites: readonly Site[] = []): Jobs {
    const last = listAfterResponse(sites).findLast(
      ({ moment, step, statement, isBackground }) =>
        moment === 'before' && step.isCommitPoint && !isBackground && this.#isCompared(statement),
    );
    return { lagMs: this.getLagMs(name), last };
  }
}

function listAfterResponse(sites: readonly Site[]): readonly Site[] {
  const responseAt = sites.findLastIndex(({ statement }) => isOwnRequest(statement));
  return responseAt < 0 ? [] : sites.slice(responseAt + 1);
}
