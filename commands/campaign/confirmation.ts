// A program may depend on something outside the simulator, so a bug counts only after one of its
// seeds has repeated it. Further failures with that bug cannot change the verdict, and are only counted.
//
// The repetition is also the run that is saved and examined, and a mild failure has the shortest story and the
// cheapest experiments. A campaign may therefore hold its first failures back, and repeat the mildest of them.
import { byMildness, listOccurrences } from './bugs/occurrences.ts';
import type { Digest } from './digest.ts';
import type { ResultLine } from './result-line.ts';
import type { Confirmation } from './thread.ts';

/** One run's result, and what to do with it. */
export interface Candidate {
  readonly digest: Digest;
  readonly line: ResultLine;
  /** Whether the campaign has by now counted each bug of the run. */
  readonly isCounted: () => boolean;
  /** Resolves with undefined if the campaign ends first. The failure then stays unconfirmed. */
  readonly repeat: () => Promise<Confirmation | undefined>;
  /** Receives the final digest, and must count it before it returns. */
  readonly accept: (confirmation: Confirmation) => void;
}

/** Whether it is the failure of a simulated program, which its thread has not repeated. */
export function needsRepetition({ outcome, firstRun }: Digest): boolean {
  return outcome === 'invalid' && firstRun !== undefined;
}

/** Passes the results of a campaign on, and holds back a new bug until it has been repeated. */
export class ConfirmationQueue {
  /** By kind, the latest failure. It waits for the earlier ones, any of which may confirm the kind. */
  readonly #latest = new Map<string | undefined, Promise<void>>();
  #held: Candidate[] | undefined;

  /** With `holds`, it repeats no failure before `release`. */
  constructor({ holds = false } = {}) {
    this.#held = holds ? [] : undefined;
  }

  /** The failures that wait for `release`. */
  get held(): readonly Candidate[] {
    return this.#held ?? [];
  }

  /** Returns a promise only if the result has to wait for a repetition, so that any other error is thrown at once. */
  add(candidate: Candidate): Promise<void> | undefined {
    const { digest, isCounted, repeat, accept } = candidate;
    if (!needsRepetition(digest)) {
      accept({ digest });
      return undefined;
    }
    if (this.#held !== undefined && !isCounted()) {
      this.#held.push(candidate);
      return undefined;
    }
    const earlier = this.#latest.get(digest.kind) ?? Promise.resolve();
    const accepted = earlier.then(async () => {
      const confirmation = isCounted() ? { digest } : await repeat();
      if (confirmation !== undefined) accept(confirmation);
    });
    // `finished` reports the error, also if the caller does not wait.
    accepted.catch(() => undefined);
    this.#latest.set(digest.kind, accepted);
    return accepted;
  }

  /** Passes on the held failures, the mildest first, and holds no further ones. */
  release(): void {
    const held = this.held.toSorted(byMildestBug);
    this.#held = undefined;
    for (const candidate of held) void this.add(candidate);
  }

  /** Resolves when every result has been accepted. */
  async finished(): Promise<void> {
    this.release();
    await Promise.all(this.#latest.values());
  }
}

function byMildestBug(one: Candidate, other: Candidate): number {
  const [[first], [second]] = [listOccurrences(one.line), listOccurrences(other.line)];
  return first && second ? byMildness(first, second) : 0;
}
