// A program may depend on something outside the simulator, so a bug counts only after one of its
// seeds has repeated it. Further failures with that bug cannot change the verdict, and are only counted.
import type { Digest } from './digest.ts';
import type { Confirmation } from './thread.ts';

/** One run's result, and what to do with it. */
export interface Candidate {
  readonly digest: Digest;
  /** Whether the campaign has by now counted each bug of the run. */
  readonly isCounted: () => boolean;
  readonly repeat: () => Promise<Confirmation>;
  /** Receives the final digest, and must count it before it returns. */
  readonly accept: (confirmation: Confirmation) => void;
}

/** Passes the results of a campaign on, and holds back a new bug until it has been repeated. */
export class ConfirmationQueue {
  /** By kind, the latest failure. It waits for the earlier ones, any of which may confirm the kind. */
  readonly #latest = new Map<string | undefined, Promise<void>>();

  /** Returns a promise only if the result has to wait, so that any other error is thrown at once. */
  add({ digest, isCounted, repeat, accept }: Candidate): Promise<void> | undefined {
    if (digest.outcome !== 'invalid' || digest.firstRun === undefined) {
      accept({ digest });
      return undefined;
    }
    const earlier = this.#latest.get(digest.kind) ?? Promise.resolve();
    const accepted = earlier.then(async () => accept(isCounted() ? { digest } : await repeat()));
    // `finished` reports the error, also if the caller does not wait.
    accepted.catch(() => undefined);
    this.#latest.set(digest.kind, accepted);
    return accepted;
  }

  /** Resolves when every result has been accepted. */
  async finished(): Promise<void> {
    await Promise.all(this.#latest.values());
  }
}
